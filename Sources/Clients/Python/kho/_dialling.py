"""Looks up names, and races handshakes: "Dialling" in the protocol."""

from __future__ import annotations

import contextlib
import ipaddress
import logging
import math
import os
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Iterable
from typing import Any, Final, NamedTuple

from ._errors import Invalid, Lost


def split_address(text: str) -> tuple[str, int]:
    host, colon, port = text.rpartition(":")
    if not colon or not host or not port.isascii() or not port.isdecimal() or not 0 < int(port) < 65536:
        raise Invalid(f"{text!r} is not the address of a node: expected host:port")
    return host.removeprefix("[").removesuffix("]"), int(port)


#: The TLS alerts by which a node refuses the client's certificate (RFC 8446, section 6.2), and what they mean.
_CERTIFICATE_ALERTS: Final = {
    "CERTIFICATE_EXPIRED": "the node refuses this certificate: it has expired or is not valid yet",
    "UNKNOWN_CA": "the node does not trust this certificate: another authority issued it",
    "BAD_CERTIFICATE": "the node refuses this certificate as invalid",
    "CERTIFICATE_UNKNOWN": "the node refuses this certificate",
    "CERTIFICATE_REVOKED": "the node refuses this certificate: it was revoked",
    "UNSUPPORTED_CERTIFICATE": "the node refuses this certificate: it is not one for a client",
    "CERTIFICATE_REQUIRED": "the node received no certificate that it can use",
    "DECRYPT_ERROR": "the node cannot verify this certificate's signature: another authority may have issued it",
}


def certificate_refusal(error: BaseException) -> str | None:
    """Why the node refuses the client's certificate, if the error is an alert about that."""
    if not isinstance(error, ssl.SSLError):
        return None
    return _CERTIFICATE_ALERTS.get((error.reason or "").partition("_ALERT_")[2])


def failure_reason(error: BaseException) -> str:
    """What went wrong with a connection, in words for those to whom it happens."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"the node's certificate is not accepted: {error.verify_message}"
    if isinstance(error, ssl.SSLError):
        return certificate_refusal(error) or f"TLS: {error.reason or error}"
    if isinstance(error, OSError):
        return error.strerror or str(error) or "the connection failed"
    return str(error) or type(error).__name__


#: The delay between two attempts to connect (RFC 8305, section 5), and the time after which a lookup is late.
_STAGGER_SECONDS: Final = 0.25

UNANSWERED: Final = "the node accepted the connection but did not answer in time"

#: The family and the socket address, as `getaddrinfo` returns them.
_Endpoint = tuple[int, tuple[Any, ...]]


class _Lookup:
    """One lookup of a host's addresses, on a thread of its own, since `getaddrinfo` has no time limit."""

    #: How long the result of a late lookup stays current. It must outlast the pause between two attempts of a call.
    _LATE_RESULT_SECONDS = 2

    def __init__(self, host: str, previous: _Lookup | None) -> None:
        self._host = host
        #: The last good addresses, with the port 0: those of `previous`, until this lookup succeeds.
        self.endpoints: list[_Endpoint] = previous.endpoints if previous else []
        self.has_succeeded = False
        self.done = threading.Event()
        #: When the next attempt needs a lookup of its own.
        self.expires = math.inf
        self._began = time.monotonic()
        self._failure = ""
        self._previous_failure: str = previous._failure if previous else ""
        #: A series of failed lookups is logged once.
        self._is_logged: bool = previous is not None and previous._is_logged and not previous.has_succeeded
        try:
            ipaddress.ip_address(host)
        except ValueError:
            # A process that can start no thread waits for the resolver.
            with contextlib.suppress(RuntimeError):
                threading.Thread(target=self._run, name="kho-lookup", daemon=True).start()
                return
        self._run()

    def _run(self) -> None:
        try:
            found = socket.getaddrinfo(self._host, 0, type=socket.SOCK_STREAM)
            self.endpoints = [(family, address) for family, *_, address in found]
            self.has_succeeded = True
        except (OSError, ValueError) as error:
            self._failure = f"the lookup of {self._host} failed: {failure_reason(error)}"
            self.log_fault()
        finally:
            self.expires = time.monotonic() + (self._LATE_RESULT_SECONDS if self.is_late else 0)
            self.done.set()

    @property
    def is_late(self) -> bool:
        """It is in flight, and no longer waited for."""
        return not self.done.is_set() and time.monotonic() >= self._began + _STAGGER_SECONDS

    @property
    def fault(self) -> str:
        """Says that it has failed or is late; empty otherwise. Until that is known, the previous failure stands."""
        if self._failure or self.has_succeeded:
            return self._failure
        if not self.is_late:
            return self._previous_failure
        return f"the lookup of {self._host} has had no answer for {time.monotonic() - self._began:.1f} s"

    def log_fault(self) -> None:
        if not self._is_logged and (fault := self.fault):
            self._is_logged = True
            LOG.info("%s", fault)


