"""A client of Kho, a shared data repository, over the protocol KHO/1.

    import kho

    with kho.Client(["10.1.0.21:7400"], certificate="system.crt", key="system.key", authority="ca.crt") as client:
        record = client.get("ho-kinh-doanh", "2400000017")
        print(record["name"], record["owner"] is kho.WITHHELD)

One file that needs Python 3.11 and its standard library. Calls block; any number of threads share one client, whose
requests travel over one connection. A read is repeated at another node when its own fails. A write is repeated under
the same number, so that the cluster applies it once. The logger `kho` reports each change of node, and slow or failed
lookups of names, at the level INFO.
"""

from __future__ import annotations

import base64
import contextlib
import copy
import datetime
import decimal
import enum
import functools
import hashlib
import importlib
import ipaddress
import itertools
import logging
import math
import os
import random
import re
import select
import selectors
import socket
import ssl
import struct
import sys
import threading
import time
import tomllib
import unicodedata
import weakref
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final, Literal, NamedTuple, NoReturn, TypeVar

__version__ = "0.9.0"

__all__ = [
    "Action",
    "Caller",
    "Change",
    "Changes",
    "Client",
    "Conflict",
    "Dataset",
    "DatasetCalls",
    "Delete",
    "Denied",
    "Erase",
    "Field",
    "Hidden",
    "Invalid",
    "KhoError",
    "MASKED",
    "NotFound",
    "OutcomeUnknown",
    "Put",
    "Record",
    "Sensitivity",
    "Sharing",
    "Unauthenticated",
    "Unavailable",
    "Update",
    "Value",
    "WITHHELD",
    "context",
    "quote",
]

# --- Values -----------------------------------------------------------------------------------------------------------


class Hidden(enum.Enum):
    """Stands in the place of a value that the caller is not shown. It says neither that there is a value nor that there
    is none.

    It is neither true nor false: `if record["licensed"]` and `record["debt"] or 0` raise `TypeError`. Ask
    `is kho.WITHHELD` first.
    """

    WITHHELD = "withheld"
    MASKED = "masked"

    def __str__(self) -> str:
        return f"‹{self.value}›"

    def __bool__(self) -> bool:
        raise TypeError(f"a {self.value} value is neither true nor false: test for kho.{self.name} first")


WITHHELD: Final = Hidden.WITHHELD
MASKED: Final = Hidden.MASKED

#: What a field of a record can be. Times are aware and in UTC; None is no value.
Value = (
    None
    | bool
    | int
    | float
    | decimal.Decimal
    | datetime.date
    | datetime.datetime
    | str
    | bytes
    | Sequence[str]
    | Hidden
)
#: What must hold of a record before it is written: there is none, there is one, or its last change has this index.
Condition = None | Literal["absent", "present"] | int


class Record(dict[str, Value]):
    """A record: its fields by their names, those without a value too."""

    __slots__ = ("key", "index", "disclosure", "_time")

    #: The record's key.
    key: str
    #: The place of its last change in the cluster's log, for `condition`; 0 if the caller is not shown every field.
    index: int
    #: The id under which the disclosure log has the answer that brought it; 0 if that needed no line.
    disclosure: int
    _time: int

    @property
    def changed(self) -> datetime.datetime | None:
        """When it was last changed; None if the caller is not shown every field."""
        return _moment(self._time) if self.index else None

    def copy(self) -> Record:
        """A shallow copy, with the same `key`, `index`, `disclosure` and `changed`."""
        return copy.copy(self)

    def __repr__(self) -> str:
        # One that a program has made itself may have no key.
        return f"Record(key={getattr(self, 'key', None)!r}, fields={super().__repr__()})"

    def __missing__(self, name: str) -> NoReturn:
        error = KeyError(name)
        error.add_note(f"the record has the fields {list(self)}; its key is record.key")
        raise error


class Sharing(enum.IntEnum):
    """A dataset's class: who sees it without an agreement."""

    OPEN = 1
    SHARED_BY_DEFAULT = 2
    SHARED_ON_REQUEST = 3


class Sensitivity(enum.IntEnum):
    """How much a field says about people."""

    PUBLIC = 1
    INTERNAL = 2
    PERSONAL = 3
    SENSITIVE = 4


class Action(enum.IntFlag):
    """What a caller may do with records of a dataset."""

    GET = 1
    SCAN = 2
    COUNT = 4
    WATCH = 8
    EXPORT = 16
    WRITE = 32
    #: To write values of unique fields, and so to learn whether they are taken.
    PROBE = 64


@dataclass(frozen=True, slots=True)
class Field:
    """A field of a dataset as the caller sees it."""

    number: int
    name: str
    title: str
    #: bool, int64, double, decimal, date, timestamp, string, bytes or list.
    kind: str
    #: Decimal places of a decimal.
    scale: int
    required: bool
    #: A `Sensitivity`, or the plain number of one that is newer than this client.
    sensitivity: int
    #: The number of the dataset whose keys the values must be; 0 for none, or one that the caller does not see.
    code_list: int
    #: The most bytes of a string, of bytes or of a list.
    bytes_max: int
    #: The caller may write it and is never shown it.
    write_only: bool


@dataclass(frozen=True, slots=True)
class Dataset:
    """A dataset as the caller sees it."""

    number: int
    code: str
    name: str
    #: The code of the agency that it belongs to.
    owner: str
    #: What the record's key is called.
    key_name: str
    #: Its class: a `Sharing`, or the plain number of one that is newer than this client.
    sharing: int
    #: What the caller may do for some records at least.
    actions: Action
    #: Those that the caller may see or write.
    fields: tuple[Field, ...]
    #: It keeps its changes, so that `changes` can follow it.
    keeps_changes: bool = False
    #: The columns that `scan` takes as its `order` without a condition, as `licence_date` or `fold(owner)`.
    orders: tuple[str, ...] = ()
    #: Whether a pause of the dataset, or of an agreement of the caller, is announced or in force.
    has_pause: bool = False
    #: Those that only a pause keeps out of `fields`, each with the pause's end, as `2027-03-02T17:00:00Z`.
    paused_fields: tuple[tuple[Field, str], ...] = ()


@dataclass(frozen=True, slots=True)
class Change:
    """A record that has changed for the caller."""

    key: str
    #: The record as it is now; None if it was removed, or the caller no longer sees it.
    record: Record | None


@dataclass(frozen=True, slots=True)
class Changes:
    """One answer of `changes`."""

    #: A new copy begins with this answer: what was told before does not count.
    begins: bool
    #: To be applied in their order. A key may come more than once.
    rows: list[Change]
    #: With these rows the copy is what the caller may see at `index`.
    whole: bool
    #: For the next call. Store it in one transaction with the rows.
    position: bytes = field(repr=False)
    #: How far the node had applied the cluster's log.
    index: int
    #: With `from_now`: the position was no longer good, so any changes since then are never told.
    skipped: bool = False
    #: The description by which the rows have their names. Every answer of `changes` has it.
    dataset: Dataset | None = field(default=None, repr=False, compare=False)


@dataclass(frozen=True, slots=True)
class Put:
    """Writes a whole record, in a batch. A field that is not given has no value then."""

    dataset: str
    key: str
    fields: Mapping[str, Value]
    condition: Condition = None


@dataclass(frozen=True, slots=True)
class Update:
    """Sets fields of a record that is there, in a batch."""

    dataset: str
    key: str
    fields: Mapping[str, Value]
    condition: Condition = None


@dataclass(frozen=True, slots=True)
class Delete:
    """Removes a record, in a batch; none there is no error."""

    dataset: str
    key: str
    condition: Condition = None


@dataclass(frozen=True, slots=True)
class Erase(Delete):
    """Removes a record for good, in a batch, as `Caller.erase` does."""


def quote(value: Value | Iterable[Value]) -> str:
    """A value as a literal for `where`, so that what somebody typed stays a value: `f"name = {kho.quote(typed)}"`.

    Takes what a write takes. A list, tuple or set becomes the parenthesised values of `IN`.
    """
    if isinstance(value, str | bytes | bytearray | memoryview) or not isinstance(value, Iterable):
        return _literal(value)
    literals = [_literal(each) for each in value]
    if not literals:
        raise Invalid("IN needs at least one value: no record matches an empty list, so leave the call out")
    return f"({', '.join(literals)})"


def _literal(value: object) -> str:
    value = _plain(value)
    if isinstance(value, str):
        return "'" + str.replace(value, "'", "''") + "'"
    if isinstance(value, bool):
        return "TRUE" if value else "FALSE"
    if isinstance(value, int) and -(1 << 63) <= value < 1 << 63:
        return str(int(value))
    if isinstance(value, float) and math.isfinite(value):
        return repr(float(value))
    if isinstance(value, decimal.Decimal) and value.is_finite() and abs(value.adjusted()) < 400:
        # A filter counts zeros at the end as places; a write does not.
        text = format(value, "f")
        return text.rstrip("0").removesuffix(".") if "." in text else text
    if isinstance(value, int | float | decimal.Decimal):
        raise Invalid("a number is outside the range of its kind")
    if isinstance(value, datetime.datetime):
        # In UTC and cut to milliseconds, as a write stores it.
        return f"'{_moment(_milliseconds(value)).replace(tzinfo=None).isoformat(timespec='milliseconds')}Z'"
    if isinstance(value, datetime.date):
        return f"'{value.isoformat()}'"
    if isinstance(value, bytes | bytearray | memoryview):
        return f"'{value.hex()}'"
    if value is None:
        raise Invalid("nothing is equal to None in a filter: write IS NULL")
    if isinstance(value, Hidden):
        raise Invalid("a withheld or masked value cannot be compared: test for kho.WITHHELD first")
    raise Invalid(f"a value cannot be of the type {type(value).__name__}")


# --- Errors -----------------------------------------------------------------------------------------------------------


class KhoError(Exception):
    """Why a call failed. Everything that the client raises on its own account is one."""

    #: The error's number, as in KHO-2003. What the client found itself has the number that a node would give.
    number: int
    #: Which operation of a batch it is about, from 0.
    operation: int | None = None
    #: The name of the field whose value breaks a rule or is taken, or its number if the caller sees no such field.
    field: str | int | None = None
    #: The number of that rule.
    rule: int | None = None
    #: The byte of `where` at which its fault is, from 0.
    position: int | None = None
    #: The text in Vietnamese, if there is one.
    vietnamese: str = ""

    def __init__(self, text: str, number: int | None = None) -> None:
        super().__init__(text)
        self.number = number if number is not None else self._number
        self._retry = _NEVER
        self._retry_after = 0.0

    _number = 1008
    _near = ""
    #: The dataset's code and the field that its description lacks, if that is the cause.
    _missing = ("", "")

    def __str__(self) -> str:
        text = f"KHO-{self.number} {self.args[0]}"
        if self.rule is not None:
            text += f": {self.field}: {_RULES.get(self.rule, f'rule {self.rule}')}"
        elif self.field is not None:
            text += f": {self.field}"
        if self.operation is not None:
            text += f" (operation {self.operation})"
        if self.position is not None:
            title, colon, reason = text.partition(": ")
            text = f"{title}, at byte {self.position}{self._near}{colon}{reason}"
        return text

    def _cite(self, where: str) -> None:
        """Adds the piece of the filter that is refused. A node does not repeat it, so that its answer is the same for a
        hidden field and an unknown one."""
        if self.position is None:
            return
        rest = _utf8(where, 8192, "a condition")[self.position :].decode(errors="replace")
        piece = _PIECE.match(rest[:64])
        if piece:
            self._near = f', near "{piece[0]}"'


# The first token of a filter's rest: a text in quotation marks, a run of symbols or a word.
_PIECE: Final = re.compile(r"'[^'\x00-\x1f]*'?|[=<>!(),]+|[^\x00- '=<>!(),]+")


class Unauthenticated(KhoError):
    """The cluster refuses or does not know the certificate, or does not take the token: either may have expired."""

    _number = 2001


class Denied(KhoError):
    """The caller has no right to do this, or there is no such dataset. With the number 2005 sharing is paused."""

    _number = 2003


class NotFound(KhoError):
    """There is no record to update."""

    _number = 2004


class Conflict(KhoError):
    """The record is not in the state that `condition` asks for: read again, decide again."""

    _number = 3001


class Invalid(KhoError, ValueError):
    """The call cannot be carried out as it is: a value, a name or a condition is wrong, or something is too large.
    With the number 3009 no index serves the order; with 3010 another record has a value that must be unique."""

    _number = 3005


class Unavailable(KhoError):
    """No node could do it before the deadline. Nothing was written. The same call may be made again; with the
    number 4002, an agreement's daily limit, only after midnight in Vietnam."""

    _number = 5001


class OutcomeUnknown(KhoError):
    """A write was sent, and nobody can say whether it took effect: look at the record before writing again."""

    _number = 5005


_NEVER, _LATER, _ELSEWHERE, _SAME_SEQUENCE = range(4)
_CLASSES: Final[dict[int, type[KhoError]]] = {
    2: Unauthenticated,
    3: Denied,
    4: NotFound,
    5: Conflict,
    6: Invalid,
    7: Invalid,
    8: Unavailable,
    9: Unavailable,
    10: Unavailable,
    11: Unavailable,
}
_RULES: Final = {
    1: "the dataset has no such field",
    2: "the field is given twice",
    3: "the value is of another kind than the field",
    4: "the decimal has another number of places than the field",
    5: "the field must have a value",
    6: "the value is longer than the field allows",
    7: "the text is not in Unicode normalisation form C, or has characters newer than Unicode 15.0",
    8: "the value is outside its kind's range",
    9: "the value is not a code of the field's code list",
    11: "a withheld or masked value cannot be stored",
}
_BAD_FRAME, _BAD_CHECKSUM, _FRAME_TOO_LARGE, _UNSUPPORTED_VERSION = 1001, 1002, 1003, 1004
_UNSUPPORTED_FLAG, _UNKNOWN_OPCODE, _OUT_OF_ORDER, _BAD_BODY = 1005, 1006, 1007, 1008
_UNAUTHENTICATED, _UNKNOWN_HANDLE, _INVALID_TOKEN, _TOO_LARGE, _THROTTLED = 2001, 2002, 3004, 3006, 4001
_UNSUPPORTED = 1010
_CATALOGUE_CHANGED, _LOADING, _LOW_SPACE, _SESSION_ENDED, _SEQUENCE_TOO_OLD = 3011, 4003, 5006, 6001, 6002
#: They answer the write itself, whichever attempt they come to.
_FINAL: Final = frozenset((3001, 2004, 3002, 3005, 3010, _CATALOGUE_CHANGED))


