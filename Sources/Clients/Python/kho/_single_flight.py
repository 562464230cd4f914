"""Work that one thread does for many."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Iterator


class SingleFlight:
    """Lets one thread do what many need. The others wake together, where a lock would pass from each to the next."""

    def __init__(self) -> None:
        self._running: dict[bytes, threading.Event] = {}

    @contextlib.contextmanager
    def lead(self, until: float, key: bytes = b"") -> Iterator[bool]:
        """True for the first thread with this key. The others get False when it is done, or at `until`."""
        own = threading.Event()
        try:
            first = self._running.setdefault(key, own)
            if first is not own:
                first.wait(max(0, until - time.monotonic()))
            yield first is own
        finally:
            if self._running.get(key) is own:
                del self._running[key]
                own.set()