class Resolver:
    """The newest lookup of each host of a client. A host has at most one in flight."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._lookups: dict[str, _Lookup] = {}

    def look_up(self, host: str) -> _Lookup:
        """Starts a lookup, or joins the current one."""
        with self._lock:
            lookup = self._lookups.get(host)
            if lookup is None or time.monotonic() >= lookup.expires:
                lookup = self._lookups[host] = _Lookup(host, lookup)
            return lookup

    def faults(self, nodes: Iterable[str]) -> list[str]:
        """A sentence for each of these nodes' names whose lookup has failed or is late."""
        lookups = dict.fromkeys(self._lookups.get(split_address(node)[0]) for node in nodes)
        return [fault for lookup in lookups if lookup and (fault := lookup.fault)]


class _Target(NamedTuple):
    """One address of a node. `is_remembered`: no current lookup confirms it."""

    node: str
    endpoint: _Endpoint
    is_remembered: bool


class Handshake:
    """One attempt to connect to a target: TCP, then TLS. It never blocks, and the race closes or hands on `tcp`."""

    def __init__(self, target: _Target, context: ssl.SSLContext, deadline: float) -> None:
        self.target = target
        #: When the time for connecting ends.
        self.deadline = deadline
        self._began = time.monotonic()
        #: Whether the target has accepted the TCP connection.
        self.is_accepted = False
        self.incoming = ssl.MemoryBIO()
        self.outgoing = ssl.MemoryBIO()
        # A final dot is for the resolver. No certificate has it.
        host = split_address(target.node)[0].removesuffix(".")
        self.tls = context.wrap_bio(self.incoming, self.outgoing, server_hostname=host)
        self.tcp = socket.socket(target.endpoint[0], socket.SOCK_STREAM)

    def connect(self) -> None:
        host, _, *scope = self.target.endpoint[1]
        self.tcp.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            self.tcp.connect((host, split_address(self.target.node)[1], *scope))

    def step(self) -> bool:
        """Continues when the socket is ready. True once TLS is complete: its last bytes stay in `outgoing`."""
        if self.is_accepted:
            data = self.tcp.recv(1 << 16)
            if not data:
                raise Lost("the node closed the connection", False)
            self.incoming.write(data)
        elif code := self.tcp.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise OSError(code, os.strerror(code))
        self.is_accepted = True
        try:
            self.tls.do_handshake()
        except ssl.SSLError as error:
            # A ClientHello or an alert, which fits into the buffer of a new socket.
            if data := self.outgoing.read():
                self.tcp.sendall(data)
            if isinstance(error, ssl.SSLWantReadError):
                return False
            raise
        if self.tls.selected_alpn_protocol() != "kho/1":
            raise Lost("the server does not speak the protocol kho/1", False)
        # Otherwise any system of the cluster could pose as a node.
        certificate: Any = self.tls.getpeercert() or {}
        names: list[str] = [name for kind, name in certificate.get("subjectAltName", ()) if kind == "URI"]
        if not any(name.startswith("kho://") and name.split("/")[3:4] == ["node"] for name in names):
            raise Lost(f"its certificate is not that of a node: {', '.join(names) or 'it has no name'}", False)
        return True

    @property
    def is_unreachable(self) -> bool:
        """The target has had the stagger to accept the TCP connection, and has not. This needs no poll."""
        with contextlib.suppress(OSError):
            self.tcp.getpeername()
            return False
        return time.monotonic() >= self._began + _STAGGER_SECONDS

    def timeout(self) -> Exception:
        """The error of an attempt whose time has ended."""
        return Lost(UNANSWERED, False) if self.is_accepted else TimeoutError("timed out")