class _Violation(Exception):
    """The node breaks the protocol; `number` is the error that says how."""

    def __init__(self, number: int) -> None:
        super().__init__(f"the node breaks the protocol (KHO-{number})")
        self.number = number


class _Lost(Exception):
    """A connection ended, or takes no more requests. `sent`: the request may have been carried out."""

    def __init__(self, text: str, sent: bool, error: KhoError | None = None) -> None:
        super().__init__(text)
        self.sent = sent
        self.error = error


class _TimedOut(Exception):
    def __init__(self, sent: bool) -> None:
        super().__init__("no answer before the deadline")
        self.sent = sent


# --- The checksum -----------------------------------------------------------------------------------------------------


def _byte_table() -> list[int]:
    table = []
    for register in range(256):
        for _ in range(8):
            register = register >> 1 ^ (0x82F63B78 if register & 1 else 0)
        table.append(register)
    return table


_BYTE: Final = _byte_table()
#: The register after two bytes. It is linear: the sum of what each byte does.
_PAIR: Final = [high ^ low for high in _BYTE for low in [_BYTE[r & 255] ^ r >> 8 for r in _BYTE]]
_LANE: Final = 1024


def _crc32c(data: bytes, checksum: int = 0) -> int:
    """CRC-32C of data, going on from the checksum of what stands before it."""
    register = checksum ^ 0xFFFFFFFF
    if len(data) >= 4 * _LANE:
        register, data = _folded(data, register)
    if len(data) & 1:
        register = _BYTE[(register ^ data[0]) & 255] ^ register >> 8
        data = data[1:]
    pair = _PAIR
    for word in struct.unpack(f"<{len(data) // 2}H", data):
        register = pair[(register ^ word) & 65535] ^ register >> 16
    return register ^ 0xFFFFFFFF


def _folded(data: bytes, register: int) -> tuple[int, bytes]:
    """A register and `_LANE` bytes that have the checksum of all of the data, ten times as fast as byte by byte.

    A CRC is linear. So each 32-bit word of a block can be replaced by one that does the same `_LANE` bytes later, and
    added to the word there. The map is a table for each pair of bytes, in and out; `translate` and whole numbers of
    `_LANE` bytes do it for all words of a block at once. Bytes are kept by their place in the word: first, second,
    third, fourth.
    """
    quarter = _LANE // 4
    head = len(data) % _LANE
    register = _crc32c(data[:head], register ^ 0xFFFFFFFF) ^ 0xFFFFFFFF
    first = (int.from_bytes(data[head : head + 4], "little") ^ register).to_bytes(4, "little") + data[
        head + 4 : head + _LANE
    ]
    block = first[0::4] + first[1::4] + first[2::4] + first[3::4]
    maps = _fold_maps()
    for start in range(head + _LANE, len(data), _LANE):
        then = data[start : start + _LANE]
        total = int.from_bytes(then[0::4] + then[1::4] + then[2::4] + then[3::4], "little")
        for place, (a, b, c, d) in enumerate(maps):
            part = block[place * quarter : (place + 1) * quarter]
            total ^= int.from_bytes(
                part.translate(a) + part.translate(b) + part.translate(c) + part.translate(d), "little"
            )
        block = total.to_bytes(_LANE, "little")
    last = bytearray(_LANE)
    for place in range(4):
        last[place::4] = block[place * quarter : (place + 1) * quarter]
    return 0, bytes(last)


@functools.cache
def _fold_maps() -> list[tuple[bytes, ...]]:
    """For each byte of a word that is moved on by `_LANE` bytes: what it adds to each byte of the word there."""
    zeros = bytes(_LANE)
    basis = [_crc32c(zeros, 1 << bit ^ 0xFFFFFFFF) ^ 0xFFFFFFFF for bit in range(32)]
    maps = []
    for place in range(4):
        moved = [0]
        for bit in range(8):
            moved += [value ^ basis[8 * place + bit] for value in moved]
        maps.append(tuple(bytes(value >> 8 * out & 255 for value in moved) for out in range(4)))
    return maps


# --- Frames -----------------------------------------------------------------------------------------------------------

_HELLO, _BIND, _PING, _CANCEL, _OPEN_SESSION, _DESCRIBE = 0x01, 0x02, 0x03, 0x04, 0x05, 0x06
_GET, _MULTIGET, _SCAN, _SCAN_CREDIT, _COUNT = 0x10, 0x11, 0x12, 0x13, 0x14
_PUT, _UPDATE, _DELETE, _BATCH = 0x20, 0x21, 0x22, 0x23
_WATCH, _CHANGES = 0x30, 0xB0
_STEWARD, _STEWARD_REPLY = 0x41, 0xC1
_WELCOME, _BOUND, _PONG, _SESSION, _DESCRIPTION = 0x81, 0x82, 0x83, 0x85, 0x86
_RECORD, _RECORDS, _SCAN_BATCH, _COUNTED, _WRITTEN, _GOAWAY, _ERROR = 0x90, 0x91, 0x92, 0x94, 0xA0, 0xE0, 0xFF
_ANSWERS: Final = frozenset(
    (
        _WELCOME,
        _BOUND,
        _PONG,
        _SESSION,
        _DESCRIPTION,
        _RECORD,
        _RECORDS,
        _SCAN_BATCH,
        _COUNTED,
        _WRITTEN,
        _CHANGES,
        0xC0,
        _STEWARD_REPLY,
        _GOAWAY,
        _ERROR,
    )
)
#: Bits 0 to 4 of the features of HELLO and WELCOME (protocol, section 8). The client needs them all.
_FEATURES: Final = 0b11111
_HEADER: Final = struct.Struct(">IBBHII")
_FRAME_BYTES: Final = 8 << 20
_GREETING_BYTES: Final = 4096
#: Of larger frames that come, TLS's own check must do: it is stronger, and this one takes as long as reading them.
_CHECKED_BYTES: Final = 64 << 10


def _frame(opcode: int, stream: int, body: bytes) -> bytes:
    header = _HEADER.pack(len(body), 1, opcode, 0, stream, 0)
    return header[:12] + _crc32c(body, _crc32c(header)).to_bytes(4, "big") + body


class _Splitter:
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
            raise _Violation(_UNSUPPORTED_VERSION)
        if 16 + length > self.bytes_max:
            raise _Violation(_FRAME_TOO_LARGE)
        if len(data) < 16 + length:
            return None
        body = bytes(memoryview(data)[16 : 16 + length])
        if length <= _CHECKED_BYTES and _crc32c(body, _crc32c(bytes(data[:12]) + bytes(4))) != checksum:
            raise _Violation(_BAD_CHECKSUM)
        del data[: 16 + length]
        return opcode, flags, stream, body


class _State:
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
            raise _Violation(_OUT_OF_ORDER)
        if flags & 0xFF:
            raise self._violation(_UNSUPPORTED_FLAG)
        if opcode not in _ANSWERS:
            raise self._violation(_UNKNOWN_OPCODE)
        if opcode == _ERROR and stream == 0:
            self.phase = "closed"
            return "connectionError"
        if self.phase == "greeting":
            if opcode == _WELCOME and stream == 0:
                return "welcome"
        elif stream in self.busy and opcode not in (_WELCOME, _PONG, _GOAWAY):
            return "answer"
        elif stream == 0 and opcode == _PONG:
            return "pong"
        elif stream == 0 and opcode == _GOAWAY:
            self.phase = "draining"
            return "goAway"
        raise self._violation(_OUT_OF_ORDER)

    def _violation(self, number: int) -> _Violation:
        self.phase = "closed"
        return _Violation(number)


# --- Bodies of requests: all but the handle, which belongs to a connection --------------------------------------------


def _utf8(text: str, most: int, what: str) -> bytes:
    """The text in normalisation form C, as keys and values must be."""
    if not isinstance(text, str):
        raise Invalid(f"{what} must be a text, not {type(text).__name__}")
    try:
        data = (text if text.isascii() else unicodedata.normalize("NFC", text)).encode()
    except UnicodeEncodeError:
        raise Invalid(f"{what} has half a character (a lone surrogate)") from None
    if len(data) > most:
        raise Invalid(f"{what} has {len(data)} bytes; at most {most} are possible")
    return data


def _texts(texts: Iterable[str], what: str) -> list[str]:
    """Refuses a single text, which Python would take for a list of its characters."""
    if isinstance(texts, str) and texts:
        raise Invalid(f"{what} must be a list of texts, not one text: write {what}=[…]")
    return list(texts)


def _bytes16(data: bytes) -> bytes:
    return len(data).to_bytes(2, "big") + data


def _document(data: bytes, at: int = 0, depth: int = 16) -> tuple[Any, int]:
    """The document at this offset, and the offset after it."""
    tag, at = data[at], at + 1
    if tag <= 2:
        return (None, False, True)[tag], at
    if tag <= 4:
        return struct.unpack_from(">q" if tag == 3 else ">d", data, at)[0], at + 8
    count, at = struct.unpack_from(">I", data, at)[0], at + 4
    if tag > 7 or not depth or count > len(data) - at:
        raise ValueError("not a document")
    if tag == 5:
        return data[at : at + count].decode(), at + count
    members: dict[str | int, Any] = {}
    for index in range(count):
        name: str | int = index
        if tag == 7:
            end = at + 2 + struct.unpack_from(">H", data, at)[0]
            name, at = data[at + 2 : end].decode(), end
        members[name], at = _document(data, at, depth - 1)
    return members if tag == 7 else list(members.values()), at


def _is_archived(index: int, answer: bytes) -> bool | None:
    """Reads the answer of the steward method `erasure`. None while an archive may lack the entry; false without one."""
    try:
        terms = _document(answer)[0]
        archiving = [member for member in terms["members"] if "archiveDays" in member]
        # A silent member may have an archive. With the alarm, the stored index may be of another history.
        is_behind = any(member.get("cannotArchive") or member.get("archivedIndex", 0) < index for member in archiving)
        return None if terms["silent"] or is_behind else bool(archiving)
    except (LookupError, ValueError, TypeError, AttributeError, struct.error):
        raise KhoError("a node answered with a malformed document", _BAD_BODY) from None


def _key(key: str) -> bytes:
    data = _utf8(key, 507, "a key")
    if not data:
        raise Invalid("a key has at least one byte")
    return _bytes16(data)


def _hello(
    client: str, version: str, versions: Sequence[int] = (1,), features: int = 0, frame_bytes: int = _FRAME_BYTES
) -> bytes:
    return (
        b"KHO/"
        + bytes((len(versions), *versions))
        + struct.pack(">QI", features, frame_bytes)
        + _bytes16(_utf8(client, 200, "the program's name"))
        + _bytes16(_utf8(version, 200, "the program's version"))
    )


def _preamble(
    dataset: int = 0,
    max_age: float | None = None,
    fields: Sequence[int] | None = None,
    context: Sequence[bytes] = (b"", b"", b""),
) -> bytes:
    """`max_age` in seconds; `fields` by their numbers; `context`: purpose, case and end user."""
    parts, rest = 0, b""
    if max_age is not None:
        milliseconds = int(max_age * 1000)
        if not 0 < milliseconds < 1 << 32:
            raise Invalid("max_age is a number of seconds, 0.001 at the least")
        parts, rest = 1, milliseconds.to_bytes(4, "big")
    if fields is not None:
        parts |= 2
        rest += struct.pack(f">H{len(fields)}H", len(fields), *fields)
    for place, text in enumerate(context):
        if text:
            parts |= 4 << place
            rest += _bytes16(text)
    return struct.pack(">IB", dataset, parts) + rest


def _selection(
    prefix: str = "", start: str = "", stop: str | None = None, where: str = "", at: bytes | None = None
) -> bytes:
    """`at`: begins at this key instead of at `start`."""
    first = _utf8(start, 507, "start") if at is None else at
    end = b"\0" if stop is None else b"\1" + _bytes16(_utf8(stop, 507, "stop"))
    return (
        _bytes16(_utf8(prefix, 507, "a prefix")) + _bytes16(first) + end + _bytes16(_utf8(where, 8192, "a condition"))
    )


def _column(text: str) -> bytes:
    """The order that ends a SCAN, or the group that ends a COUNT; nothing for none."""
    data = _utf8(text, 200, "an order or a group")
    return _bytes16(data) if data else b""


def _watch(prefix: str, from_now: bool, milliseconds: int, rows: int, position: bytes) -> bytes:
    """What follows the preamble of WATCH."""
    head = _bytes16(_utf8(prefix, 507, "a prefix"))
    return head + struct.pack(">?HH", from_now, milliseconds, rows) + _bytes16(position)


def _operation(
    kind: int, dataset: int, key: str, condition: Condition, fields: Iterable[tuple[int, int, bytes | None]]
) -> bytes:
    """`fields`: number, kind and content; None for no value."""
    if condition is None:
        when = b"\0"
    elif condition == "absent":
        when = b"\1"
    elif condition == "present":
        when = b"\2"
    elif isinstance(condition, int) and not isinstance(condition, bool) and 0 < condition < 1 << 64:
        when = b"\3" + condition.to_bytes(8, "big")
    else:
        raise Invalid(f"a condition is 'absent', 'present' or the index of a record, not {condition!r}")
    parts = [
        struct.pack(">HBi", number, kind, -1 if content is None else len(content)) + (content or b"")
        for number, kind, content in fields
    ]
    return struct.pack(">BI", kind, dataset) + _key(key) + when + len(parts).to_bytes(2, "big") + b"".join(parts)


# --- Bodies of answers ------------------------------------------------------------------------------------------------


