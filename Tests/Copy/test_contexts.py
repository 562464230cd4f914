"""The Python client, and so kho-copy, finds the settings that kho finds."""

import json
import os
import subprocess
import unittest
from unittest import mock

import kho
from cluster import folder
from kho_copy.credentials import Credentials
from kho_copy.messages import Failure

FILE = """current = "a"
ca = "ca.crt"
[contexts.a]
endpoints = ["q1", "[::1]", "q2:1"]
certificate = "a.crt"
key = "/keys/a.key"
[contexts.b]
endpoints = ["q3"]
certificate = "b.crt"
key = "b.key"
ca = "other.crt"
"""


class Contexts(unittest.TestCase):
    def setUp(self):
        home = folder()
        self.path = home / ".config/kho/contexts.toml"
        self.path.parent.mkdir(parents=True)
        self.path.write_text(FILE)
        self.enterContext(mock.patch.dict(os.environ, clear=True, HOME=str(home), PATH=os.environ["PATH"]))

    def test_the_layers_are_those_of_kho(self):
        for variables in ({}, {"KHO_CONTEXT": "b"}, {"KHO_ENDPOINTS": "x, y:2", "KHO_CERT": "c", "KHO_KEY": "k"}):
            os.environ |= variables
            rows = json.loads(subprocess.check_output(["kho", "context", "show", "-o", "json"]))["settings"]
            names = {"endpoints": "nodes", "certificate": "certificate", "key": "key", "ca": "authority"}
            shown = {names[row["setting"]]: row["value"] for row in rows if row["setting"] in names}
            self.assertEqual(kho.context(), shown)

    def test_a_wrong_file_is_refused(self):
        for old, new, reason in [
            ('"a"', '"c"', 'no context "c"'),
            ('"a"', "a", "line 1"),
            ('"q1"', "1", "endpoints .* wrong type"),
            ("certificate", "cert", "cert is unknown"),
            ("key =", "#", "belong together"),
        ]:
            self.path.write_text(FILE.replace(old, new))
            self.assertRaisesRegex(kho.Invalid, reason, kho.context)
        os.environ["LANG"] = "vi_VN.UTF-8"
        self.assertRaisesRegex(Failure, "không có ngữ cảnh", Credentials, "c", None)