class Race:
    """One round of TLS handshakes with nodes, in their order and with a stagger: "Dialling" in the protocol.

    It belongs to one thread, and has no open socket between calls. A target that has failed or won is spent. One that
    was overtaken takes part again in the next call of `winner`."""

    #: How often lookups and the stagger are polled, since a selector cannot wait for a thread.
    _POLL_SECONDS = 0.01

    def __init__(self, nodes: list[str], resolver: Resolver, connect_timeout: float) -> None:
        #: The caller may remove nodes between calls.
        self.nodes = nodes
        #: The nodes and errors of connections that have failed, here or in the caller's greeting.
        self.failures: list[tuple[str, Exception]] = []
        #: How many spent targets have accepted a TCP connection.
        self.reached = 0
        self._lookups = {node: resolver.look_up(split_address(node)[0]) for node in nodes}
        self._connect_timeout = connect_timeout
        self._spent: set[_Target] = set()
        #: The attempts in flight, oldest first.
        self._open: list[Handshake] = []
        self._next_at = 0.0
        #: Whether the caller's deadline has ended an attempt that might have succeeded.
        self._has_aborted = False

    @property
    def is_cut_short(self) -> bool:
        """Whether a node has had no fair chance. One whose lookup is late has had it."""
        return self._has_aborted or any(
            self._untried(node) or self.is_untried(node) and not self._lookups[node].is_late for node in self.nodes
        )

    def is_untried(self, node: str) -> bool:
        """Whether the node has a target that is not spent, or may get one."""
        return not self._lookups[node].done.is_set() or bool(self._untried(node))

    def winner(self, context: ssl.SSLContext, until: float) -> Handshake | None:
        """The next handshake to complete. The others are closed.

        None at `until`, or if no target is left. Late lookups are waited for only if nothing else could be tried:
        otherwise one name would keep the caller from trying a restarted node again."""
        self._next_at = 0
        try:
            while time.monotonic() < until:
                pending = [self._lookups[node] for node in self.nodes if not self._lookups[node].done.is_set()]
                is_only_late = all(lookup.is_late for lookup in pending)
                for lookup in pending:
                    lookup.log_fault()
                if time.monotonic() >= self._next_at and (target := self._next_target()):
                    self._start(target, context)
                elif self._open:
                    if handshake := self._poll():
                        self.reached += 1
                        self._spent.add(handshake.target)
                        self._open.remove(handshake)
                        return handshake
                elif not pending or is_only_late and (self._spent or len(pending) < len(self.nodes)):
                    return None
                else:
                    pending[0].done.wait(self._POLL_SECONDS)
            for handshake in list(self._open):
                self._has_aborted |= not handshake.is_unreachable
                self._close(handshake, handshake.timeout())
            return None
        finally:
            while self._open:
                self._open.pop().tcp.close()

    def _untried(self, node: str) -> list[_Target]:
        lookup = self._lookups[node]
        # Read before the addresses, which the lookup's thread sets first.
        is_remembered = not lookup.has_succeeded
        taken = self._spent.union(handshake.target for handshake in self._open)
        targets = [_Target(node, endpoint, is_remembered) for endpoint in lookup.endpoints]
        return [target for target in targets if target not in taken]

    def _next_target(self) -> _Target | None:
        """The first untried one. A node keeps its turn until its lookup is late."""
        for node in self.nodes:
            if not (self._lookups[node].is_late or self._lookups[node].done.is_set()):
                return None
            if untried := self._untried(node):
                return untried[0]
        return None

    def _start(self, target: _Target, context: ssl.SSLContext) -> None:
        try:
            handshake = Handshake(target, context, time.monotonic() + self._connect_timeout)
        except OSError as error:
            return self.fail(target, error)
        self._open.append(handshake)
        self._next_at = time.monotonic() + _STAGGER_SECONDS
        try:
            handshake.connect()
        except OSError as error:
            self._close(handshake, error)

    def _poll(self) -> Handshake | None:
        """Waits briefly. Returns the oldest attempt that has completed, and ends those that have failed."""
        with selectors.DefaultSelector() as selector:
            for each in self._open:
                selector.register(each.tcp, selectors.EVENT_READ if each.is_accepted else selectors.EVENT_WRITE)
            ready = [key.fileobj for key, _ in selector.select(self._POLL_SECONDS)]
        for handshake in list(self._open):
            try:
                if handshake.tcp in ready and handshake.step():
                    return handshake
                if time.monotonic() >= handshake.deadline:
                    self._close(handshake, handshake.timeout())
            except (Lost, OSError) as error:
                self._close(handshake, error)
        return None

    def _close(self, handshake: Handshake, error: Exception) -> None:
        handshake.tcp.close()
        self._open.remove(handshake)
        self.reached += handshake.is_accepted
        self.fail(handshake.target, error)

    def fail(self, target: _Target, error: Exception) -> None:
        """Notes why a target is of no use. The next one may start at once."""
        self._spent.add(target)
        # A traceback would keep the client alive in a cycle.
        self.failures.append((target.node, error.with_traceback(None)))
        self._next_at = 0


LOG: Final = logging.getLogger("kho")


def is_address(text: str) -> bool:
    try:
        split_address(text)
    except Invalid:
        return False
    return True