class _Body:
    """Reads a body from its beginning. What it does not read is of a newer version, and ignored."""

    def __init__(self, data: bytes) -> None:
        self.data = data
        self.place = 0

    def take(self, count: int) -> bytes:
        start, self.place = self.place, self.place + count
        if self.place > len(self.data):
            raise _Violation(_BAD_BODY)
        return self.data[start : self.place]

    def number(self, count: int) -> int:
        return int.from_bytes(self.take(count), "big")

    def signed(self, count: int) -> int:
        return int.from_bytes(self.take(count), "big", signed=True)

    def truth(self) -> bool:
        value = self.number(1)
        if value > 1:
            raise _Violation(_BAD_BODY)
        return value == 1

    def bytes16(self) -> bytes:
        return self.take(self.number(2))

    def text(self) -> str:
        try:
            return self.bytes16().decode()
        except UnicodeDecodeError:
            raise _Violation(_BAD_BODY) from None

    @property
    def rest(self) -> int:
        return len(self.data) - self.place


@dataclass(frozen=True, slots=True)
class _Welcome:
    version: int
    features: int
    frame_bytes: int
    streams: int
    handles: int
    node: str
    node_version: str
    cluster: str
    cluster_id: bytes
    time: int
    query_nodes: tuple[str, ...]
    impaired: bool = False

    @classmethod
    def decoded(cls, data: bytes) -> _Welcome:
        body = _Body(data)
        head = body.number(1), body.number(8), body.number(4), body.number(4), body.number(4)
        names = body.text(), body.text(), body.text()
        cluster_id, now = body.take(16), body.signed(8)
        nodes = tuple(body.text() for _ in range(body.number(2))) if body.rest >= 2 else ()
        return cls(*head, *names, cluster_id, now, nodes, body.rest >= 1 and body.number(1) == 1)


class _Info(tuple[int, int, int, int, int]):
    """Applied index, policy index, staleness in ms, schema version, disclosure."""

    SIZE = 32
    _layout = struct.Struct(">QQIIQ")

    @classmethod
    def decoded(cls, data: bytes) -> _Info:
        if len(data) < cls.SIZE:
            raise _Violation(_BAD_BODY)
        return cls(cls._layout.unpack_from(data))

    @property
    def disclosure(self) -> int:
        return self[4]

    @property
    def policy(self) -> int:
        return self[1]


_KINDS: Final = ("", "bool", "int64", "double", "decimal", "date", "timestamp", "string", "bytes", "list")


def _member(names: type[enum.IntEnum], number: int) -> int:
    try:
        return names(number)
    except ValueError:
        return number


def _description(data: bytes) -> tuple[_Info, list[Dataset], bool]:
    """DESCRIPTION: info, datasets, and whether the list goes on."""
    info = _Info.decoded(data)
    body = _Body(data)
    body.take(_Info.SIZE)
    found = []
    for _ in range(body.number(2)):
        head = (
            body.number(4),
            body.text(),
            body.text(),
            body.text(),
            body.text(),
            _member(Sharing, body.number(1)),
            Action(body.number(1)),
        )
        body.number(4)
        found.append((head, _described_fields(body)))
    more = body.truth()
    write_only: dict[int, set[int]] = {}
    if body.rest >= 2:
        for _ in range(body.number(2)):
            number = body.number(4)
            write_only[number] = {body.number(2) for _ in range(body.number(2))}
    summaries = {}
    paused: dict[int, tuple[tuple[Field, str], ...]] = {}
    # Bytes after what a release knows never make a body malformed.
    with contextlib.suppress(_Violation):
        for _ in range(body.number(2)):
            number = body.number(4)
            summaries[number] = _summary(_Body(body.take(body.number(4))))
        # The titles of keys.
        for _ in range(body.number(2)):
            body.number(4)
            body.bytes16()
        for _ in range(body.number(2)):
            number, until, _actions = body.number(4), body.text(), body.number(1)
            paused[number] = paused.get(number, ()) + tuple((each, until) for each in _described_fields(body))
    datasets = []
    for head, fields in found:
        hidden = write_only.get(head[0], set())
        marked = tuple(_write_only(each) if each.number in hidden else each for each in fields)
        datasets.append(Dataset(*head, marked, *summaries.get(head[0], (False, (), False)), paused.get(head[0], ())))
    return info, datasets, more


_LAPSES: Final = {"expired": "has expired", "suspended": "is suspended", "revoked": "was revoked", "ended": "has ended"}


def _lapse(data: bytes) -> str | None:
    """What became of the caller's agreement, by a DESCRIPTION without a dataset; None if the node does not say."""
    # After the info, the count, `more` and six empty lists.
    state = data[_Info.SIZE + 15 :][:1]
    return {b"\1": "expired", b"\2": "suspended", b"\3": "revoked", b"\4": "ended"}.get(bytes(state))


def _described_fields(body: _Body) -> list[Field]:
    fields = []
    for _ in range(body.number(2)):
        number, name, title, kind, scale = body.number(2), body.text(), body.text(), body.number(1), body.number(1)
        kind_name = _KINDS[kind] if 0 < kind < len(_KINDS) else f"kind {kind}"
        required, sensitivity = body.truth(), _member(Sensitivity, body.number(1))
        code_list, most = body.number(4), body.number(4) or 4096
        fields.append(Field(number, name, title, kind_name, scale, required, sensitivity, code_list, most, False))
    return fields


def _summary(summary: _Body) -> tuple[bool, tuple[str, ...], bool]:
    """`changes` and `orders` of a summary, and whether it has a pause. They are left out where they say nothing."""
    summary.bytes16()
    summary.take(33)
    if summary.truth():
        for _ in range(summary.number(1) + 6):
            summary.bytes16()
    keeps_changes = summary.rest > 0 and summary.truth()
    orders = tuple(summary.text() for _ in range(summary.number(1) if summary.rest else 0))
    # The person and the source.
    for _ in range(2 if summary.rest else 0):
        summary.bytes16()
    return keeps_changes, orders, summary.rest > 0


def _write_only(seen: Field) -> Field:
    return Field(
        seen.number,
        seen.name,
        seen.title,
        seen.kind,
        seen.scale,
        seen.required,
        seen.sensitivity,
        seen.code_list,
        seen.bytes_max,
        True,
    )


def _found(data: bytes, place: int) -> tuple[tuple[int, int] | None, int]:
    """`found` at this place: where its record begins and ends, or None; and the place behind it."""
    if place >= len(data) or data[place] > 1:
        raise _Violation(_BAD_BODY)
    if data[place] == 0:
        return None, place + 1
    start = place + 5
    end = start + int.from_bytes(data[place + 1 : start], "big")
    if end > len(data):
        raise _Violation(_BAD_BODY)
    return (start, end), end


def _changes(data: bytes) -> tuple[_Info, bool, list[tuple[str, tuple[int, int] | None]], bool, bytes]:
    """CHANGES: info, begins, rows, whole and position. A row is a key and what `_found` gives."""
    body = _Body(data)
    info, begins, rows = _Info.decoded(body.take(_Info.SIZE)), body.truth(), []
    for _ in range(body.number(4)):
        key = body.text()
        found, body.place = _found(data, body.place)
        rows.append((key, found))
    return info, begins, rows, body.truth(), body.bytes16()


@dataclass(slots=True)
class _Batch:
    """SCAN_BATCH. `rows`: keys, and where their records begin and end in `data`."""

    data: bytes
    info: _Info
    rows: list[tuple[bytes, int, int]]
    #: 0 more batches follow, 1 complete, 2 paused.
    progress: int
    token: bytes

    @classmethod
    def decoded(cls, data: bytes) -> _Batch:
        info, rows, size = _Info.decoded(data), [], len(data)
        try:
            (count,) = _U32.unpack_from(data, 32)
            place = 36
            if count * 6 > size - place:
                raise _Violation(_BAD_BODY)
            for _ in range(count):
                (length,) = _U16.unpack_from(data, place)
                place += 2 + length
                (record,) = _U32.unpack_from(data, place)
                rows.append((data[place - length : place], place + 4, place + 4 + record))
                place += 4 + record
            progress, length = _U8_U16.unpack_from(data, place)
        except struct.error:
            raise _Violation(_BAD_BODY) from None
        if progress > 2 or place + 3 + length > size:
            raise _Violation(_BAD_BODY)
        return cls(data, info, rows, progress, data[place + 3 : place + 3 + length])


_U16, _U32, _U8_U16 = struct.Struct(">H"), struct.Struct(">I"), struct.Struct(">BH")


def _counted(data: bytes, grouped: bool) -> tuple[_Info, int, bytes, list[tuple[Any, int]]]:
    """COUNTED: info, records, token, and the groups if they were asked for and the step has found any."""
    body = _Body(data)
    info, records, token = _Info.decoded(body.take(_Info.SIZE)), body.number(8), body.bytes16()
    count = body.number(4) if grouped and body.rest else 0
    return info, records, token, [(_group_value(body), body.number(8)) for _ in range(count)]


def _group_value(body: _Body) -> str | int | datetime.date | None:
    kind, length = body.number(1), body.signed(4)
    if length == -1:
        return None
    if kind == _KINDS.index("bool") and length == 1:
        return body.truth()
    if kind == _KINDS.index("int64") and length == 8:
        return body.signed(8)
    if kind == _KINDS.index("date") and length == 4:
        with contextlib.suppress(ValueError, OverflowError):
            return _read_date(body.take(4))
    if kind == _KINDS.index("string") and length >= 0:
        with contextlib.suppress(UnicodeDecodeError):
            return body.take(length).decode()
    raise _Violation(_BAD_BODY)


def _error(data: bytes) -> KhoError:
    """ERROR as an exception."""
    body = _Body(data)
    number, kind, retry, retry_after = body.number(2), body.number(1), body.number(1), body.number(4)
    operation, place, rule, position = body.number(2), body.number(2), body.number(1), body.number(4)
    english, vietnamese, path, detail = body.text(), body.text(), body.text(), body.text()
    error = (OutcomeUnknown if number == OutcomeUnknown._number else _CLASSES.get(kind, KhoError))(english, number)
    error.vietnamese = vietnamese
    error._retry = retry if retry <= _SAME_SEQUENCE else _NEVER
    error._retry_after = retry_after / 1000
    error.operation = operation if operation != 0xFFFF else None
    error.field = place or None
    error.rule = rule or None
    error.position = position if position != 0xFFFFFFFF else None
    if path or detail:
        error.args = (": ".join(filter(None, (english, path, detail))),)
    return error


# --- Records ----------------------------------------------------------------------------------------------------------

_EPOCH: Final = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
_DAYS: Final = datetime.date(1970, 1, 1).toordinal()
_EXACT: Final = decimal.Context(prec=40)


def _moment(milliseconds: int) -> datetime.datetime:
    return _EPOCH + datetime.timedelta(milliseconds=milliseconds)


def _milliseconds(moment: datetime.datetime) -> int:
    if moment.tzinfo is None:
        raise Invalid("a time needs its time zone: datetime.now(timezone.utc)")
    return (moment - _EPOCH) // datetime.timedelta(milliseconds=1)


def _read_bool(data: bytes) -> bool:
    return (False, True)[data[0]]


def _read_int(data: bytes) -> int:
    return int.from_bytes(data, "big", signed=True)


def _read_double(data: bytes) -> float:
    value: float = struct.unpack(">d", data)[0]
    return value


def _read_decimal(data: bytes) -> decimal.Decimal:
    return decimal.Decimal(_read_int(data[1:])).scaleb(-data[0], _EXACT)


def _read_date(data: bytes) -> datetime.date:
    return datetime.date.fromordinal(_DAYS + _read_int(data))


def _read_list(data: bytes) -> list[str]:
    body = _Body(data)
    return [body.text() for _ in range(body.number(2))]


#: By the kind's number: the bytes that a value has, None for any number, and what reads them.
_READERS: Final[dict[int, tuple[int | None, Any]]] = {
    1: (1, _read_bool),
    2: (8, _read_int),
    3: (8, _read_double),
    4: (9, _read_decimal),
    5: (4, _read_date),
    6: (8, lambda data: _moment(_read_int(data))),
    7: (None, bytes.decode),
    8: (None, bytes),
    9: (None, _read_list),
}
_RECORD_HEAD: Final = struct.Struct(">BBHIQqII")
_RECORD_FIELD: Final = struct.Struct(">HBxi")


def _record(
    key: bytes, data: bytes, start: int, end: int, names: Mapping[int, str], nothing: Mapping[str, None]
) -> Record:
    """The record that stands between two places. `nothing` has the wanted names, each without a value."""
    record = Record(nothing)
    try:
        record.key = key.decode()
        form, _, count, _, record.index, record._time, _, size = _RECORD_HEAD.unpack_from(data, start)
        place = start + 32 + 8 * count
        if form != 1 or place + size > end:
            raise _Violation(_BAD_BODY)
        for number, kind, length in _RECORD_FIELD.iter_unpack(data[start + 32 : place]):
            name = names.get(number)
            if length >= 0:
                content = data[place : place + length]
                place += length
                fixed, read = _READERS[kind]
                if place > end or fixed is not None and fixed != length:
                    raise _Violation(_BAD_BODY)
                if name is not None:
                    record[name] = read(content)
            elif length < -3:
                raise _Violation(_BAD_BODY)
            elif name is not None and length < -1:
                record[name] = WITHHELD if length == -2 else MASKED
    except (struct.error, ValueError, LookupError, OverflowError):
        raise _Violation(_BAD_BODY) from None
    return record


def _plain(value: Any) -> Any:
    """A value of numpy or pandas as one of Python; any other as it is. Neither is imported for this."""
    numpy, pandas = sys.modules.get("numpy"), sys.modules.get("pandas")
    package = type(value).__module__.partition(".")[0]
    if package == "pandas" and pandas:
        if value is pandas.NA or value is pandas.NaT:
            return None
        return value.to_pydatetime(warn=False) if isinstance(value, pandas.Timestamp) else value
    if package != "numpy" or not numpy or isinstance(value, numpy.timedelta64):
        return value
    if isinstance(value, numpy.datetime64):
        day = value.astype("datetime64[D]")
        moment = (day if day == value else value.astype("datetime64[us]")).item()
        if isinstance(moment, int):
            raise Invalid("a date is outside the years 1 to 9999")
        return moment
    if isinstance(value, numpy.floating):
        # By its shortest text, so that a float32 of 0.1 does not become 0.10000000149.
        return float(value if value.is_integer() else numpy.format_float_scientific(value))
    if isinstance(value, numpy.ndarray) and not value.ndim:
        return _plain(value[()]) if type(value) is numpy.ndarray else value
    return value.tolist() if isinstance(value, numpy.generic | numpy.ndarray) else value


