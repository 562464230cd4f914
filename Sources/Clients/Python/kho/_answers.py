"""The bodies of answers."""

from __future__ import annotations

import contextlib
import datetime
import enum
import struct
from dataclasses import dataclass
from typing import Any, Final

from ._errors import BAD_BODY, CLASSES, NEVER, SAME_SEQUENCE, KhoError, OutcomeUnknown, Violation
from ._scalars import read_date
from ._values import Action, Dataset, Field, MatchAnswer, Sensitivity, Sharing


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


def is_archived(index: int, answer: bytes) -> bool | None:
    """Reads the answer of the steward method `erasure`. None while an archive may lack the entry; false without one."""
    try:
        terms = _document(answer)[0]
        archiving = [member for member in terms["members"] if "archiveDays" in member]
        # A silent member may have an archive. With the alarm, the stored index may be of another history.
        is_behind = any(member.get("cannotArchive") or member.get("archivedIndex", 0) < index for member in archiving)
        return None if terms["silent"] or is_behind else bool(archiving)
    except (LookupError, ValueError, TypeError, AttributeError, struct.error):
        raise KhoError("a node answered with a malformed document", BAD_BODY) from None


class Body:
    """Reads a body from its beginning. What it does not read is of a newer version, and ignored."""

    def __init__(self, data: bytes) -> None:
        self.data = data
        self.place = 0

    def take(self, count: int) -> bytes:
        start, self.place = self.place, self.place + count
        if self.place > len(self.data):
            raise Violation(BAD_BODY)
        return self.data[start : self.place]

    def number(self, count: int) -> int:
        return int.from_bytes(self.take(count), "big")

    def signed(self, count: int) -> int:
        return int.from_bytes(self.take(count), "big", signed=True)

    def truth(self) -> bool:
        value = self.number(1)
        if value > 1:
            raise Violation(BAD_BODY)
        return value == 1

    def bytes16(self) -> bytes:
        return self.take(self.number(2))

    def text(self) -> str:
        try:
            return self.bytes16().decode()
        except UnicodeDecodeError:
            raise Violation(BAD_BODY) from None

    @property
    def rest(self) -> int:
        return len(self.data) - self.place


@dataclass(frozen=True, slots=True)
class Welcome:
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
    def decoded(cls, data: bytes) -> Welcome:
        body = Body(data)
        head = body.number(1), body.number(8), body.number(4), body.number(4), body.number(4)
        names = body.text(), body.text(), body.text()
        cluster_id, now = body.take(16), body.signed(8)
        nodes = tuple(body.text() for _ in range(body.number(2))) if body.rest >= 2 else ()
        return cls(*head, *names, cluster_id, now, nodes, body.rest >= 1 and body.number(1) == 1)


class Info(tuple[int, int, int, int, int]):
    """Applied index, policy index, staleness in ms, schema version, disclosure."""

    SIZE = 32
    _layout = struct.Struct(">QQIIQ")

    @classmethod
    def decoded(cls, data: bytes) -> Info:
        if len(data) < cls.SIZE:
            raise Violation(BAD_BODY)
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


def decode_description(data: bytes) -> tuple[Info, list[Dataset], bool]:
    """DESCRIPTION: info, datasets, and whether the list goes on."""
    info = Info.decoded(data)
    body = Body(data)
    body.take(Info.SIZE)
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
    with contextlib.suppress(Violation):
        for _ in range(body.number(2)):
            number = body.number(4)
            summaries[number] = _summary(Body(body.take(body.number(4))))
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


LAPSES: Final = {"expired": "has expired", "suspended": "is suspended", "revoked": "was revoked", "ended": "has ended"}


def decode_lapse(data: bytes) -> str | None:
    """What became of the caller's agreement, by a DESCRIPTION without a dataset; None if the node does not say."""
    # After the info, the count, `more` and six empty lists.
    state = data[Info.SIZE + 15 :][:1]
    return {b"\1": "expired", b"\2": "suspended", b"\3": "revoked", b"\4": "ended"}.get(bytes(state))


def _described_fields(body: Body) -> list[Field]:
    fields = []
    for _ in range(body.number(2)):
        number, name, title, kind, scale = body.number(2), body.text(), body.text(), body.number(1), body.number(1)
        kind_name = _KINDS[kind] if 0 < kind < len(_KINDS) else f"kind {kind}"
        required, sensitivity = body.truth(), _member(Sensitivity, body.number(1))
        code_list, most = body.number(4), body.number(4) or 4096
        fields.append(Field(number, name, title, kind_name, scale, required, sensitivity, code_list, most, False))
    return fields


def _summary(summary: Body) -> tuple[bool, tuple[str, ...], bool]:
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


