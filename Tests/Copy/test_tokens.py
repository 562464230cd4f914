"""A gateway copies for the system that a token names."""

import functools
import subprocess

from case import Case
from cluster import until


@functools.cache
def register_gateway(cluster):
    """Adds the context `bus`, and returns the public key of its tokens."""
    cluster.kho("cert client --role gateway --agency owner --system bus --name bus")
    cluster.kho(
        f"context add bus --endpoints {cluster.listen['q1']['client']} --ca certificates/ca.crt "
        "--cert certificates/bus.crt --cert-key certificates/bus.key"
    )
    cluster.apply({"kind": "principal", "agency": "owner", "code": "bus", "role": "gateway"})
    command = "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 | tee sign.key | openssl pkey -pubout"
    return subprocess.check_output(command, shell=True, text=True, cwd=cluster.folder)


class Tokens(Case):
    def setUp(self):
        super().setUp()
        self.file = self.cluster.folder / f"{self.code}.jwt"
        self.options = ("--context", "bus", "--token-file", str(self.file))

    def issue(self, name, principal="reader/main"):
        """Writes a token of an issuer of its own, so that `end` need not wait for it to expire."""
        code, key = f"{self.code}-{name}", {"pem": register_gateway(self.cluster), "until": "2099-01-01"}
        issuer = {"kind": "issuer", "code": code, "issuer": code, "gateways": ["owner/bus"], "keys": [key]}
        self.cluster.apply(issuer | {"principal": principal, "require": {"aud": "kho"}})
        command = f"kho token make --signing-key sign.key --issuer {code} --aud kho --expires 1h".split()
        self.file.write_bytes(subprocess.check_output(command, cwd=self.cluster.folder, env=self.cluster.environment))

    def end(self, name):
        self.cluster.kho(f"issuer deactivate {self.code}-{name}")

    def test_a_renewed_token_continues_the_copy_of_its_system(self):
        self.copy()
        self.issue("a")
        process = self.start("--follow", "--delete-when-revoked", *self.options)
        until(lambda: "is whole" in self.log.read_text())
        self.issue("b")
        self.end("a")
        self.owner.delete(self.code, "00")
        until(lambda: self.progress()["records"] == 5)
        self.end("b")
        self.assertEqual((process.wait(120), len(self.rows()), self.progress()["state"]), (77, 5, "stale"))
        self.assertNotIn("new copy", self.log.read_text())

    def test_another_systems_token_ends_the_wait_for_a_scan(self):
        self.grant(actions=["scan"])
        self.issue("a")
        process = self.start("--follow", "--interval", "1", *self.options)
        until(lambda: "is whole" in self.log.read_text())
        self.issue("b", "owner/main")
        self.assertEqual((process.wait(120), self.progress()["principal"]), (78, "bench/consumer/reader/main"))

    def test_a_gateway_without_a_token_is_refused(self):
        register_gateway(self.cluster)
        self.assertIn("--token-file", self.copy("--context", "bus", status=77))
        self.copy(*self.options, status=78)
        for content, status in (("\n", 78), ("x" * 8193, 78), ("x" * 8192, 77)):
            self.file.write_text(content)
            self.assertNotIn("xxx", self.copy(*self.options, status=status))
