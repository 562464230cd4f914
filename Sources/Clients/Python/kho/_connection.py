"""One connection, which threads share."""

from __future__ import annotations

import contextlib
import select
import socket
import ssl
import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from ._answers import Batch, Body, Welcome, decode_error
from ._dialling import UNANSWERED, Handshake, failure_reason
from ._errors import (
    BAD_BODY,
    LATER,
    THROTTLED,
    TOO_LARGE,
    UNSUPPORTED,
    UNSUPPORTED_VERSION,
    Invalid,
    KhoError,
    Lost,
    TimedOut,
    Unavailable,
    Violation,
)
from ._frames import (
    BIND,
    BOUND,
    CANCEL,
    ERROR,
    FEATURES,
    FRAME_BYTES,
    HELLO,
    PING,
    SCAN_BATCH,
    SCAN_CREDIT,
    Splitter,
    State,
    encode_frame,
)
from ._identity import Identity
from ._requests import bytes16, encode_hello
from ._single_flight import SingleFlight

if TYPE_CHECKING:
    from ._cluster import Cluster


#: The largest body that a thread leaves to another to write. A larger one could use up that thread's deadline.
_QUEUED_BYTES: Final = 16 << 10


class Request:
    """A request under way. Guarded by its connection's lock."""

    __slots__ = ("answers", "is_sent", "stream", "turn", "waits", "wanted")

    def __init__(self) -> None:
        #: 0 until it is queued.
        self.stream = 0
        #: Frames of the answer that nobody has taken: opcode and body, which of a scan is a `Batch`.
        self.answers: deque[tuple[int, Any]] = deque()
        #: Wakes the thread that waits while another one reads.
        self.turn: threading.Condition | None = None
        self.waits = False
        self.wanted = True
        #: A writer has taken its frame, so the node may have received it.
        self.is_sent = False

    def wake(self) -> bool:
        """Wakes its thread. False if that does not wait."""
        if self.waits and self.turn is not None:
            self.turn.notify()
        return self.waits


