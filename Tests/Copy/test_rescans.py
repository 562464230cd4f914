"""A scan that a token's end or a moved value breaks is repeated once. A mock takes the place of the cluster."""

import contextlib
import io
from unittest import mock

import kho
from answers import Answers
from kho_copy import command
from kho_copy.copier import Copier, Options
from kho_copy.messages import Failure
from kho_copy.target import Target


def expiring():
    raise kho.Unauthenticated("the token has expired")
    yield


class Rescans(Answers):
    def scan(self, *scans):
        """Runs a copier whose scans give these records. Returns its exit status and the number of scans."""
        credentials = mock.MagicMock(token=b"")
        caller = credentials.client().__enter__().stating()
        caller.cluster.return_value, caller.principal.return_value = ("test", "test"), "consumer/a/b"
        caller.describe.return_value, caller.scan.side_effect = [self.dataset()], map(iter, scans)
        options = Options("data", self.database.url, "copy", None, None, False, 1, False, False, "", "")
        with contextlib.closing(command._open(options.url)) as database, contextlib.redirect_stderr(io.StringIO()):
            try:
                Copier(credentials, Target(database, "copy", "data"), options).run()
            except Failure as failure:
                return failure.status, caller.scan.call_count
        return 0, caller.scan.call_count

    def test_a_token_that_ends(self):
        self.assertEqual(self.scan(expiring(), self.scanned()), (0, 2))
        self.assertEqual(self.scan(expiring(), expiring(), self.scanned()), (77, 2))

    def test_a_value_in_two_records(self):
        self.database.run("CREATE UNIQUE INDEX mine ON copy (number)")
        self.records["b"]["number"] = "1"
        torn = self.scanned()
        self.assertEqual(self.scan(torn, torn, torn), (74, 2))
        self.assertEqual(self.column("state", "kho_copies"), ["stale"])
        self.records["a"]["number"] = "2"
        self.assertEqual((self.scan(torn, self.scanned()), self.column("number")), ((0, 2), ["2", "1"]))
