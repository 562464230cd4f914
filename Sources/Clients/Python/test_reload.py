"""What a running client does when its certificate files change, at a node that knows HELLO and BIND alone."""

import pathlib
import socket
import ssl
import struct
import subprocess
import tempfile
import threading
import unittest

import kho
from kho import _attempt, _frames, _identity, _requests

REVOKED = "this certificate of a/s was revoked; use the one that was issued later"


def text(value):
    return _requests.bytes16(value.encode())


class AtANode(unittest.TestCase):
    """A client, and a node that `answer` speaks for."""

    settings = {}
    features = _frames.FEATURES

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))

        def make(name, more=""):
            key = f"-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key"
            command = f"openssl req -x509 {key} -subj /CN={name} -days 2 -out {name}.crt {more}"
            subprocess.run(command.split(), cwd=cls.folder, check=True, capture_output=True)

        make("ca")
        make("other-ca")
        for name, holder, authority in [
            ("node", "node/-/n1,IP:127.0.0.1", "ca"),
            ("first", "consumer/a/s", "ca"),
            ("renewed", "consumer/a/s", "ca"),
            ("foreign", "consumer/a/s", "other-ca"),
            ("another", "consumer/a/t", "ca"),
        ]:
            names = f"-addext subjectAltName=URI:kho://test/{holder} -addext basicConstraints=CA:FALSE"
            make(name, f"-CA {authority}.crt -CAkey {authority}.key {names}")

    def setUp(self):
        self.revoked = None
        self.tls = _identity._context(
            ssl.PROTOCOL_TLS_SERVER, *(self.folder / f for f in ("node.crt", "node.key", "ca.crt"))
        )
        self.tls.verify_mode = ssl.CERT_REQUIRED
        self.server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        threading.Thread(target=self.accept, daemon=True).start()
        self.install("first")
        files = {"certificate": "own.crt", "key": "own.key", "authority": "own.ca"}
        address = f"127.0.0.1:{self.server.getsockname()[1]}"
        paths = {name: self.folder / f for name, f in files.items()}
        self.client = self.enterContext(kho.Client(address, **paths, **self.settings))

    def accept(self):
        try:
            while True:
                threading.Thread(target=self.serve, args=(self.server.accept()[0],), daemon=True).start()
        except OSError:
            pass

    def serve(self, plain):
        """Binds the common name of the client's certificate."""
        try:
            with self.tls.wrap_socket(plain, server_side=True) as tls:
                name, splitter = tls.getpeercert()["subject"][0][0][1], _frames.Splitter()
                while data := tls.recv(1 << 16):
                    splitter.feed(data)
                    while frame := splitter.next():
                        tls.sendall(self.answer(frame[0], frame[2], frame[3], name))
        except OSError:
            pass

    def answer(self, opcode, stream, body, name):
        if opcode == _frames.HELLO:
            limits = struct.pack(">BQIII", 1, self.features, 1 << 20, 64, 64)
            return _frames.encode_frame(_frames.WELCOME, 0, limits + text("n1") + text("1") + text("test") + bytes(26))
        if name == self.revoked:
            head = struct.pack(">HBBIHHBI", 2001, 2, 0, 0, 0xFFFF, 0, 0, 0xFFFFFFFF)
            return _frames.encode_frame(
                _frames.ERROR, stream, head + text("unknown") + text("") + text("") + text(REVOKED)
            )
        return _frames.encode_frame(_frames.BOUND, stream, b"\0\0\0\1" + text(name))

    def install(self, holder, key=None, authorities=("ca",), missing=0):
        (self.folder / "own.crt").write_bytes((self.folder / f"{holder}.crt").read_bytes())
        (self.folder / "own.key").write_bytes((self.folder / f"{key or holder}.key").read_bytes())
        trusted = b"".join((self.folder / f"{name}.crt").read_bytes() for name in authorities)
        (self.folder / "own.ca").write_bytes(trusted[: len(trusted) - missing])


class Reload(AtANode):
    def holder(self, reloads=False, seconds=30):
        """Whose certificate the node sees. `reloads`: it is time to read the files."""
        if reloads:
            self.client._cluster._reload_at = 0
        return self.client._bound(_attempt.Attempt(seconds))[2]

    def test_files_that_do_not_fit_never_replace_good_ones(self):
        cluster = self.client._cluster
        self.holder()
        for said, mistake in [
            ("not the key", lambda: self.install("renewed", key="first")),
            ("not valid under", lambda: self.install("foreign")),
            ("not valid under", lambda: self.install("renewed", authorities=["other-ca"])),
            ("restart the program", lambda: self.install("another")),
            ("cut off", lambda: self.install("renewed", authorities=["ca", "other-ca"], missing=100)),
            ("No such file", (self.folder / "own.key").unlink),
        ]:
            mistake()
            cluster.leave(cluster._current)
            self.assertEqual(self.holder(), "first")
            self.assertIn(said, cluster.fault)
        self.install("renewed")
        cluster.leave(cluster._current)
        self.assertEqual((self.holder(), cluster.fault), ("renewed", ""))

    def test_a_connection_is_left_for_a_better_one_or_with_its_authority(self):
        self.assertEqual(self.holder(), "first")
        self.install("renewed")
        self.assertEqual(self.holder(reloads=True), "renewed")
        # The node does not trust the next authority yet.
        self.install("foreign", authorities=["other-ca", "ca"])
        self.assertEqual(self.holder(reloads=True), "renewed")
        self.install("foreign", authorities=["other-ca"])
        with self.assertRaises(kho.Unavailable):
            self.holder(reloads=True, seconds=0.2)

    def test_a_revoked_certificate_is_told_and_its_successor_is_used(self):
        self.revoked = "first"
        with self.assertRaisesRegex(kho.Unauthenticated, REVOKED):
            self.holder()
        self.install("renewed")
        self.assertEqual(self.holder(), "renewed")
