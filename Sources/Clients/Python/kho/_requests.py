"""The bodies of requests, without the handle, which belongs to a connection."""

from __future__ import annotations

import struct
from collections.abc import Iterable, Sequence

from ._errors import Invalid, utf8
from ._frames import FRAME_BYTES
from ._values import Condition


def checked_texts(texts: Iterable[str], what: str) -> list[str]:
    """Refuses a single text, which Python would take for a list of its characters."""
    if isinstance(texts, str) and texts:
        raise Invalid(f"{what} must be a list of texts, not one text: write {what}=[…]")
    return list(texts)


def bytes16(data: bytes) -> bytes:
    return len(data).to_bytes(2, "big") + data


def encode_key(key: str) -> bytes:
    data = utf8(key, 507, "a key")
    if not data:
        raise Invalid("a key has at least one byte")
    return bytes16(data)


def encode_hello(
    client: str, version: str, versions: Sequence[int] = (1,), features: int = 0, frame_bytes: int = FRAME_BYTES
) -> bytes:
    return (
        b"KHO/"
        + bytes((len(versions), *versions))
        + struct.pack(">QI", features, frame_bytes)
        + bytes16(utf8(client, 200, "the program's name"))
        + bytes16(utf8(version, 200, "the program's version"))
    )


def encode_preamble(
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
            rest += bytes16(text)
    return struct.pack(">IB", dataset, parts) + rest


def encode_selection(
    prefix: str = "", start: str = "", stop: str | None = None, where: str = "", at: bytes | None = None
) -> bytes:
    """`at`: begins at this key instead of at `start`."""
    condition = bytes16(utf8(where, 8192, "a condition"))
    if prefix == start == "" and stop is None and at is None:
        return bytes(5) + condition
    first = utf8(start, 507, "start") if at is None else at
    end = b"\0" if stop is None else b"\1" + bytes16(utf8(stop, 507, "stop"))
    return bytes16(utf8(prefix, 507, "a prefix")) + bytes16(first) + end + condition


def encode_column(text: str) -> bytes:
    """The order that ends a SCAN, or the group that ends a COUNT; nothing for none."""
    return b"" if text == "" else bytes16(utf8(text, 200, "an order or a group"))


def encode_match(key: str, texts: Sequence[tuple[str, str]]) -> bytes:
    """What follows the preamble of MATCH. `texts`: names of fields, each with a value as text."""
    if not 0 < len(texts) <= 255:
        raise Invalid("a question has 1 to 255 values")
    pairs = [bytes16(utf8(name, 200, "a field's name")) + bytes16(utf8(text, 1000, name)) for name, text in texts]
    return encode_key(key) + len(pairs).to_bytes(2, "big") + b"".join(pairs)


def encode_watch(prefix: str, from_now: bool, milliseconds: int, rows: int, position: bytes) -> bytes:
    """What follows the preamble of WATCH."""
    head = bytes16(utf8(prefix, 507, "a prefix"))
    return head + struct.pack(">?HH", from_now, milliseconds, rows) + bytes16(position)


def encode_operation(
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
        raise Invalid(f"a condition is 'absent', 'present' or the version of a record, not {condition!r}")
    parts = [
        struct.pack(">HBi", number, kind, -1 if content is None else len(content)) + (content or b"")
        for number, kind, content in fields
    ]
    return struct.pack(">BI", kind, dataset) + encode_key(key) + when + len(parts).to_bytes(2, "big") + b"".join(parts)
