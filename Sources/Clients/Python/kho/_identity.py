"""The certificate files, and their successors."""

from __future__ import annotations

import base64
import os
import re
import ssl
import time
from typing import Any, Final

from ._dialling import failure_reason
from ._errors import Invalid


class Identity:
    """A client's certificate, key and authorities, as their files were at one moment."""

    def __init__(self, *paths: str | os.PathLike[str]) -> None:
        """`paths`: of the certificate, the key and the authority."""
        self._paths = [os.path.abspath(path) for path in paths]
        self._content = self._read()
        self.context = _context(ssl.PROTOCOL_TLS_CLIENT, *self._paths)
        described: list[Any] = self.context.get_ca_certs()
        self._ends = {
            certificate: ssl.cert_time_to_seconds(description["notAfter"])
            for certificate, description in zip(self.context.get_ca_certs(True), described, strict=True)
        }
        names = re.search(rb"\x86(?:\x81)?(.)(kho://.*)", self._certificate(), re.DOTALL)
        #: The certificate's URI `kho://cluster/role/agency/system`, found in DER by its tag and length.
        self._name = names[2][: names[1][0]].decode(errors="replace") if names else "nobody"
        self._refusal = self._verify()

    def authorities(self) -> set[bytes]:
        """Those that have not expired."""
        return {certificate for certificate, end in self._ends.items() if end > time.time()}

    def successor(self) -> Identity:
        """What the files hold now: this, if they have not changed. Raises `Invalid` if they must not replace it."""
        if self._read() == self._content:
            return self
        new = Identity(*self._paths)
        certificate, _, authority = self._paths
        if new._read() != new._content:
            raise Invalid(f"{certificate}: the files changed while they were read")
        if new._name != self._name:
            raise Invalid(f"{certificate}: names {new._name}, not {self._name}; restart the program to change its name")
        # A client may have been given the nodes' authority alone, and not its own.
        if new._refusal is not None and not (self._refusal and self._refusal[0] == new._refusal[0] == _UNKNOWN_ISSUER):
            raise Invalid(f"{certificate}: not valid under {authority}: {new._refusal[1]}")
        return new

    def _read(self) -> list[bytes]:
        content = []
        for path in self._paths:
            try:
                with open(path, "rb") as file:
                    content.append(file.read())
            except OSError as error:
                raise Invalid(f"{path}: {error.strerror}") from None
        # The library skips a certificate that is cut off.
        for path, data in zip(self._paths, content, strict=True):
            if data.count(b"-----BEGIN ") != data.count(b"-----END "):
                raise Invalid(f"{path}: the file is cut off; copy it again")
        return content

    def _certificate(self) -> bytes:
        """The first of its file, as DER."""
        pem = re.search(rb"-----BEGIN [A-Z0-9 ]*CERTIFICATE-----([^-]*)", self._content[0])
        return base64.b64decode(pem[1]) if pem else b""

    def _verify(self) -> tuple[int, str] | None:
        """Shows the certificate to a server that trusts the same authorities, in memory. OpenSSL's number and text of
        why it is refused, or None."""
        server = _context(ssl.PROTOCOL_TLS_SERVER, *self._paths)
        server.verify_mode = ssl.CERT_REQUIRED
        client = _context(ssl.PROTOCOL_TLS_CLIENT, *self._paths)
        client.check_hostname = False
        client.verify_mode = ssl.CERT_NONE
        up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
        # TLS 1.3 takes two turns of each side.
        for side in [client.wrap_bio(down, up), server.wrap_bio(up, down, server_side=True)] * 2:
            try:
                side.do_handshake()
            except ssl.SSLWantReadError:
                pass
            except ssl.SSLCertVerificationError as error:
                return error.verify_code, error.verify_message
            except ssl.SSLError as error:
                return 0, failure_reason(error)
        return None


#: X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY of OpenSSL.
_UNKNOWN_ISSUER: Final = 20


def _context(protocol: int, certificate: str, key: str, authority: str) -> ssl.SSLContext:
    """TLS 1.3 with certificates on both sides."""
    context = ssl.SSLContext(protocol)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.set_alpn_protocols(["kho/1"])
    try:
        context.load_verify_locations(authority)
    except OSError:
        raise Invalid(f"{authority}: no certificate in the form PEM") from None
    try:
        # The password keeps the library from asking for one at the terminal.
        context.load_cert_chain(certificate, key, password=" ")
    except OSError as error:
        if isinstance(error, ssl.SSLError) and error.reason == "KEY_VALUES_MISMATCH":
            raise Invalid(f"{key}: not the key of the certificate {certificate}") from None
        raise Invalid(f"{certificate}, {key}: no certificate and its key in the form PEM, without a password") from None
    return context