class Connection:
    """A greeted connection that threads share. There is no thread of its own: of those that wait for an answer, one
    reads for all, and hands that over when it has its own.

    One thread also writes the queued frames of all. TLS and the socket release the GIL, so hundreds of threads that
    took turns would spend their time on switching. A frame is queued under the lock that guards the streams, so CANCEL
    and SCAN_CREDIT precede the next request with their stream's number."""

    def __init__(self, handshake: Handshake, identity: Identity, settings: Settings, until: float) -> None:
        """Takes over the socket of a completed handshake, and sends HELLO."""
        # The garbage collector finalises older objects first, and `tcp` itself would warn before `__del__` closed it.
        self._socket = socket.socket(fileno=handshake.tcp.detach())
        self.address = handshake.target.node
        #: What it was made with, and the authorities that were trusted then.
        self.identity = identity
        self.authorities = identity.authorities()
        self._silence = settings.silence
        self._lock = threading.Lock()
        #: Held while frames are written, so that they do not mix. Its holder calls `_flush` after releasing it.
        self._writing = threading.Lock()
        #: Guards TLS between the reader and the writer.
        self._tls_lock = threading.Lock()
        #: Frames to write: opcode, stream, body, and the request that the frame begins.
        self._queue: list[tuple[int, int, bytes, Request | None]] = []
        self._state = State()
        self._splitter = Splitter()
        #: What the socket is read into. `recv` would map and unmap as much memory for each answer.
        self._received = memoryview(bytearray(1 << 18))
        self._requests: dict[int, Request] = {}
        self._is_read = False
        #: Why the client has left it; empty if it has not.
        self._leaving = ""
        #: Why it takes no more requests, once it does not.
        self._end: Lost | None = None
        self.opened = self._heard = time.monotonic()
        #: When a PING was sent since then, or its PONG was last found overdue.
        self._pinged: float | None = None
        #: Whether its PONG is overdue, and whether the node has sent GOAWAY.
        self.is_silent = self.was_sent_away = False
        #: Is told of silence, while it knows other nodes. Weak, so that a forgotten client closes its sockets.
        self.cluster: Callable[[], Cluster | None] = lambda: None
        #: By a token's digest: handle and principal.
        self.bound: dict[bytes, tuple[bytes, str]] = {}
        self._binding = SingleFlight()
        self._tls = handshake.tls
        self._in = handshake.incoming
        self._out = handshake.outgoing
        try:
            self._prepare_socket()
            self._tls.write(
                encode_frame(HELLO, 0, encode_hello(settings.program, settings.program_version, features=FEATURES))
            )
            # A node that refuses the certificate may have closed already. Its alert can still be read.
            with contextlib.suppress(ConnectionError):
                self._push(self._out.read(), until)
            while self._state.phase == "greeting":
                if time.monotonic() >= until:
                    raise Lost(UNANSWERED, False)
                if self._await_bytes(until):
                    self._read()
        except BaseException:
            self._socket.close()
            raise

    def __del__(self) -> None:
        # Not earlier: another thread may be using the socket. Nor is the connection shut down: after a fork it is the
        # parent's.
        self._socket.close()

    def _prepare_socket(self) -> None:
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        if hasattr(socket, "TCP_KEEPIDLE"):
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 60)
        self._socket.setblocking(False)

    def _ready(self, wait: float, reads: bool = True, writes: bool = False) -> bool:
        """Waits until bytes can be read, or written, at most so long."""
        if not hasattr(select, "poll"):
            return any(select.select([self._socket] * reads, [self._socket] * writes, [], max(0, wait)))
        poll = select.poll()
        poll.register(self._socket, select.POLLIN * reads | select.POLLOUT * writes)
        return bool(poll.poll(max(0, wait * 1000)))

    # Requests

    @property
    def usable(self) -> bool:
        """It takes requests, as far as is known. Looks whether the node has said otherwise while nobody was
        listening."""
        if not self._requests and time.monotonic() - self._heard > 0.5:
            self._read_available()
        return self._state.phase == "open" and not self._leaving

    @property
    def why_left(self) -> str:
        """Why it takes no more requests; empty while it does."""
        return "the node sent GOAWAY" if self.was_sent_away else self._leaving or str(self._end or "")

    def begin(self, opcode: int, body: bytes, until: float) -> Request:
        """Sends a request."""
        if len(body) + 16 > self.welcome.frame_bytes:
            raise Invalid("the request is larger than a node takes", TOO_LARGE)
        request = Request()
        try:
            if len(body) <= _QUEUED_BYTES:
                self._enqueue(request, opcode, body)
            elif self._writing.acquire(timeout=max(0, until - time.monotonic())):
                try:
                    self._enqueue(request, opcode, body)
                    self._write_queue(until)
                finally:
                    self._writing.release()
            else:
                raise TimedOut(False)
            self._flush(until)
        except BaseException:
            self.abandon(request)
            raise
        return request

    def _enqueue(self, request: Request, opcode: int, body: bytes) -> None:
        """Gives the request a stream, and queues its frame."""
        with self._lock:
            if self._end is not None:
                raise Lost(str(self._end), False, self._end.error)
            if self._leaving or self._state.phase != "open":
                raise Lost("the node takes no new requests on this connection", False)
            stream = self._state.open()
            if stream is None:
                raise _throttled()
            if not self._requests:
                # Silence from before says nothing.
                self._end_silence()
            request.stream = stream
            self._requests[stream] = request
            self._queue.append((opcode, stream, body, request))

    def next(self, request: Request, expected: int, until: float) -> Any:
        """The body of the answer's next frame, which must have this opcode. Any failure abandons the request."""
        try:
            frame = self._await_frame(request, until)
            if frame is not None:
                opcode, body = frame
                if opcode == expected:
                    return body
                raise decode_error(body) if opcode == ERROR else Violation(BAD_BODY)
        except BaseException:
            self.abandon(request)
            raise
        # Until it is abandoned, another thread may still send it.
        self.abandon(request)
        raise TimedOut(request.is_sent)

    def _await_frame(self, request: Request, until: float) -> tuple[int, Any] | None:
        """Writes, reads or sleeps until the request has a frame; None at the deadline."""
        with self._lock:
            try:
                while not request.answers:
                    if self._end is not None:
                        raise Lost(str(self._end), request.is_sent, self._end.error)
                    left = until - time.monotonic()
                    if left <= 0:
                        return None
                    if self._queue and not self._writing.locked():
                        self._lock.release()
                        try:
                            self._flush(until)
                        finally:
                            self._lock.acquire()
                    elif not self._is_read:
                        self._read_locked(until)
                    else:
                        request.turn = request.turn or threading.Condition(self._lock)
                        request.waits = True
                        request.turn.wait(left)
                        request.waits = False
                return request.answers.popleft()
            finally:
                request.waits = False
                self._pass_on()

    def call(self, opcode: int, body: bytes, expected: int, until: float) -> bytes:
        """Sends a request and waits for its answer."""
        return bytes(self.next(self.begin(opcode, body, until), expected, until))

    def bind(self, token: bytes, digest: bytes, until: float) -> tuple[bytes, str]:
        """The token's handle and principal. Threads share one BIND; if that fails, each sends its own."""
        if bound := self.bound.get(digest):
            return bound
        with self._binding.lead(until, digest):
            if bound := self.bound.get(digest):
                return bound
            if len(self.bound) >= self.welcome.handles:
                # Handles cannot be given back.
                raise Lost("the connection has no handle left", False)
            body = Body(self.call(BIND, bytes16(token), BOUND, until))
            bound = self.bound[digest] = body.take(4), body.text()
            return bound

    def grant(self, request: Request, until: float) -> None:
        """Lets a scan send another batch."""
        with self._lock:
            if self._requests.get(request.stream) is request:
                self._queue.append((SCAN_CREDIT, request.stream, b"\0\1", None))
        self._flush(until)

    def abandon(self, request: Request) -> None:
        """Nobody waits for the answer any more. A request that was sent keeps its stream until the node answers."""
        with self._lock:
            request.answers.clear()
            if self._end is None and self._requests.get(request.stream) is request and request.wanted:
                request.wanted = False
                if request.is_sent:
                    self._queue.append((CANCEL, request.stream, b"", None))
                else:
                    self._queue = [frame for frame in self._queue if frame[3] is not request]
                    self._release(request.stream)
        self._flush(time.monotonic() + 1)

    def _release(self, stream: int) -> None:
        """Frees a stream; the lock is held."""
        self._state.finish(stream)
        del self._requests[stream]
        if not self._requests and (self._leaving or self._state.drained):
            self._finish(Lost("the node takes no new requests on this connection", False))

    def leave(self, why: str = "the connection was left") -> None:
        """Takes no more requests, and ends when those under way are answered."""
        with self._lock:
            self._leaving = self._leaving or why
            if not self._requests:
                self._finish(Lost(why, False))

    def close(self, why: str = "the client was closed") -> None:
        with self._lock:
            self._finish(Lost(why, False))

    # Writing

    def _flush(self, until: float) -> None:
        """Writes the queued frames, unless another thread is writing and will find them."""
        while self._queue and self._writing.acquire(blocking=False):
            try:
                self._write_queue(until)
            finally:
                self._writing.release()
            if self._queue:
                # The owner of a new frame takes over, or a busy connection would never let this thread go.
                with self._lock:
                    if any(request is not None and request.wake() for *_, request in self._queue):
                        return

    def _write_queue(self, until: float) -> None:
        """`_writing` is held. A failure ends the connection, which tells each request."""
        try:
            with self._lock:
                frames, self._queue = self._queue, []
                if self._end is not None or not frames:
                    return
                for *_, request in frames:
                    if request is not None:
                        request.is_sent = True
            plain = b"".join([encode_frame(opcode, stream, body) for opcode, stream, body, _ in frames])
            with self._tls_lock:
                self._tls.write(plain)
                data = self._out.read()
            self._push(data, until)
        except BaseException as error:
            # Half a frame may be on its way.
            self.close(failure_reason(error))
            if not isinstance(error, (OSError, TimedOut)):
                raise

    def _push(self, data: bytes, until: float) -> None:
        rest, was_full = memoryview(data), False
        while rest:
            try:
                rest = rest[self._socket.send(rest) :]
                if was_full:
                    # The node takes bytes, which is a sign of life.
                    self._end_silence()
            except BlockingIOError:
                was_full = True
                # A node that has much to say takes nothing until somebody listens.
                with self._lock:
                    reads = not self._is_read and self._state.phase != "greeting"
                if not self._ready(min(until - time.monotonic(), 0.1), reads, True) and time.monotonic() >= until:
                    raise TimedOut(True) from None
                if reads:
                    self._read_available()

    # Reading

    def _read_available(self) -> None:
        """Reads what has come, if no other thread reads."""
        with self._lock:
            if not self._is_read and self._end is None:
                try:
                    self._read_locked(0)
                finally:
                    self._pass_on()

    def _read_locked(self, until: float) -> None:
        """Reads once while others may use the connection. The lock is held before and behind it."""
        self._is_read = True
        self._lock.release()
        has_bytes = False
        try:
            has_bytes = self._await_bytes(until)
            if has_bytes:
                self._read()
        except BaseException as error:
            is_failure = isinstance(error, (OSError, Lost, Violation))
            # After an interrupt in `_read`, bytes may have been taken and not handed out.
            if is_failure or has_bytes:
                with self._lock:
                    self._finish(error if isinstance(error, Lost) else Lost(failure_reason(error), True))
            if not is_failure:
                raise
        finally:
            self._lock.acquire()
            self._is_read = False

    def _pass_on(self) -> None:
        """Wakes a thread that waits, to read instead of this one."""
        if not self._is_read:
            for request in self._requests.values():
                if request.wake():
                    return

    def _end_silence(self) -> None:
        self._heard, self._pinged, self.is_silent = time.monotonic(), None, False

    def _await_bytes(self, until: float) -> bool:
        """Whether bytes have come. Sends PING to a node that is silent. One thread at a time."""
        cluster, heard, pinged = self.cluster(), self._heard, self._pinged
        overdue = self._silence if cluster is None else min(self._silence, cluster.choice.overdue())
        patience = (pinged or heard) + overdue
        if self._ready(min(until, patience) - time.monotonic()):
            return True
        now = time.monotonic()
        if now < patience or self._heard != heard or self._state.phase == "greeting" or not self._requests:
            return False
        if pinged is not None and now >= heard + 2 * self._silence:
            raise Lost("the node stopped answering", True)
        self._pinged = now
        if pinged is None:
            with self._lock:
                self._queue.append((PING, 0, bytes(8), None))
            self._flush(min(until, now + 1))
        else:
            self.is_silent = True
            if cluster is not None:
                cluster.move(self, if_silent=True)
        return False

    def _read(self) -> None:
        """Hands out the frames in the bytes that have come. One thread at a time."""
        data = self._received[: self._socket.recv_into(self._received)]
        self._end_silence()
        if not data:
            raise Lost("the node closed the connection", True)
        parts, closed = [], False
        with self._tls_lock:
            self._in.write(data)
            try:
                while self._in.pending or self._tls.pending():
                    part = self._tls.read(1 << 14)
                    if not part:
                        closed = True
                        break
                    parts.append(part)
            except ssl.SSLWantReadError:
                pass
            except ssl.SSLZeroReturnError:
                closed = True
        self._splitter.feed(b"".join(parts))
        while frame := self._splitter.next():
            self._take(*frame)
        if closed:
            raise Lost("the node closed the connection", True)

    def _take(self, opcode: int, flags: int, stream: int, data: bytes) -> None:
        body: Any = Batch.decoded(data) if opcode == SCAN_BATCH else data
        with self._lock:
            verdict = self._state.receive(opcode, flags, stream)
            if verdict == "answer":
                request = self._requests[stream]
                if request.wanted:
                    request.answers.append((opcode, body))
                    request.wake()
                if opcode != SCAN_BATCH or body.progress != 0:
                    self._release(stream)
            elif verdict == "welcome":
                self.welcome = Welcome.decoded(data)
                if self.welcome.version != 1 or not self.welcome.streams:
                    raise Violation(UNSUPPORTED_VERSION)
                if self.welcome.features & FEATURES != FEATURES:
                    node = f"node {self.welcome.node} has version {self.welcome.node_version}"
                    text = f"{node}, and this port lacks features: use a client port, or upgrade the cluster"
                    raise Lost(text, True, KhoError(text, UNSUPPORTED))
                self._state.welcomed(self.welcome.streams)
                self._splitter.bytes_max = FRAME_BYTES
            elif verdict == "connectionError":
                error = decode_error(data)
                raise Lost(str(error), True, error)
            elif verdict == "goAway":
                self.was_sent_away = True
                if self._state.drained:
                    self._finish(Lost("the node takes no new requests on this connection", False))

    def _finish(self, why: Lost) -> None:
        """Ends the connection; the lock is held."""
        if self._end is not None:
            return
        self._end = why
        self._state.phase = "closed"
        try:
            self._socket.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
        for request in self._requests.values():
            request.wake()


def _throttled() -> KhoError:
    error = Unavailable("too many requests at a time", THROTTLED)
    error._retry = LATER
    return error


@dataclass(frozen=True, slots=True)
class Settings:
    deadline: float
    connect_timeout: float
    silence: float
    program: str
    program_version: str