def _fitted(value: Value, kind: str) -> Value:
    """Undoes what pandas does to a column: NaN for a gap, floats for numbers beside a gap, and midnight for a date.
    A float with more digits than it holds exactly may have been rounded, and stays a float."""
    if isinstance(value, float):
        if math.isnan(value):
            return None
        if kind in ("int64", "decimal") and value.is_integer() and abs(value) < 1 << 53:
            return int(value)
        if kind == "decimal" and abs(value) < 1e15 and float(f"{value:.15g}") == value:
            return decimal.Decimal(f"{value:.15g}")
    elif kind == "date" and isinstance(value, datetime.datetime) and value.time() == datetime.time():
        return value.date()
    return value


#: The types of a DataFrame's columns, all of which can lack a value. Other kinds stay objects of Python.
_DTYPES: Final = {
    "bool": "boolean",
    "int64": "Int64",
    "double": "Float64",
    "date": "datetime64[s]",
    "timestamp": "datetime64[ms, UTC]",
    "string": "string",
}


def _series(pandas: Any, values: list[Any], dtype: object) -> Any:
    # Times go through numpy: pandas 2.0 converts them by nanoseconds, which end in the year 2262.
    array = sys.modules["numpy"].array
    if dtype == _DTYPES["timestamp"]:
        naive = [each and each.replace(tzinfo=None) for each in values]
        return pandas.Series(array(naive, "datetime64[ms]")).dt.tz_localize("UTC")
    return pandas.Series(array(values, dtype) if dtype == _DTYPES["date"] else values, dtype=dtype)


def _content(value: Value, kind: str, scale: int) -> tuple[int, bytes | None]:
    """A value for a field of this kind, as kind and content. A value of another kind goes as what it is: the node
    judges."""
    if type(value) is not str:
        value = _fitted(_plain(value), kind)
    if value is None:
        return 0, None
    if isinstance(value, bool):
        return 1, b"\1" if value else b"\0"
    if isinstance(value, int) and kind == "double" or isinstance(value, float):
        try:
            return 3, struct.pack(">d", value)
        except OverflowError:
            raise Invalid("a number is outside the range of its kind") from None
    if isinstance(value, int) and kind == "decimal":
        value = decimal.Decimal(value)
    try:
        if isinstance(value, int):
            return 2, value.to_bytes(8, "big", signed=True)
        if isinstance(value, decimal.Decimal):
            places, unscaled = _unscaled(value, scale)
            return 4, bytes((places,)) + unscaled.to_bytes(8, "big", signed=True)
    except OverflowError:
        raise Invalid("a number is outside the range of its kind") from None
    if isinstance(value, datetime.datetime):
        return 6, _milliseconds(value).to_bytes(8, "big", signed=True)
    if isinstance(value, datetime.date):
        return 5, (value.toordinal() - _DAYS).to_bytes(4, "big", signed=True)
    if isinstance(value, str):
        return 7, _utf8(value, 1 << 20, "a value")
    if isinstance(value, (bytes, bytearray, memoryview)):
        return 8, bytes(value)
    if isinstance(value, Sequence):
        if len(value) > 4096 or not all(isinstance(each, str) for each in value):
            raise Invalid("a list has at most 4096 elements, each a text")
        parts = [_bytes16(_utf8(str(each), 65535, "an element of a list")) for each in value]
        return 9, len(parts).to_bytes(2, "big") + b"".join(parts)
    if isinstance(value, Hidden):
        raise Invalid("a withheld or masked value cannot be written: leave the field out of an update")
    raise Invalid(f"a value cannot be of the type {type(value).__name__}")


def _unscaled(value: decimal.Decimal, scale: int) -> tuple[int, int]:
    """Places and unscaled number: those of the field, or the value's own if they do not suffice."""
    if not value:
        return scale, 0
    exponent = value.as_tuple().exponent
    if not isinstance(exponent, int) or value.adjusted() > 19:
        raise OverflowError
    places = (
        scale
        if exponent >= -scale or value == value.quantize(decimal.Decimal(1).scaleb(-scale), context=_EXACT)
        else -exponent
    )
    if places > 18:
        raise OverflowError
    return places, int(value.scaleb(places, _EXACT))


# --- A connection -----------------------------------------------------------------------------------------------------


#: The largest body that a thread leaves to another to write. A larger one could use up that thread's deadline.
_QUEUED_BYTES: Final = 16 << 10


class _SingleFlight:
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


class _Request:
    """A request under way. Guarded by its connection's lock."""

    __slots__ = ("answers", "is_sent", "stream", "turn", "waits", "wanted")

    def __init__(self) -> None:
        #: 0 until it is queued.
        self.stream = 0
        #: Frames of the answer that nobody has taken: opcode and body, which of a scan is a `_Batch`.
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


class _Connection:
    """A greeted connection that threads share. There is no thread of its own: of those that wait for an answer, one
    reads for all, and hands that over when it has its own.

    One thread also writes the queued frames of all. TLS and the socket release the GIL, so hundreds of threads that
    took turns would spend their time on switching. A frame is queued under the lock that guards the streams, so CANCEL
    and SCAN_CREDIT precede the next request with their stream's number."""

    def __init__(self, handshake: _Handshake, identity: _Identity, settings: _Settings, until: float) -> None:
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
        self._queue: list[tuple[int, int, bytes, _Request | None]] = []
        self._state = _State()
        self._splitter = _Splitter()
        self._requests: dict[int, _Request] = {}
        self._is_read = False
        #: Why the client has left it; empty if it has not.
        self._leaving = ""
        #: Why it takes no more requests, once it does not.
        self._end: _Lost | None = None
        self.opened = self._heard = time.monotonic()
        #: When a PING was sent since then, or its PONG was last found overdue.
        self._pinged: float | None = None
        #: Whether its PONG is overdue, and whether the node has sent GOAWAY.
        self.is_silent = self.was_sent_away = False
        #: Is told of silence, while it knows other nodes. Weak, so that a forgotten client closes its sockets.
        self.cluster: Callable[[], _Cluster | None] = lambda: None
        #: By a token's digest: handle and principal.
        self.bound: dict[bytes, tuple[bytes, str]] = {}
        self._binding = _SingleFlight()
        self._tls = handshake.tls
        self._in = handshake.incoming
        self._out = handshake.outgoing
        try:
            self._prepare_socket()
            self._tls.write(_frame(_HELLO, 0, _hello(settings.program, settings.program_version, features=_FEATURES)))
            # A node that refuses the certificate may have closed already. Its alert can still be read.
            with contextlib.suppress(ConnectionError):
                self._push(self._out.read(), until)
            while self._state.phase == "greeting":
                if time.monotonic() >= until:
                    raise _Lost(_UNANSWERED, False)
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

    def begin(self, opcode: int, body: bytes, until: float) -> _Request:
        """Sends a request."""
        if len(body) + 16 > self.welcome.frame_bytes:
            raise Invalid("the request is larger than a node takes", _TOO_LARGE)
        request = _Request()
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
                raise _TimedOut(False)
            self._flush(until)
        except BaseException:
            self.abandon(request)
            raise
        return request

    def _enqueue(self, request: _Request, opcode: int, body: bytes) -> None:
        """Gives the request a stream, and queues its frame."""
        with self._lock:
            if self._end is not None:
                raise _Lost(str(self._end), False, self._end.error)
            if self._leaving or self._state.phase != "open":
                raise _Lost("the node takes no new requests on this connection", False)
            stream = self._state.open()
            if stream is None:
                raise _throttled()
            if not self._requests:
                # Silence from before says nothing.
                self._end_silence()
            request.stream = stream
            self._requests[stream] = request
            self._queue.append((opcode, stream, body, request))

    def next(self, request: _Request, expected: int, until: float) -> Any:
        """The body of the answer's next frame, which must have this opcode. Any failure abandons the request."""
        try:
            frame = self._await_frame(request, until)
            if frame is not None:
                opcode, body = frame
                if opcode == expected:
                    return body
                raise _error(body) if opcode == _ERROR else _Violation(_BAD_BODY)
        except BaseException:
            self.abandon(request)
            raise
        # Until it is abandoned, another thread may still send it.
        self.abandon(request)
        raise _TimedOut(request.is_sent)

    def _await_frame(self, request: _Request, until: float) -> tuple[int, Any] | None:
        """Writes, reads or sleeps until the request has a frame; None at the deadline."""
        with self._lock:
            try:
                while not request.answers:
                    if self._end is not None:
                        raise _Lost(str(self._end), request.is_sent, self._end.error)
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
                raise _Lost("the connection has no handle left", False)
            body = _Body(self.call(_BIND, _bytes16(token), _BOUND, until))
            bound = self.bound[digest] = body.take(4), body.text()
            return bound

    def grant(self, request: _Request, until: float) -> None:
        """Lets a scan send another batch."""
        with self._lock:
            if self._requests.get(request.stream) is request:
                self._queue.append((_SCAN_CREDIT, request.stream, b"\0\1", None))
        self._flush(until)

    def abandon(self, request: _Request) -> None:
        """Nobody waits for the answer any more. A request that was sent keeps its stream until the node answers."""
        with self._lock:
            request.answers.clear()
            if self._end is None and self._requests.get(request.stream) is request and request.wanted:
                request.wanted = False
                if request.is_sent:
                    self._queue.append((_CANCEL, request.stream, b"", None))
                else:
                    self._queue = [frame for frame in self._queue if frame[3] is not request]
                    self._release(request.stream)
        self._flush(time.monotonic() + 1)

    def _release(self, stream: int) -> None:
        """Frees a stream; the lock is held."""
        self._state.finish(stream)
        del self._requests[stream]
        if not self._requests and (self._leaving or self._state.drained):
            self._finish(_Lost("the node takes no new requests on this connection", False))

    def leave(self, why: str = "the connection was left") -> None:
        """Takes no more requests, and ends when those under way are answered."""
        with self._lock:
            self._leaving = self._leaving or why
            if not self._requests:
                self._finish(_Lost(why, False))

    def close(self, why: str = "the client was closed") -> None:
        with self._lock:
            self._finish(_Lost(why, False))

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
            plain = b"".join([_frame(opcode, stream, body) for opcode, stream, body, _ in frames])
            with self._tls_lock:
                self._tls.write(plain)
                data = self._out.read()
            self._push(data, until)
        except BaseException as error:
            # Half a frame may be on its way.
            self.close(_reason(error))
            if not isinstance(error, (OSError, _TimedOut)):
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
                    raise _TimedOut(True) from None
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
            is_failure = isinstance(error, (OSError, _Lost, _Violation))
            # After an interrupt in `_read`, bytes may have been taken and not handed out.
            if is_failure or has_bytes:
                with self._lock:
                    self._finish(error if isinstance(error, _Lost) else _Lost(_reason(error), True))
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
            raise _Lost("the node stopped answering", True)
        self._pinged = now
        if pinged is None:
            with self._lock:
                self._queue.append((_PING, 0, bytes(8), None))
            self._flush(min(until, now + 1))
        else:
            self.is_silent = True
            if cluster is not None:
                cluster.move(self, if_silent=True)
        return False

    def _read(self) -> None:
        """Hands out the frames in the bytes that have come. One thread at a time."""
        data = self._socket.recv(1 << 18)
        self._end_silence()
        if not data:
            raise _Lost("the node closed the connection", True)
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
            raise _Lost("the node closed the connection", True)

    def _take(self, opcode: int, flags: int, stream: int, data: bytes) -> None:
        body: Any = _Batch.decoded(data) if opcode == _SCAN_BATCH else data
        with self._lock:
            verdict = self._state.receive(opcode, flags, stream)
            if verdict == "answer":
                request = self._requests[stream]
                if request.wanted:
                    request.answers.append((opcode, body))
                    request.wake()
                if opcode != _SCAN_BATCH or body.progress != 0:
                    self._release(stream)
            elif verdict == "welcome":
                self.welcome = _Welcome.decoded(data)
                if self.welcome.version != 1 or not self.welcome.streams:
                    raise _Violation(_UNSUPPORTED_VERSION)
                if self.welcome.features & _FEATURES != _FEATURES:
                    node = f"node {self.welcome.node} has version {self.welcome.node_version}"
                    text = f"{node}, and this port lacks features: use a client port, or upgrade the cluster"
                    raise _Lost(text, True, KhoError(text, _UNSUPPORTED))
                self._state.welcomed(self.welcome.streams)
                self._splitter.bytes_max = _FRAME_BYTES
            elif verdict == "connectionError":
                error = _error(data)
                raise _Lost(str(error), True, error)
            elif verdict == "goAway":
                self.was_sent_away = True
                if self._state.drained:
                    self._finish(_Lost("the node takes no new requests on this connection", False))

    def _finish(self, why: _Lost) -> None:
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


def _address(text: str) -> tuple[str, int]:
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


def _certificate_refusal(error: BaseException) -> str | None:
    """Why the node refuses the client's certificate, if the error is an alert about that."""
    if not isinstance(error, ssl.SSLError):
        return None
    return _CERTIFICATE_ALERTS.get((error.reason or "").partition("_ALERT_")[2])


