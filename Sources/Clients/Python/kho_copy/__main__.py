"""Runs kho-copy without installing it: `python3 -m kho_copy`."""

import sys

from .command import main

sys.exit(main())
