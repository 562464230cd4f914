"""A refusal says who was refused. A mock takes the place of the cluster."""

import contextlib
import os
import tempfile
from unittest import mock

import kho
from answers import Answers
from kho_copy import command
from kho_copy.copier import Copier, Options
from kho_copy.credentials import Credentials
from kho_copy.messages import Failure
from kho_copy.target import Target


class Refusal(Answers):
    def test_the_current_context_is_named(self):
        client = mock.MagicMock()
        caller = client().__enter__().stating()
        caller.cluster.return_value, caller.principal.return_value = ("test", "test"), "admin/a"
        caller.describe.side_effect = kho.Denied("no right", 2003)
        options = Options("data", self.database.url, "other", None, None, False, 1, False, False, "", "")
        with tempfile.NamedTemporaryFile("w") as file:
            file.write('current = "first"\n[contexts.first]\nendpoints = []\ncertificate = "c"\nkey = "k"\nca = "a"\n')
            file.flush()
            with (
                mock.patch.dict(os.environ, {"KHO_CONTEXT_FILE": file.name}, clear=True),
                mock.patch.object(Credentials, "client", client),
                contextlib.closing(command._open(options.url)) as database,
                self.assertRaises(Failure) as refused,
            ):
                Copier(Credentials(None, None), Target(database, "other", "data"), options).run()
        self.assertIn("that test/admin/a (context first) may scan", str(refused.exception))