def _reason(error: BaseException) -> str:
    """What went wrong with a connection, in words for those to whom it happens."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"the node's certificate is not accepted: {error.verify_message}"
    if isinstance(error, ssl.SSLError):
        return _certificate_refusal(error) or f"TLS: {error.reason or error}"
    if isinstance(error, OSError):
        return error.strerror or str(error) or "the connection failed"
    return str(error) or type(error).__name__


def _throttled() -> KhoError:
    error = Unavailable("too many requests at a time", _THROTTLED)
    error._retry = _LATER
    return error


# --- Dialling ---------------------------------------------------------------------------------------------------------

#: The delay between two attempts to connect (RFC 8305, section 5), and the time after which a lookup is late.
_STAGGER_SECONDS: Final = 0.25

_UNANSWERED: Final = "the node accepted the connection but did not answer in time"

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
            self._failure = f"the lookup of {self._host} failed: {_reason(error)}"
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
            _LOG.info("%s", fault)


class _Resolver:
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
        lookups = dict.fromkeys(self._lookups.get(_address(node)[0]) for node in nodes)
        return [fault for lookup in lookups if lookup and (fault := lookup.fault)]


class _Target(NamedTuple):
    """One address of a node. `is_remembered`: no current lookup confirms it."""

    node: str
    endpoint: _Endpoint
    is_remembered: bool


class _Handshake:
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
        self.tls = context.wrap_bio(self.incoming, self.outgoing, server_hostname=_address(target.node)[0])
        self.tcp = socket.socket(target.endpoint[0], socket.SOCK_STREAM)

    def connect(self) -> None:
        host, _, *scope = self.target.endpoint[1]
        self.tcp.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            self.tcp.connect((host, _address(self.target.node)[1], *scope))

    def step(self) -> bool:
        """Continues when the socket is ready. True once TLS is complete: its last bytes stay in `outgoing`."""
        if self.is_accepted:
            data = self.tcp.recv(1 << 16)
            if not data:
                raise _Lost("the node closed the connection", False)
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
            raise _Lost("the server does not speak the protocol kho/1", False)
        # Otherwise any system of the cluster could pose as a node.
        certificate: Any = self.tls.getpeercert() or {}
        names: list[str] = [name for kind, name in certificate.get("subjectAltName", ()) if kind == "URI"]
        if not any(name.startswith("kho://") and name.split("/")[3:4] == ["node"] for name in names):
            raise _Lost(f"its certificate is not that of a node: {', '.join(names) or 'it has no name'}", False)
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
        return _Lost(_UNANSWERED, False) if self.is_accepted else TimeoutError("timed out")


class _Race:
    """One round of TLS handshakes with nodes, in their order and with a stagger: "Dialling" in the protocol.

    It belongs to one thread, and has no open socket between calls. A target that has failed or won is spent. One that
    was overtaken takes part again in the next call of `winner`."""

    #: How often lookups and the stagger are polled, since a selector cannot wait for a thread.
    _POLL_SECONDS = 0.01

    def __init__(self, nodes: list[str], resolver: _Resolver, connect_timeout: float) -> None:
        #: The caller may remove nodes between calls.
        self.nodes = nodes
        #: The nodes and errors of connections that have failed, here or in the caller's greeting.
        self.failures: list[tuple[str, Exception]] = []
        #: How many spent targets have accepted a TCP connection.
        self.reached = 0
        self._lookups = {node: resolver.look_up(_address(node)[0]) for node in nodes}
        self._connect_timeout = connect_timeout
        self._spent: set[_Target] = set()
        #: The attempts in flight, oldest first.
        self._open: list[_Handshake] = []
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

    def winner(self, context: ssl.SSLContext, until: float) -> _Handshake | None:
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
            handshake = _Handshake(target, context, time.monotonic() + self._connect_timeout)
        except OSError as error:
            return self.fail(target, error)
        self._open.append(handshake)
        self._next_at = time.monotonic() + _STAGGER_SECONDS
        try:
            handshake.connect()
        except OSError as error:
            self._close(handshake, error)

    def _poll(self) -> _Handshake | None:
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
            except (_Lost, OSError) as error:
                self._close(handshake, error)
        return None

    def _close(self, handshake: _Handshake, error: Exception) -> None:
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


# --- The client -------------------------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class _Settings:
    deadline: float
    connect_timeout: float
    silence: float
    program: str
    program_version: str


class _Route(NamedTuple):
    """What one attempt is sent by: a connection, the caller's handle on it, and whom that stands for."""

    connection: _Connection
    handle: bytes
    principal: str


class _Attempt:
    """One call's way through its attempts."""

    def __init__(self, seconds: float) -> None:
        self.until = time.monotonic() + seconds
        #: An attempt was sent of which it is not known whether it took effect.
        self.uncertain = False
        #: For the message of a timeout: what a node has said of the attempt before.
        self.earlier: list[str] = []
        self._pause = 0.01

    def wait(self, error: KhoError, at_least: float = 0) -> None:
        """Waits before the next attempt, longer each time, with chance in it; raises what the call ends with if the
        deadline would pass."""
        pause = max(at_least, self._pause * random.uniform(0.5, 1))
        self._pause = min(self._pause * 2, 1)
        if time.monotonic() + pause >= self.until:
            self.fail(error)
        self.earlier = [f"earlier: {error}"] if error._retry == _LATER else []
        time.sleep(pause)

    def fail(self, error: KhoError) -> NoReturn:
        """Raises the error, unless something may have been written."""
        if self.uncertain and not isinstance(error, OutcomeUnknown):
            raise OutcomeUnknown(
                "it is not known whether the write took effect; look at the record before writing again"
            ) from error
        raise error

    def succeeded(self, seconds: float) -> None:
        """An answer came: the next trouble begins with short waits again."""
        self.until = time.monotonic() + seconds
        self.earlier = []
        self._pause = 0.01