def decode_found(data: bytes, place: int) -> tuple[tuple[int, int] | None, int]:
    """`found` at this place: where its record begins and ends, or None; and the place behind it."""
    if place >= len(data) or data[place] > 1:
        raise Violation(BAD_BODY)
    if data[place] == 0:
        return None, place + 1
    start = place + 5
    end = start + int.from_bytes(data[place + 1 : start], "big")
    if end > len(data):
        raise Violation(BAD_BODY)
    return (start, end), end


def decode_changes(data: bytes) -> tuple[Info, bool, list[tuple[str, tuple[int, int] | None]], bool, bytes]:
    """CHANGES: info, begins, rows, whole and position. A row is a key and what `_found` gives."""
    body = Body(data)
    info, begins, rows = Info.decoded(body.take(Info.SIZE)), body.truth(), []
    for _ in range(body.number(4)):
        key = body.text()
        found, body.place = decode_found(data, body.place)
        rows.append((key, found))
    return info, begins, rows, body.truth(), body.bytes16()


@dataclass(slots=True)
class Batch:
    """SCAN_BATCH. `rows`: keys, and where their records begin and end in `data`."""

    data: bytes
    info: Info
    rows: list[tuple[bytes, int, int]]
    #: 0 more batches follow, 1 complete, 2 paused.
    progress: int
    token: bytes

    @classmethod
    def decoded(cls, data: bytes) -> Batch:
        info, rows, size = Info.decoded(data), [], len(data)
        try:
            (count,) = _U32.unpack_from(data, 32)
            place = 36
            if count * 6 > size - place:
                raise Violation(BAD_BODY)
            for _ in range(count):
                (length,) = _U16.unpack_from(data, place)
                place += 2 + length
                (record,) = _U32.unpack_from(data, place)
                rows.append((data[place - length : place], place + 4, place + 4 + record))
                place += 4 + record
            progress, length = _U8_U16.unpack_from(data, place)
        except struct.error:
            raise Violation(BAD_BODY) from None
        if progress > 2 or place + 3 + length > size:
            raise Violation(BAD_BODY)
        return cls(data, info, rows, progress, data[place + 3 : place + 3 + length])


_U16, _U32, _U8_U16 = struct.Struct(">H"), struct.Struct(">I"), struct.Struct(">BH")


def decode_matched(data: bytes) -> MatchAnswer:
    body = Body(data)
    info = Info.decoded(body.take(Info.SIZE))
    return MatchAnswer(body.truth(), info.disclosure)


def decode_counted(data: bytes, grouped: bool) -> tuple[Info, int, bytes, list[tuple[Any, int]]]:
    """COUNTED: info, records, token, and the groups if they were asked for and the step has found any."""
    body = Body(data)
    info, records, token = Info.decoded(body.take(Info.SIZE)), body.number(8), body.bytes16()
    count = body.number(4) if grouped and body.rest else 0
    return info, records, token, [(_group_value(body), body.number(8)) for _ in range(count)]


def _group_value(body: Body) -> str | int | datetime.date | None:
    kind, length = body.number(1), body.signed(4)
    if length == -1:
        return None
    if kind == _KINDS.index("bool") and length == 1:
        return body.truth()
    if kind == _KINDS.index("int64") and length == 8:
        return body.signed(8)
    if kind == _KINDS.index("date") and length == 4:
        with contextlib.suppress(ValueError, OverflowError):
            return read_date(body.take(4))
    if kind == _KINDS.index("string") and length >= 0:
        with contextlib.suppress(UnicodeDecodeError):
            return body.take(length).decode()
    raise Violation(BAD_BODY)


def decode_error(data: bytes) -> KhoError:
    """ERROR as an exception."""
    body = Body(data)
    number, kind, retry, retry_after = body.number(2), body.number(1), body.number(1), body.number(4)
    operation, place, rule, position = body.number(2), body.number(2), body.number(1), body.number(4)
    english, vietnamese, path, detail = body.text(), body.text(), body.text(), body.text()
    error = (OutcomeUnknown if number == OutcomeUnknown._number else CLASSES.get(kind, KhoError))(english, number)
    error.vietnamese = vietnamese
    error._retry = retry if retry <= SAME_SEQUENCE else NEVER
    error._retry_after = retry_after / 1000
    error.operation = operation if operation != 0xFFFF else None
    error.field = place or None
    error.rule = rule or None
    error.position = position if position != 0xFFFFFFFF else None
    if path or detail:
        error.args = (": ".join(filter(None, (english, path, detail))),)
    return error


def decoded(decode: Any, *arguments: Any) -> Any:
    """What `decode` makes of an answer. One that is malformed is the node's fault, not the caller's."""
    try:
        return decode(*arguments)
    except Violation as error:
        raise KhoError(str(error), error.number) from None
