"""The frames of KHO/1, and which of them a connection may receive when."""

from __future__ import annotations

import struct
from typing import Final, Literal

from ._checksum import crc32c
from ._errors import (
    BAD_CHECKSUM,
    FRAME_TOO_LARGE,
    OUT_OF_ORDER,
    UNKNOWN_OPCODE,
    UNSUPPORTED_FLAG,
    UNSUPPORTED_VERSION,
    Violation,
)

HELLO, BIND, PING, CANCEL, OPEN_SESSION, DESCRIBE = 0x01, 0x02, 0x03, 0x04, 0x05, 0x06
GET, MULTIGET, SCAN, SCAN_CREDIT, COUNT = 0x10, 0x11, 0x12, 0x13, 0x14
PUT, UPDATE, DELETE, BATCH = 0x20, 0x21, 0x22, 0x23
MATCH, MATCHED = 0x15, 0x95
WATCH, CHANGES = 0x30, 0xB0
STEWARD, STEWARD_REPLY = 0x41, 0xC1
WELCOME, BOUND, PONG, SESSION, DESCRIPTION = 0x81, 0x82, 0x83, 0x85, 0x86
RECORD, RECORDS, SCAN_BATCH, COUNTED, WRITTEN, GOAWAY, ERROR = 0x90, 0x91, 0x92, 0x94, 0xA0, 0xE0, 0xFF
_ANSWERS: Final = frozenset(
    (
        WELCOME,
        BOUND,
        PONG,
        SESSION,
        DESCRIPTION,
        RECORD,
        RECORDS,
        SCAN_BATCH,
        COUNTED,
        MATCHED,
        WRITTEN,
        CHANGES,
        0xC0,
        STEWARD_REPLY,
        GOAWAY,
        ERROR,
    )
)
#: Bits 0 to 4 of the features of HELLO and WELCOME (protocol, section 8). The client needs them all.
FEATURES: Final = 0b11111
_HEADER: Final = struct.Struct(">IBBHII")
FRAME_BYTES: Final = 8 << 20
_GREETING_BYTES: Final = 4096
#: Of larger frames that come, TLS's own check must do: it is stronger, and this one takes as long as reading them.
_CHECKED_BYTES: Final = 64 << 10


def encode_frame(opcode: int, stream: int, body: bytes) -> bytes:
    header = _HEADER.pack(len(body), 1, opcode, 0, stream, 0)
    return header[:12] + crc32c(header + body).to_bytes(4, "big") + body


class Splitter:
    """Cuts what arrives into frames."""

    def __init__(self) -> None:
        self.bytes_max = _GREETING_BYTES
        self._data = bytearray()

    def feed(self, data: bytes) -> None:
        self._data += data

    def next(self) -> tuple[int, int, int, bytes] | None:
        """Opcode, flags, stream and body of the next frame; None if it is not complete."""
        data = self._data
        if len(data) < 16:
            return None
        length, version, opcode, flags, stream, checksum = _HEADER.unpack_from(data)
        if version != 1:
            raise Violation(UNSUPPORTED_VERSION)
        if 16 + length > self.bytes_max:
            raise Violation(FRAME_TOO_LARGE)
        if len(data) < 16 + length:
            return None
        body = bytes(memoryview(data)[16 : 16 + length])
        if length <= _CHECKED_BYTES and crc32c(b"".join((data[:12], bytes(4), body))) != checksum:
            raise Violation(BAD_CHECKSUM)
        del data[: 16 + length]
        return opcode, flags, stream, body


class State:
    """A connection as its client sees it: numbers the streams, and says what an arriving frame is."""

    def __init__(self) -> None:
        self.phase: Literal["greeting", "open", "draining", "closed"] = "greeting"
        self.busy: set[int] = set()
        self._free: list[int] = []
        self._used = 0
        self._streams = 0

    def welcomed(self, streams: int) -> None:
        self.phase = "open"
        self._streams = min(streams, 4096)

    def open(self) -> int | None:
        """A stream for a request; None if all are in use or the connection takes no more."""
        if self.phase != "open":
            return None
        if self._free:
            stream = self._free.pop()
        elif self._used < self._streams:
            self._used = stream = self._used + 1
        else:
            return None
        self.busy.add(stream)
        return stream

    def finish(self, stream: int) -> None:
        self.busy.remove(stream)
        self._free.append(stream)

    @property
    def drained(self) -> bool:
        return self.phase == "draining" and not self.busy

    def receive(self, opcode: int, flags: int, stream: int) -> str:
        """What the frame is: welcome, answer, pong, goAway or connectionError. Raises what it breaks."""
        if self.phase == "closed":
            raise Violation(OUT_OF_ORDER)
        if flags & 0xFF:
            raise self._violation(UNSUPPORTED_FLAG)
        if opcode not in _ANSWERS:
            raise self._violation(UNKNOWN_OPCODE)
        if opcode == ERROR and stream == 0:
            self.phase = "closed"
            return "connectionError"
        if self.phase == "greeting":
            if opcode == WELCOME and stream == 0:
                return "welcome"
        elif stream in self.busy and opcode not in (WELCOME, PONG, GOAWAY):
            return "answer"
        elif stream == 0 and opcode == PONG:
            return "pong"
        elif stream == 0 and opcode == GOAWAY:
            self.phase = "draining"
            return "goAway"
        raise self._violation(OUT_OF_ORDER)

    def _violation(self, number: int) -> Violation:
        self.phase = "closed"
        return Violation(number)