class _Session:
    """Numbers the writes of a principal, so that each is applied once however often it is sent."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._number: int | None = None
        self._opening = False
        self._answers = 1
        self._next = 1
        #: Numbers under way, ascending.
        self._under_way: dict[int, None] = {}

    def begin(self, caller: Caller, attempt: _Attempt) -> tuple[int, int]:
        """Session and number for a write. Waits while as many are under way as the cluster keeps answers of."""
        with self._changed:
            while True:
                if self._number is None and not self._opening:
                    self._open(caller, attempt)
                lowest = next(iter(self._under_way), self._next)
                if self._number is not None and self._next - lowest < self._answers:
                    self._next += 1
                    self._under_way[self._next - 1] = None
                    return self._number, self._next - 1
                if not self._changed.wait(max(0, attempt.until - time.monotonic())):
                    raise Unavailable("no answer before the deadline")

    def _open(self, caller: Caller, attempt: _Attempt) -> None:
        self._opening = True
        self._changed.release()
        opened = None
        try:
            # One that was opened and whose answer was lost idles and ends by itself.
            body = _Body(caller._ask(_OPEN_SESSION, b"", _SESSION, attempt))
            opened = body.number(8), body.number(4)
        finally:
            self._changed.acquire()
            self._opening = False
            if opened is not None:
                self._number, self._answers = opened
                self._next = 1
                self._under_way = {}
            self._changed.notify_all()

    def end(self, session: int, number: int) -> None:
        """The write is answered, or given up."""
        with self._changed:
            if session == self._number:
                self._under_way.pop(number, None)
                self._changed.notify_all()

    def over(self, session: int) -> None:
        """The cluster has ended the session: the next write opens another."""
        with self._changed:
            if session == self._number:
                self._number = None


@dataclass(slots=True)
class _Known:
    """A dataset as it was described, and the policy under which."""

    dataset: Dataset
    policy: int
    names: dict[int, str] = field(init=False)
    fields: dict[str, Field] = field(init=False)

    def __post_init__(self) -> None:
        self.names = {each.number: each.name for each in self.dataset.fields}
        self.fields = {each.name: each for each in self.dataset.fields}

    def is_like(self, other: _Known) -> bool:
        """Whether records of both are read and written alike. Titles and rights of other kinds do not count."""

        def shape(dataset: Dataset) -> object:
            return dataset.number, [(f.number, f.name, f.kind, f.scale, f.write_only) for f in dataset.fields]

        return shape(self.dataset) == shape(other.dataset)

    def named(self, name: str, or_paused: bool = False) -> Field:
        """The field of this name. A request may name a paused one, so that the node refuses it and logs that."""
        if name not in self.fields:
            for paused, until in self.dataset.paused_fields:
                if paused.name != name:
                    continue
                if or_paused:
                    return paused
                raise Denied(f"sharing is paused: until {until}", 2005)
            code, names = self.dataset.code, ", ".join(self.fields)
            error = Invalid(f"{code} has no field {name!r} that the caller sees; it has {names}")
            error._missing = code, str(name)
            raise error
        return self.fields[name]

    def numbers(self, wanted: list[str] | None) -> list[int] | None:
        """The numbers of the wanted fields, for a request."""
        return None if wanted is None else [self.named(name, or_paused=True).number for name in wanted]

    def blank(self, wanted: list[str] | None) -> dict[str, None]:
        """A record of the wanted fields without values, for an answer. Refuses a paused field, which is not null."""
        return dict.fromkeys(self.fields if wanted is None else [self.named(name).name for name in wanted])

    def encoded(self, operation: Put | Update | Delete) -> bytes:
        """The operation with the numbers of this dataset and its fields."""
        kind, fields = 4 if isinstance(operation, Erase) else 3, []
        if not isinstance(operation, Delete):
            kind = 1 if isinstance(operation, Put) else 2
            for name, value in operation.fields.items():
                seen = self.named(name, or_paused=True)
                try:
                    fields.append((seen.number, *_content(value, seen.kind, seen.scale)))
                except Invalid as error:
                    raise Invalid(f"{name}: {error.args[0]}", error.number) from None
        return _operation(kind, self.dataset.number, operation.key, operation.condition, fields)


_Answer = TypeVar("_Answer")
#: The records of a count, and those of each group.
_Tally = tuple[int, dict[Any, int]]


class _Reading:
    """One call's reads of a dataset. An answer is never read by names that have moved, and a refusal is never reported
    by a description that is out of date."""

    def __init__(self, caller: Caller, code: str, max_age: float | None, attempt: _Attempt) -> None:
        self._describe = functools.partial(caller._newest, code, max_age, attempt)
        self.known = caller._known(code, max_age, attempt)

    def ask(self, asking: Callable[[_Known], tuple[_Answer, _Info]]) -> _Answer:
        """Asks with the description that is at hand, and again if rights or fields have changed since."""
        while True:
            try:
                answer, info = asking(self.known)
            except (Denied, Invalid) as error:
                if not self.has_changed(error):
                    raise
            else:
                # A pause, a term or a lost history changes the fields without another policy index.
                begins = isinstance(answer, Changes) and answer.begins
                is_current = not self.has_changed() if begins else self.holds_for(info)
                if is_current:
                    return answer

    def holds_for(self, info: _Info) -> bool:
        """Whether the description by which an answer was asked for is that of the answer."""
        # A pause begins and ends without another policy index.
        return (info.policy == self.known.policy and not self.known.dataset.has_pause) or not self.has_changed()

    def has_changed(self, refusal: KhoError | None = None) -> bool:
        """Describes the dataset again."""
        old, self.known = self.known, self._describe(refusal)
        return not self.known.is_like(old)


class _ScanStream:
    """The SCAN that a scan has in flight. Another is begun after a last batch, a failure or `close`."""

    def __init__(self, caller: Caller, attempt: _Attempt, order: bytes) -> None:
        self._caller = caller
        self._attempt = attempt
        self._order = order
        self._open: tuple[_Route, _Request] | None = None

    def next(self, body: Callable[[], bytes]) -> _Batch:
        """The next batch. `body` makes a SCAN that continues after the last one, without handle and order."""
        resume = self._open[0] if self._open else None
        return self._caller._retry(self._attempt, lambda route: self._receive(route, body), resume=resume)

    def _receive(self, route: _Route, body: Callable[[], bytes]) -> _Batch:
        connection, until = route.connection, self._attempt.until
        if self._open is None or self._open[0] is not route:
            self._open = route, connection.begin(_SCAN, route.handle + body() + self._order, until)
        batch: _Batch = connection.next(self._open[1], _SCAN_BATCH, until)
        if batch.progress == 0:
            connection.grant(self._open[1], until)
        else:
            self._open = None
        return batch

    def close(self) -> None:
        """Cancels the request, if it is still in flight."""
        if self._open is not None:
            route, request = self._open
            self._open = None
            route.connection.abandon(request)


class Caller:
    """Reads and writes for one system: `Client` for that of its certificate, `Client.as_` for others.

    Every call takes `deadline`, the seconds that it may last, retries included; of a scan or a count, each step.
    `fields` are names; without them a record has every field that the caller sees. `max_age` allows an answer from a
    node's own copy, so many seconds old at most; it has an effect for open datasets.
    """

    def __init__(self, cluster: _Cluster, token: bytes, context: tuple[bytes, bytes, bytes] = (b"", b"", b"")) -> None:
        self._cluster = cluster
        self._token = token
        self._digest = hashlib.sha256(token).digest()
        self._context = context

    def stating(self, purpose: str = "", case: str = "", end_user: str = "") -> Caller:
        """The same caller, who says for what and for whom it asks. The log keeps the first 200 bytes of the purpose."""
        kept = _utf8(purpose, sys.maxsize, "a purpose")[:200].decode(errors="ignore").encode()
        context = kept, _utf8(case, 200, "a case"), _utf8(end_user, 200, "an end user")
        return Caller(self._cluster, self._token, context)

    def dataset(self, code: str) -> DatasetCalls:
        """This caller's calls for one dataset. Asks no node."""
        return DatasetCalls(self, code)

    def principal(self, *, deadline: float | None = None) -> str:
        """Whom the cluster takes the caller for: `role/agency/system`."""
        return self._bound(self._attempt(deadline)).principal

    def cluster(self, *, deadline: float | None = None) -> tuple[str, str]:
        """The name and the id of the cluster that answers. A restored or recovered cluster has a new id."""
        welcome = self._retry(self._attempt(deadline), lambda route: route.connection.welcome, binds=False)
        return welcome.cluster, welcome.cluster_id.hex()

    # Reading

    def describe(
        self, dataset: str | None = None, *, max_age: float | None = None, deadline: float | None = None
    ) -> list[Dataset]:
        """The datasets of which the caller sees something, or the one of this code: a list of it, or an empty one."""
        attempt = self._attempt(deadline)
        if dataset is not None:
            known = self._describe(dataset, max_age, attempt)
            return [known.dataset] if isinstance(known, _Known) else []
        datasets: list[Dataset] = []
        while True:
            after = datasets[-1].number if datasets else 0
            body = _preamble(0, max_age, None, self._context) + b"\0\0" + after.to_bytes(4, "big")
            _, part, more = _decoded(_description, self._ask(_DESCRIBE, body, _DESCRIPTION, attempt))
            datasets += part
            if not more or not part:
                return datasets

    def get(
        self,
        dataset: str,
        key: str,
        *,
        fields: Iterable[str] | None = None,
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> Record | None:
        """The record of this key; None if there is none, or the caller may not see it."""
        return self._records(dataset, [key], fields, max_age, deadline)[0]

    def get_many(
        self,
        dataset: str,
        keys: Iterable[str],
        *,
        fields: Iterable[str] | None = None,
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> list[Record | None]:
        """The records of any number of keys, in their order. Up to 1,024 that fit a frame are of one moment."""
        return self._records(dataset, _texts(keys, "keys"), fields, max_age, deadline)

    def _records(
        self, code: str, keys: list[str], fields: Iterable[str] | None, max_age: float | None, deadline: float | None
    ) -> list[Record | None]:
        attempt = self._attempt(deadline)
        encoded = [_key(key) for key in keys]
        wanted = None if fields is None else _texts(fields, "fields")
        records: list[Record | None] = []

        def ask(known: _Known) -> tuple[list[Record | None], _Info]:
            head = _preamble(known.dataset.number, max_age, known.numbers(wanted), self._context)
            part = encoded[len(records) : len(records) + 1024]
            if len(keys) == 1:
                data, place, count = self._ask(_GET, head + part[0], _RECORD, attempt), 32, 1
            else:
                data = self._ask(_MULTIGET, head + len(part).to_bytes(2, "big") + b"".join(part), _RECORDS, attempt)
                place, count = 34, int.from_bytes(data[32:34], "big")
                if not 0 < count <= len(part):
                    raise KhoError("a node answered with another number of records", _BAD_BODY)
            info, read = _decoded(_Info.decoded, data), []
            nothing = known.blank(wanted)
            for key in part[:count]:
                found, place = _decoded(_found, data, place)
                record = None if found is None else _decoded(_record, key[2:], data, *found, known.names, nothing)
                if record is not None:
                    record.disclosure = info.disclosure
                read.append(record)
            return read, info

        reading = _Reading(self, code, max_age, attempt)
        while len(records) < len(encoded):
            records += reading.ask(ask)
        return records

    def count(
        self,
        dataset: str,
        *,
        prefix: str = "",
        start: str = "",
        stop: str | None = None,
        where: str = "",
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> int:
        """How many records there are for the caller: whose key begins with `prefix`, is at least `start` and below
        `stop`, and for which `where` is true, a condition as in SQL: `"district = '220' AND capital > 0"`.
        `quote` puts a value into a condition."""
        return self._count(dataset, _selection(prefix, start, stop, where), where, b"", max_age, deadline)[0]

    def lapse(self, dataset: str, *, deadline: float | None = None) -> str | None:
        """Why the caller no longer sees a dataset: its agreement is "suspended", "revoked", "expired" or "ended".
        None if it sees the dataset, if it has no such agreement, or if there is no such dataset."""
        body = _preamble(0, None, None, self._context) + _bytes16(_utf8(dataset, 200, "a dataset's code")) + bytes(4)
        answer = self._ask(_DESCRIBE, body, _DESCRIPTION, self._attempt(deadline))
        return None if _decoded(_description, answer)[1] else _lapse(answer)

    def count_by(
        self,
        dataset: str,
        field: str,
        *,
        prefix: str = "",
        start: str = "",
        stop: str | None = None,
        where: str = "",
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> dict[Any, int]:
        """`count` for each value of a field: a bool, or one with a code list that the caller sees. The values ascend,
        None first. Records that withhold the field come last, under the key `WITHHELD`. With the right
        to scan, any string, int64 or date that is not personal will do too, up to 1,000 values."""
        group = _column(field)
        if not group:
            raise Invalid("name the field to count by")
        total, sums = self._count(dataset, _selection(prefix, start, stop, where), where, group, max_age, deadline)
        groups = dict(sorted(sums.items(), key=lambda each: (each[0] is not None, each[0])))
        # A node puts those records in no group.
        if (rest := total - sum(sums.values())) > 0:
            groups[WITHHELD] = rest
        return groups

    def _count(
        self, code: str, selection: bytes, where: str, group: bytes, max_age: float | None, deadline: float | None
    ) -> _Tally:
        """Adds up the steps of a count."""
        attempt = self._attempt(deadline)

        def ask(known: _Known) -> tuple[_Tally, _Info]:
            head = _preamble(known.dataset.number, max_age, None, self._context) + selection
            sums: dict[Any, int] = {}
            token, total = b"", 0
            while True:
                try:
                    answer = self._ask(_COUNT, head + _bytes16(token) + group, _COUNTED, attempt)
                except Invalid as error:
                    if error.number != _INVALID_TOKEN or not token:
                        error._cite(where)
                        raise
                    # What the caller may see has changed.
                    token, total, sums = b"", 0, {}
                    continue
                info, records, token, groups = _counted(answer, bool(group))
                total += records
                for value, count in groups:
                    sums[value] = sums.get(value, 0) + count
                if not token:
                    return (total, sums), info
                attempt.succeeded(self._seconds(deadline))

        tally: _Tally = _decoded(_Reading(self, code, max_age, attempt).ask, ask)
        return tally

    def scan(
        self,
        dataset: str,
        *,
        prefix: str = "",
        start: str = "",
        stop: str | None = None,
        where: str = "",
        order: str = "",
        limit: int | None = None,
        fields: Iterable[str] | None = None,
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> Iterator[Record]:
        """The records that `count` counts, in the order of their keys, as they are asked for. Goes on at another node
        when its own fails, and by the new names and rights when the catalogue changes.

        `order` is one column in place of the key, as `"licence_date DESC"` or `"vi(owner)"` for the Vietnamese
        alphabet. Over 100,000 records need an index: see `Dataset.orders`. None is lowest, and records that withhold
        the field come last. Such a scan fails with the number 3004 if the dataset's fields or the caller's rights
        change after its first record."""
        if limit is not None and not 0 <= limit < 1 << 32:
            raise Invalid("a limit is a number from 0 to 4294967295")
        selection = functools.partial(_selection, prefix, start, stop, where)
        selection()
        wanted = None if fields is None else _texts(fields, "fields")
        return self._scan(dataset, selection, where, _column(order), limit, wanted, max_age, deadline)

    def dataframe(self, dataset: str, *, fields: Iterable[str] | None = None, **options: Any) -> Any:
        """A `scan` with these options as a `pandas.DataFrame`, whose index has the keys.

        The columns' types come from the fields, so codes stay texts and integers stay exact beside a gap. A column with
        a withheld value holds objects, among them `WITHHELD`: as a gap it would erase the value when written back."""
        try:
            pandas = importlib.import_module("pandas")
        except ImportError as error:
            error.add_note("dataframe() needs pandas 2 or later: pip install pandas")
            raise
        wanted = None if fields is None else _texts(fields, "fields")

        def describe() -> _Known:
            return self._newest(dataset, options.get("max_age"), self._attempt(options.get("deadline")))

        known, keys = describe(), []
        columns: dict[str, list[Value]] = {name: [] for name in (known.fields if wanted is None else wanted)}
        changed = Invalid("the dataset's fields changed during the scan: begin it again", _INVALID_TOKEN)
        for record in self.scan(dataset, fields=wanted, **options):
            if record.keys() != columns.keys():
                raise changed
            keys.append(record.key)
            for name, value in record.items():
                columns[name].append(value)
        if not describe().is_like(known):
            raise changed
        index, series = pandas.Index(keys, dtype="string", name=known.dataset.key_name), {}
        for name, values in columns.items():
            dtype = object if Hidden in map(type, values) else _DTYPES.get(known.named(name).kind, object)
            series[name] = _series(pandas, values, dtype).set_axis(index)
        return pandas.DataFrame(series, index=index)

    def _scan(
        self,
        code: str,
        selection: Callable[..., bytes],
        where: str,
        order: bytes,
        limit: int | None,
        wanted: list[str] | None,
        max_age: float | None,
        deadline: float | None,
    ) -> Iterator[Record]:
        attempt = self._attempt(deadline)
        left = limit
        # Where to go on: by the token of the last batch, which belongs to a selection that begins at `at`. When names
        # or rights have changed, a new selection begins at the last key that was returned.
        token, at, last = b"", None, None
        reading = _Reading(self, code, max_age, attempt)
        stream = _ScanStream(self, attempt, order)

        def body() -> bytes:
            head = _preamble(reading.known.dataset.number, max_age, reading.known.numbers(wanted), self._context)
            return head + selection(at=at) + struct.pack(">IHH", left or 0, 0, _SCAN_CREDIT_FIRST) + _bytes16(token)

        with contextlib.closing(stream):
            while left != 0:
                try:
                    batch = stream.next(body)
                    nothing = reading.known.blank(wanted)
                except (Denied, Invalid) as error:
                    if not (reading.has_changed(error) or error.number == _INVALID_TOKEN and token):
                        error._cite(where)
                        raise
                    batch = None
                if batch is None or not reading.holds_for(batch.info):
                    if order and last is not None:
                        # Under an order no key says where the scan is.
                        changed = "the dataset's fields or the caller's rights changed"
                        raise Invalid(f"{changed} during an ordered scan: begin it again", _INVALID_TOKEN)
                    stream.close()
                    token, at = b"", last
                    continue
                for key, start, end in batch.rows if left is None else batch.rows[:left]:
                    if key == at:
                        continue
                    record = _decoded(_record, key, batch.data, start, end, reading.known.names, nothing)
                    record.disclosure = batch.info.disclosure
                    if left is not None:
                        left -= 1
                    last = key
                    yield record
                if batch.progress == 1:
                    return
                token = batch.token
                attempt.succeeded(self._seconds(deadline))

    def changes(
        self,
        dataset: str,
        position: bytes | None,
        wait: float = 0,
        *,
        prefix: str = "",
        fields: Iterable[str] | None = None,
        from_now: bool = False,
        rows: int | None = None,
        deadline: float | None = None,
    ) -> Changes:
        """What has changed for the caller since `position`, which is that of the last answer. With None, or one that
        is no longer good, a new copy begins: with every record, or with `from_now` with later changes only.

        While there is nothing to tell, the call waits up to `wait` seconds, at most 25; `deadline` begins after that.
        An answer has at most `rows` rows, up to 4,096. A position holds for the same `prefix` and `fields` only.
        """
        if not 0 <= wait <= 25:
            raise Invalid("wait is 0 to 25 seconds: call again to wait longer")
        if rows is not None and not (isinstance(rows, int) and 0 < rows <= 4096):
            raise Invalid("rows is a number from 1 to 4096")
        if not isinstance(position, bytes | bytearray | memoryview | None):
            raise Invalid(f"a position is the bytes of an answer's position, or None, not {type(position).__name__}")
        since = bytes(position or b"")
        if len(since) > 1024:
            raise Invalid("this is not the position of an answer: pass None to begin a new copy", _INVALID_TOKEN)
        wanted = None if fields is None else _texts(fields, "fields")
        wait_end = time.monotonic() + wait
        attempt = _Attempt(wait + self._seconds(deadline))

        def ask(known: _Known) -> tuple[Changes, _Info]:
            head = _preamble(known.dataset.number, None, known.numbers(wanted), self._context)

            def body() -> bytes:
                left = math.ceil(1000 * min(wait, max(0, wait_end - time.monotonic())))
                return head + _watch(prefix, from_now, left, rows or 0, since)

            data = self._ask(_WATCH, body, _CHANGES, attempt)
            info, begins, found, whole, after = _changes(data)
            nothing = known.blank(wanted)
            told = []
            for key, place in found:
                record = None if place is None else _record(key.encode(), data, *place, known.names, nothing)
                if record is not None:
                    record.disclosure = info.disclosure
                told.append(Change(key, record))
            skipped = bool(begins and from_now and since)
            return Changes(begins, told, whole, after, info[0], skipped, known.dataset), info

        answer: Changes = _decoded(_Reading(self, dataset, None, attempt).ask, ask)
        return answer

    # Writing

    def put(
        self,
        dataset: str,
        key: str,
        fields: Mapping[str, Value],
        *,
        condition: Condition = None,
        deadline: float | None = None,
    ) -> int:
        """Writes the whole record; a field that is not given has no value then. Returns the index of the change, the
        record's `index` from now on. `condition`: "absent", "present", or the index that its last change must have."""
        return self._write(_PUT, [Put(dataset, key, fields, condition)], deadline)

    def update(
        self,
        dataset: str,
        key: str,
        fields: Mapping[str, Value],
        *,
        condition: Condition = None,
        deadline: float | None = None,
    ) -> int:
        """Sets the given fields of a record that is there."""
        return self._write(_UPDATE, [Update(dataset, key, fields, condition)], deadline)

    def delete(self, dataset: str, key: str, *, condition: Condition = None, deadline: float | None = None) -> int:
        """Removes the record; none there is no error."""
        return self._write(_DELETE, [Delete(dataset, key, condition)], deadline)

    def erase(self, dataset: str, key: str, *, condition: Condition = None, deadline: float | None = None) -> int:
        """Removes the record so that no restoration from the archive and no undo brings it back.

        It needs the dataset's owner; otherwise nothing is deleted. None there is no error:
        `condition="present"` notices a wrong key. The archive has the erasure once `await_archive` returns true."""
        return self._write(_DELETE, [Erase(dataset, key, condition)], deadline)

    def await_archive(self, dataset: str, index: int, *, timeout: float = 30) -> bool:
        """Waits until every node that archives has stored the erasure of this log index, and all earlier ones.

        False if no node archives, or if `timeout` seconds pass first, as while a member is silent or has the alarm
        ARCHIVE. A restoration may then bring the record back. It is refused where an erasure would be."""
        code = dataset.encode()
        named = _bytes16(b"dataset") + struct.pack(">BI", 5, len(code)) + code
        body = _bytes16(b"") + _bytes16(b"erasure") + struct.pack(">BI", 7, 2) + named + _bytes16(b"members") + b"\2"
        until = time.monotonic() + timeout
        while True:
            is_stored = _is_archived(index, self._ask(_STEWARD, body, _STEWARD_REPLY, self._attempt(None)))
            if is_stored is not None or time.monotonic() >= until:
                return bool(is_stored)
            time.sleep(0.2)

    def batch(self, operations: Iterable[Put | Update | Delete], *, deadline: float | None = None) -> int:
        """Carries out up to 4,096 operations, all or none of them; no record twice."""
        return self._write(_BATCH, list(operations), deadline)

    def _write(self, opcode: int, operations: Sequence[Put | Update | Delete], deadline: float | None) -> int:
        attempt = self._attempt(deadline)
        if not 0 < len(operations) <= 4096:
            raise Invalid("a batch has 1 to 4096 operations")
        codes = dict.fromkeys(each.dataset for each in operations)
        seen = {code: self._known(code, None, attempt) for code in codes}
        while True:
            try:
                return self._send(opcode, operations, seen, attempt)
            except KhoError as error:
                is_outdated = error.number in (_CATALOGUE_CHANGED, _SESSION_ENDED, _SEQUENCE_TOO_OLD)
                if is_outdated:
                    again = Unavailable(error.args[0], error.number)
                    again.vietnamese = error.vietnamese
                    attempt.wait(again)
                elif not isinstance(error, (Denied, Invalid)):
                    raise
                # Nothing was written: after a lost attempt only a final refusal is not `OutcomeUnknown`.
                old, seen = seen, {code: self._newest(code, None, attempt, error) for code in codes}
                if not is_outdated and all(seen[code].is_like(old[code]) for code in codes):
                    raise

    def _send(
        self, opcode: int, operations: Sequence[Put | Update | Delete], seen: dict[str, _Known], attempt: _Attempt
    ) -> int:
        """Writes by these descriptions under a new number. The node refuses it if the catalogue has changed since."""
        body = b"".join([seen[each.dataset].encoded(each) for each in operations])
        described_at = min(known.policy for known in seen.values())
        session = self._cluster.session(self._bound(attempt).principal)
        number, sequence = session.begin(self, attempt)
        try:
            head = _preamble(context=self._context) + struct.pack(">QQH", number, sequence, len(operations))
            whole = head + body + described_at.to_bytes(8, "big")
            answer = self._ask(opcode, whole, _WRITTEN, attempt, writes=True)
        except KhoError as error:
            if error.number in (_SESSION_ENDED, _SEQUENCE_TOO_OLD):
                session.over(number)
            if isinstance(error.field, int):
                error.field = seen[operations[error.operation or 0].dataset].names.get(error.field, error.field)
            if len(operations) == 1:
                error.operation = None
            raise
        finally:
            session.end(number, sequence)
        return int.from_bytes(answer[32:40], "big")

    # Asking

    def _seconds(self, deadline: float | None) -> float:
        return self._cluster.settings.deadline if deadline is None else deadline

    def _attempt(self, deadline: float | None) -> _Attempt:
        return _Attempt(self._seconds(deadline))

    def _ask(
        self,
        opcode: int,
        body: bytes | Callable[[], bytes],
        expected: int,
        attempt: _Attempt,
        writes: bool = False,
    ) -> bytes:
        """Sends a request until there is an answer. `body`: without the handle; a function makes it for each
        attempt."""

        def send(route: _Route) -> bytes:
            whole = route.handle + (body() if callable(body) else body)
            return route.connection.call(opcode, whole, expected, attempt.until)

        return self._retry(attempt, send, writes=writes)

    def _bound(self, attempt: _Attempt) -> _Route:
        return self._retry(attempt, lambda route: route)

    def _retry(
        self,
        attempt: _Attempt,
        step: Callable[[_Route], _Answer],
        *,
        writes: bool = False,
        binds: bool = True,
        resume: _Route | None = None,
    ) -> _Answer:
        """Connects, binds the token and takes the step, until that succeeds or the call must end. Every request goes
        through here. `resume` is the route of the first attempt; each later one has a new `_Route`."""
        route = resume
        while True:
            self._cluster.replace_outdated(attempt)
            connection = None
            try:
                connection = route.connection if route else self._cluster.connection(attempt.until)
                if route is None:
                    bound = connection.bind(self._token, self._digest, attempt.until) if binds else (b"", "")
                    route = _Route(connection, *bound)
                return step(route)
            except _Violation as error:
                attempt.uncertain |= writes and route is not None
                attempt.fail(KhoError(str(error), error.number))
            except (_Lost, _TimedOut) as error:
                attempt.uncertain |= writes and route is not None and error.sent
                if isinstance(error, _TimedOut) or connection is None:
                    lookups = [] if connection else self._cluster.lookup_faults()
                    attempt.fail(Unavailable("; ".join(["no answer before the deadline", *lookups, *attempt.earlier])))
                self._cluster.leave(connection, str(error))
                attempt.wait(Unavailable(f"{connection.address}: {error}"))
            except KhoError as error:
                if writes and route is not None:
                    is_open = attempt.uncertain and error.number not in _FINAL
                    attempt.uncertain = is_open or error._retry == _SAME_SEQUENCE
                if not (self._recover(error, connection, route) if connection else error._retry != _NEVER):
                    attempt.fail(error)
                attempt.wait(error, error._retry_after)
            route = None

    def _recover(self, error: KhoError, connection: _Connection, route: _Route | None) -> bool:
        """Drops the handle or the connection that an ERROR is about. Whether another attempt may succeed."""
        cluster = self._cluster
        if error.number in (_UNKNOWN_HANDLE, _UNAUTHENTICATED):
            # Another thread may have bound the token again.
            if route is not None and connection.bound.get(self._digest) == (route.handle, route.principal):
                connection.bound.pop(self._digest, None)
            if error.number == _UNKNOWN_HANDLE:
                # The handle has ended, with its token or before. BIND tells which.
                return True
            if " was revoked" in error.args[0]:
                # Its successor may be on the disk. A refused token is no reason to leave the connection.
                if cluster.reload() is not connection.identity:
                    cluster.leave(connection, "the client's certificate was revoked")
                    return True
                error.args = (error.args[0] + cluster.fault,)
        is_of_node = error._retry == _LATER and error.number not in (_THROTTLED, _LOADING, _LOW_SPACE)
        if error._retry == _ELSEWHERE or is_of_node and cluster.choice.may_leave(connection.address, connection.opened):
            cluster.leave(connection, f"the node answered KHO-{error.number}")
        return error._retry != _NEVER

    # Datasets

    def _describe(
        self, code: str, max_age: float | None, attempt: _Attempt, refusal: KhoError | None = None
    ) -> _Known | str:
        """The dataset as the caller sees it, or why it sees none. The node logs a refusal for an unknown field."""
        name = _utf8(code, 200, "a dataset's code")
        if not name:
            raise Invalid("a dataset's code has at least one byte")
        body = _preamble(0, max_age, None, self._context) + _bytes16(name) + bytes(4)
        if refusal is not None and refusal._missing[0] == code:
            body += bytes(2) + _bytes16(refusal._missing[1].encode(errors="replace")[:200])
        answer = self._ask(_DESCRIBE, body, _DESCRIPTION, attempt)
        info, datasets, _ = _decoded(_description, answer)
        principal = self._bound(attempt).principal
        if not datasets:
            self._cluster.datasets.pop((principal, code), None)
            if lapse := _lapse(answer):
                return f"the caller's agreement for dataset {code!r} {_LAPSES[lapse]}"
            return (
                f"there is no dataset {code!r}, or the caller sees nothing of it; "
                "describe() lists the datasets that it sees"
            )
        known = _Known(datasets[0], info.policy)
        self._cluster.remember(principal, code, known)
        return known

    def _known(self, code: str, max_age: float | None, attempt: _Attempt) -> _Known:
        """The dataset as it was described last."""
        return self._cluster.datasets.get((self._bound(attempt).principal, code)) or self._newest(
            code, max_age, attempt
        )

    def _newest(self, code: str, max_age: float | None, attempt: _Attempt, refusal: KhoError | None = None) -> _Known:
        known = self._describe(code, max_age, attempt, refusal)
        if isinstance(known, str):
            raise Denied(f"the caller has no right to do this: {known}")
        return known


class DatasetCalls:
    """The calls of a `Caller` without their first argument: `client.dataset("xa").get("07600")`."""

    def __init__(self, caller: Caller, code: str) -> None:
        self.code = code
        self.get = functools.partial(caller.get, code)
        self.get_many = functools.partial(caller.get_many, code)
        self.count = functools.partial(caller.count, code)
        self.count_by = functools.partial(caller.count_by, code)
        self.scan = functools.partial(caller.scan, code)
        self.dataframe = functools.partial(caller.dataframe, code)
        self.changes = functools.partial(caller.changes, code)
        self.put = functools.partial(caller.put, code)
        self.update = functools.partial(caller.update, code)
        self.delete = functools.partial(caller.delete, code)
        self.erase = functools.partial(caller.erase, code)
        self.await_archive = functools.partial(caller.await_archive, code)


_LOG: Final = logging.getLogger("kho")
_SCAN_CREDIT_FIRST: Final = 2
#: How often a client that is in use reads its certificate files.
_RELOAD_SECONDS: Final = 5


def _decoded(decode: Any, *arguments: Any) -> Any:
    """What `decode` makes of an answer. One that is malformed is the node's fault, not the caller's."""
    try:
        return decode(*arguments)
    except _Violation as error:
        raise KhoError(str(error), error.number) from None


class _NodeChoice:
    """Which node a client tries next, and how soon it leaves a silent one: "Choosing a node" in the protocol."""

    _MEMORY_SECONDS = 60
    _RETURN_SECONDS = 300
    _STAY_SECONDS = 0.5

    def __init__(self, given: list[str]) -> None:
        self._given = given
        #: Those that were given, then those that nodes have named.
        self.addresses = list(given)
        self._failed_until: dict[str, float] = {}
        self._moves, self._moves_until, self._return_at = 0, 0.0, 0.0

    def learn(self, named: Iterable[str]) -> None:
        self.addresses = self._given + [node for node in named if node not in self._given and _is_address(node)]

    def order(self) -> list[str]:
        """Those that have failed lately come last."""
        now = time.monotonic()
        return sorted(self.addresses, key=lambda address: max(now, self._failed_until.get(address, 0)))

    def failed(self, address: str) -> None:
        now = time.monotonic()
        self._failed_until[address] = now + self._MEMORY_SECONDS
        if self._return_at <= now:
            self._return_at = now + self._RETURN_SECONDS

    def has_failed(self, address: str) -> bool:
        return time.monotonic() < self._failed_until.get(address, 0)

    def may_leave(self, current: str, opened: float) -> bool:
        """Whether to leave a node that cannot answer. If all others have failed too, as without a quorum, a new
        connection is kept for a while: otherwise each waiting call would cost a handshake."""
        has_stayed = time.monotonic() - opened >= self._STAY_SECONDS
        return any(each != current and (has_stayed or not self.has_failed(each)) for each in self.addresses)

    def overdue(self) -> float:
        """The seconds after which an answer, and then a PONG, is overdue. They double with each move, since the
        client's own link may be the slow part."""
        return 0.25 * (1 << min(self._moves, 8) if time.monotonic() < self._moves_until else 1)

    def left_silent_node(self) -> None:
        now = time.monotonic()
        self._moves, self._moves_until = self._moves + 1 if now < self._moves_until else 1, now + self._MEMORY_SECONDS

    def take_preferred(self, current: str) -> list[str]:
        """The addresses that were given before this one, if it is time to try them again."""
        if time.monotonic() < self._return_at:
            return []
        self._return_at = time.monotonic() + self._RETURN_SECONDS
        return list(itertools.takewhile(lambda address: address != current, self._given))


class _Cluster:
    """The way to a cluster that all callers of a client share: one connection, kept and made anew, and the sessions of
    writes."""

    def __init__(self, nodes: list[str], identity: _Identity, settings: _Settings) -> None:
        self.settings = settings
        self._nodes = nodes
        self._identity = identity
        #: Why new certificate files are not used, as the end of a sentence; empty if there are none.
        self.fault = ""
        self._reload_at = time.monotonic() + _RELOAD_SECONDS
        self._closed = False
        self.forget()

    def forget(self) -> None:
        """Begins anew, as in a child of the process that made it."""
        self._guard = threading.Lock()
        self._dialling = _SingleFlight()
        self._reloading = threading.Lock()
        self._current: _Connection | None = None
        #: Those that were left too: a call may still wait on one.
        self._connections: weakref.WeakSet[_Connection] = weakref.WeakSet()
        self.choice = _NodeChoice(self._nodes)
        self._resolver = _Resolver()
        #: The newest connection, until its successor is dialled.
        self._last: _Connection | None = None
        #: The newest connection, until its successor is in use.
        self._newest: _Connection | None = None
        self._searching = threading.Lock()
        #: Rounds in which no node could be connected, and what the last one found.
        self._rounds = 0
        self._failure: KhoError = Unavailable("no node answers")
        self._sessions: dict[str, _Session] = {}
        #: By principal and code.
        self.datasets: dict[tuple[str, str], _Known] = {}

    def close(self) -> None:
        with self._guard:
            self._closed = True
            connections, self._current, self._last = list(self._connections), None, None
            self._newest = None
        for connection in connections:
            connection.close()

    @property
    def has_others(self) -> bool:
        return len(self.choice.addresses) > 1

    def lookup_faults(self) -> list[str]:
        """A sentence for each name whose lookup has failed or is late."""
        return self._resolver.faults(self.choice.addresses)

    def connection(self, until: float) -> _Connection:
        """The connection. If there is none, one thread tries every address once, and all share its outcome."""
        rounds = self._rounds
        while True:
            connection = self._current
            if connection is not None and connection.usable:
                return connection
            if self._closed:
                raise Invalid("the client is closed")
            if self._rounds != rounds:
                raise copy.copy(self._failure)
            if time.monotonic() >= until:
                raise _TimedOut(False)
            with self._dialling.lead(until) as leads:
                if leads and self._current is connection and (dialled := self._dial(until)):
                    return dialled

    def reload(self) -> _Identity:
        """Reads the certificate files, and uses them from now on if they are new and fit. What is in use."""
        with self._reloading:
            try:
                self._identity, self.fault = self._identity.successor(), ""
            except Invalid as error:
                self.fault = f"; new certificate files are not used: {error.args[0]}"
            return self._identity

    def replace_outdated(self, attempt: _Attempt) -> None:
        """When it is time, reads the certificate files and connects again if they have changed. The old connection
        stays if that fails, since the node may not trust them yet; but not if an authority has gone, which may be the
        node's."""
        if time.monotonic() < self._reload_at:
            return
        with self._dialling.lead(0) as leads:
            if not leads:
                return
            self._reload_at = time.monotonic() + _RELOAD_SECONDS
            identity, old = self.reload(), self._current
            if old is None:
                return
            if not old.authorities <= identity.authorities():
                old.close("an authority is no longer trusted")
            elif old.identity is not identity:
                # The call keeps half of its time, and begins with the node that is known to answer.
                now = time.monotonic()
                if self._dial(now + min(self.settings.connect_timeout, (attempt.until - now) / 2), old) is not None:
                    old.leave()
                self._reload_at = time.monotonic() + _RELOAD_SECONDS
            elif preferred := self.choice.take_preferred(old.address):
                self.move(old, preferred)

    def move(self, old: _Connection, preferred: list[str] | None = None, if_silent: bool = False) -> None:
        """Tries other nodes on a thread, so that no call waits for that."""
        # A process that can start no thread stays where it is.
        with contextlib.suppress(RuntimeError):
            threading.Thread(target=self._move, args=(old, preferred, if_silent), name="kho-move", daemon=True).start()

    def _move(self, old: _Connection, preferred: list[str] | None, if_silent: bool) -> None:
        """Goes to the first node that is of the same cluster and well: an old site may not be fenced yet."""
        if if_silent and not self._searching.acquire(blocking=False):
            return
        why = "a preferred node answers again" if preferred else f"the node is {'silent' if if_silent else 'impaired'}"
        try:
            race = self._race([node for node in preferred or self.choice.order() if node != old.address])
            while self._current is old and (old.is_silent or not if_silent):
                new = self._greet_next(race, self._identity, math.inf)
                if new is None:
                    return
                is_fit = new.welcome.cluster_id == old.welcome.cluster_id and not new.welcome.impaired
                if not is_fit or if_silent and not old.is_silent or not self._use(new, why, instead_of=old):
                    new.close()
                    continue
                if preferred is None:
                    self.choice.failed(old.address)
                if not if_silent:
                    return old.leave()
                self.choice.left_silent_node()
                return old.close("the node stopped answering")
        finally:
            if if_silent:
                self._searching.release()

    def _race(self, nodes: list[str]) -> _Race:
        return _Race(nodes, self._resolver, self.settings.connect_timeout)

    def _greet_next(self, race: _Race, identity: _Identity, until: float) -> _Connection | None:
        """The next winner of the race that answers HELLO. Nodes that fail, or that it overtakes, then come last."""
        known, connection, newest = len(race.failures), None, self._newest
        while connection is None and (winner := race.winner(identity.context, until)):
            target = winner.target
            now = time.monotonic()
            # Untried targets keep half of the time.
            share = now + max(1, (until - now) / 2) if any(map(race.is_untried, race.nodes)) else until
            try:
                connection = _Connection(winner, identity, self.settings, min(winner.deadline, share, until))
                if target.is_remembered and newest and connection.welcome.cluster_id != newest.welcome.cluster_id:
                    connection.close()
                    raise _Lost("its last known address belongs to another cluster", False)
            except (_Lost, _TimedOut, _Violation, OSError) as error:
                race.fail(target, error)
                connection = None
        failed = [node for node, _ in race.failures[known:]]
        if connection is not None:
            overtaken = [node for node in race.nodes[: race.nodes.index(connection.address)] if race.is_untried(node)]
            failed = [node for node in failed + overtaken if node != connection.address]
        for node in failed:
            self.choice.failed(node)
        return connection

    def _use(self, connection: _Connection, why: str, instead_of: _Connection | None = None) -> bool:
        """Makes it the current connection. `why` is logged if it replaces one to another node that still works."""
        with self._guard:
            if self._closed or instead_of is not None and self._current is not instead_of:
                return False
            self.choice.learn(connection.welcome.query_nodes)
            if self.has_others:
                connection.cluster = weakref.ref(self)
            old = self._newest
            self._current = self._last = self._newest = connection
            self._connections.add(connection)
        if old is not None and old.address != connection.address:
            _LOG.info("changed from node %s to %s: %s", old.address, connection.address, old.why_left or why)
        return True

    def _dial(self, until: float, working: _Connection | None = None) -> _Connection | None:
        """One round over all nodes. With `working`, its node comes first, and only its cluster is accepted."""
        identity, last = self.reload(), working or self._last
        if working is None and last is not None:
            self._last = None
            self.choice.failed(last.address)
        race = self._race(sorted(self.choice.order(), key=lambda node: working is None or node != working.address))
        # These nodes are tried before another cluster is accepted. One that sent the client away still works.
        first = [node for node in race.nodes if last and (last.was_sent_away or not self.choice.has_failed(node))]
        foreign = None
        while connection := self._greet_next(race, identity, until):
            if last is None or connection.welcome.cluster_id == last.welcome.cluster_id:
                break
            if working is None and foreign is None:
                foreign, race.nodes = connection, first
                until = (time.monotonic() + until) / 2
            else:
                connection.close()
        if connection and foreign:
            foreign.close()
        connection = connection or foreign
        if connection is None:
            self._failure = self._round_failure(race, identity)
            self._rounds += 1
        elif not self._use(connection, "the certificate files have changed"):
            connection.close()
            return None
        elif connection.welcome.impaired and self.has_others:
            self.move(connection)
        return connection

    def _round_failure(self, race: _Race, identity: _Identity) -> KhoError:
        """The error of a round without a connection. If all nodes refuse `identity`, the files are read again."""
        for _, error in reversed(race.failures):
            if isinstance(error, _Lost) and error.error is not None and error.error._retry == _NEVER:
                return error.error
        reasons = dict.fromkeys(f"{node}: {_reason(error)}" for node, error in race.failures)
        text = "; ".join([*reasons, *self.lookup_faults()])
        refusals = sum(_certificate_refusal(error) is not None for _, error in race.failures)
        if 0 < refusals == race.reached and not race.is_cut_short and self.reload() is identity:
            return Unauthenticated(f"no node accepts the client's certificate: {text}{self.fault}")
        failure = Unavailable(f"no node answers: {text or 'timed out'}{self.fault}")
        failure._retry = _LATER
        return failure

    def leave(self, connection: _Connection, why: str = "the connection was left") -> None:
        """The next request goes to another connection; what is under way on this one is still answered."""
        connection.leave(why)
        with self._guard:
            if self._current is connection:
                self._current = None

    def session(self, principal: str) -> _Session:
        with self._guard:
            return self._sessions.setdefault(principal, _Session())

    def remember(self, principal: str, code: str, known: _Known) -> None:
        with self._guard:
            if len(self.datasets) >= 4096:
                self.datasets = dict(itertools.islice(self.datasets.items(), 2048, None))
            self.datasets[principal, code] = known


_clusters: weakref.WeakSet[_Cluster] = weakref.WeakSet()


class Client(Caller):
    """A client of a cluster, which speaks for the system that its certificate names.

    `nodes` are addresses of query nodes, `host:port`; one is enough, since it names the others. `certificate`, `key`
    and `authority` are paths of PEM files. Connects with the first call. Made once and shared by all threads; after a
    fork the child has connections and sessions of its own. The files are read again before each connection, and every
    5 s while calls are made, so renewed ones need no restart. Files that do not fit together are not used.

    `deadline`: seconds that a call may last, retries included. `connect_timeout`: seconds for connecting to one node,
    after the lookup of its name. `silence`: a node that owes an answer and says nothing for so many seconds is asked
    for a sign of life, and left after as many more; sooner if another node answers. `spread`: prefer the nodes in a
    random order, so that many clients share them. Leave it off if they include another site.
    """

    def __init__(
        self,
        nodes: Iterable[str],
        *,
        certificate: str | os.PathLike[str],
        key: str | os.PathLike[str],
        authority: str | os.PathLike[str],
        deadline: float = 10,
        connect_timeout: float = 3,
        silence: float = 2,
        program: str = "kho.py",
        program_version: str = "1",
        spread: bool = False,
    ) -> None:
        addresses = [nodes] if isinstance(nodes, str) else list(nodes)
        if spread:
            random.SystemRandom().shuffle(addresses)
        if not addresses:
            raise Invalid("there must be the address of a node")
        for node in addresses:
            _address(node)
        _hello(program, program_version)
        settings = _Settings(deadline, connect_timeout, silence, program, program_version)
        cluster = _Cluster(addresses, _Identity(certificate, key, authority), settings)
        _clusters.add(cluster)
        super().__init__(cluster, b"")

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends the connection, and with it calls that are under way."""
        self._cluster.close()

    def as_(self, token: str | bytes) -> Caller:
        """Reads and writes for the system that a signed token names. For certificates of gateways, as that of LGSP."""
        data = token.encode("ascii", "replace") if isinstance(token, str) else bytes(token)
        # Without one the gateway would ask for itself.
        if not data or len(data) > 65535:
            raise Invalid("a token has at least one byte, and 65535 at most")
        return Caller(self._cluster, data)

    def anonymous(self) -> Caller:
        """Reads what is open to everybody. For certificates of gateways."""
        return Caller(self._cluster, b"anonymous")


def _is_address(text: str) -> bool:
    try:
        _address(text)
    except Invalid:
        return False
    return True


class _Identity:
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

    def successor(self) -> _Identity:
        """What the files hold now: this, if they have not changed. Raises `Invalid` if they must not replace it."""
        if self._read() == self._content:
            return self
        new = _Identity(*self._paths)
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
                return 0, _reason(error)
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


def _after_fork() -> None:
    # Sessions above all: two processes that number writes of one session would get each other's answers, and write
    # nothing.
    for cluster in list(_clusters):
        cluster.forget()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)


# --- Contexts ---------------------------------------------------------------------------------------------------------

_SYSTEM_FILE: Final = "/etc/kho/kho.toml"
_CLIENT_PORT: Final = 7400
_VARIABLES: Final = {"endpoints": "KHO_ENDPOINTS", "certificate": "KHO_CERT", "key": "KHO_KEY", "ca": "KHO_CA"}


def context(name: str | None = None) -> dict[str, Any]:
    """The addresses and certificates of a context of `kho`, as arguments: `kho.Client(**kho.context("owner"))`.

    Without a name, the context is that of KHO_CONTEXT or the current one. Each setting comes from the first of these
    that has it: KHO_ENDPOINTS, KHO_CERT, KHO_KEY and KHO_CA; the context; the top of its file; /etc/kho/kho.toml.
    Raises `Invalid` for an unknown context, a wrong file or a missing setting.
    """
    found: dict[str, Any] = {}
    for source, layer in _layers(name):
        if "key" not in found and ("key" in layer) != ("certificate" in layer):
            raise _misconfigured(
                f"{source}: a certificate and its key belong together; give both",
                f"{source}: chứng thư và khóa của nó phải đi cùng nhau; hãy nêu cả hai",
            )
        found = layer | found
    for setting, variable in _VARIABLES.items():
        if setting not in found:
            raise _misconfigured(
                f"no {setting} configured; set {variable}, or run kho context add",
                f"chưa cấu hình {setting}; hãy đặt {variable} hoặc chạy kho context add",
            )
    nodes = [each if ":" in each.rpartition("]")[2] else f"{each}:{_CLIENT_PORT}" for each in found["endpoints"]]
    return {"nodes": nodes, "certificate": found["certificate"], "key": found["key"], "authority": found["ca"]}


def _chosen_context(name: str | None) -> tuple[str | None, str, dict[str, Any]]:
    """The name of the context that applies, if any, and the path and settings of the file of contexts."""
    folder = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    path = os.environ.get("KHO_CONTEXT_FILE") or f"{folder}/kho/contexts.toml"
    file = _read_settings(path)
    if name is None:
        name = os.environ.get("KHO_CONTEXT") or file.get("current")
    return name, path, file


def _layers(name: str | None) -> list[tuple[str, dict[str, Any]]]:
    """Sources and their settings, the strongest first."""
    variables: dict[str, Any] = {key: os.environ[each] for key, each in _VARIABLES.items() if os.environ.get(each)}
    if "endpoints" in variables:
        variables["endpoints"] = variables["endpoints"].replace(",", " ").split()
    layers = [("KHO_CERT, KHO_KEY", variables)]
    name, path, file = _chosen_context(name)
    if name is not None:
        chosen = file.get("contexts", {}).get(name)
        if not isinstance(chosen, dict):
            raise _misconfigured(
                f'there is no context "{name}" in {path}; see kho context list',
                f'không có ngữ cảnh "{name}" trong {path}; xem kho context list',
            )
        layers.append(_layer(chosen, path))
    return [*layers, _layer(file, path), _layer(_read_settings(_SYSTEM_FILE), _SYSTEM_FILE)]


def _read_settings(path: str) -> dict[str, Any]:
    if not os.path.exists(path):
        return {}
    try:
        with open(path, encoding="utf-8-sig") as file:
            table = tomllib.loads(file.read())
    except (OSError, ValueError) as error:
        raise _misconfigured(f"cannot read {path}: {error}", f"không đọc được {path}: {error}") from None
    _check_settings(table, path)
    return table


def _check_settings(table: dict[str, Any], path: str) -> None:
    """Refuses unknown settings: after a misspelt one, a weaker layer would choose the cluster or the caller."""
    types: dict[str, type] = {"endpoints": list, "admin_endpoints": list, "contexts": dict}
    types |= dict.fromkeys(("current", "certificate", "key", "ca"), str)
    for name, value in table.items():
        is_mixed = isinstance(value, list) and not all(isinstance(each, str) for each in value)
        if type(value) is not types.get(name) or is_mixed:
            raise _misconfigured(
                f"{path}: {name} is unknown, or has a value of the wrong type",
                f"{path}: không có thiết lập {name}, hoặc giá trị của nó sai kiểu",
            )


def _layer(table: dict[str, Any], path: str) -> tuple[str, dict[str, Any]]:
    """Relative paths begin at the file's folder, unless they exist only in the working directory."""
    _check_settings(table, path)
    layer = {name: table[name] for name in _VARIABLES if name in table}
    for name in layer.keys() - {"endpoints"}:
        beside = os.path.join(os.path.dirname(path), layer[name])
        if os.path.exists(beside) or not os.path.exists(layer[name]):
            layer[name] = beside
    return path, layer


def _misconfigured(english: str, vietnamese: str) -> Invalid:
    error = Invalid(english)
    error.vietnamese = vietnamese
    return error
