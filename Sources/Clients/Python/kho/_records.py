"""Records and values as bytes."""

from __future__ import annotations

import datetime
import decimal
import math
import struct
import sys
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final

from ._answers import Body
from ._errors import BAD_BODY, Invalid, Violation, utf8
from ._requests import bytes16
from ._scalars import DAYS, milliseconds_of, moment_of, plain_value, read_date, read_int
from ._values import MASKED, WITHHELD, Hidden, Record, Value, quote

_EXACT: Final = decimal.Context(prec=40)


def _read_bool(data: bytes) -> bool:
    return (False, True)[data[0]]


def _read_double(data: bytes) -> float:
    value: float = struct.unpack(">d", data)[0]
    return value


def _read_decimal(data: bytes) -> decimal.Decimal:
    return decimal.Decimal(int.from_bytes(data[1:], signed=True)).scaleb(-data[0], _EXACT)


def _read_list(data: bytes) -> list[str]:
    body = Body(data)
    return [body.text() for _ in range(body.number(2))]


#: By the number of each kind but text: the bytes that a value has, None for any number, and what reads them.
_READERS: Final[dict[int, tuple[int | None, Any]]] = {
    1: (1, _read_bool),
    2: (8, read_int),
    3: (8, _read_double),
    4: (9, _read_decimal),
    5: (4, read_date),
    6: (8, lambda data: moment_of(read_int(data))),
    8: (None, bytes),
    9: (None, _read_list),
}
_RECORD_HEAD: Final = struct.Struct(">BBHIQqII")
_RECORD_FIELD: Final = struct.Struct(">HBxi")


def decode_record(
    key: bytes, data: bytes, start: int, end: int, names: Mapping[int, str], nothing: Mapping[str, None]
) -> Record:
    """The record that stands between two places. `nothing` has the wanted names, each without a value."""
    record = Record(nothing)
    try:
        record.key = key.decode()
        form, flags, count, _, record.version, record._time, _, size = _RECORD_HEAD.unpack_from(data, start)
        record.index = 0 if flags & 1 else record.version
        place = start + 32 + 8 * count
        if form != 1 or place + size > end:
            raise Violation(BAD_BODY)
        for number, kind, length in _RECORD_FIELD.iter_unpack(data[start + 32 : place]):
            name = names.get(number)
            if length >= 0:
                first = place
                place += length
                # Most values are texts.
                if kind == 7:
                    if name is not None:
                        record[name] = data[first:place].decode()
                    continue
                fixed, read = _READERS[kind]
                if fixed is not None and fixed != length:
                    raise Violation(BAD_BODY)
                if name is not None:
                    record[name] = read(data[first:place])
            elif length < -3:
                raise Violation(BAD_BODY)
            elif name is not None and length < -1:
                record[name] = WITHHELD if length == -2 else MASKED
        if place > end:
            raise Violation(BAD_BODY)
    except (struct.error, ValueError, LookupError, OverflowError):
        raise Violation(BAD_BODY) from None
    return record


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
DTYPES: Final = {
    "bool": "boolean",
    "int64": "Int64",
    "double": "Float64",
    "date": "datetime64[s]",
    "timestamp": "datetime64[ms, UTC]",
    "string": "string",
}


def pandas_series(pandas: Any, values: list[Any], dtype: object) -> Any:
    # Times go through numpy: pandas 2.0 converts them by nanoseconds, which end in the year 2262.
    array = sys.modules["numpy"].array
    if dtype == DTYPES["timestamp"]:
        naive = [each and each.replace(tzinfo=None) for each in values]
        return pandas.Series(array(naive, "datetime64[ms]")).dt.tz_localize("UTC")
    return pandas.Series(array(values, dtype) if dtype == DTYPES["date"] else values, dtype=dtype)


def encode_value(value: Value, kind: str, scale: int) -> tuple[int, bytes | None]:
    """A value for a field of this kind, as kind and content. A value of another kind goes as what it is: the node
    judges."""
    if type(value) is not str:
        value = _fitted(plain_value(value), kind)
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
        return 6, milliseconds_of(value).to_bytes(8, "big", signed=True)
    if isinstance(value, datetime.date):
        return 5, (value.toordinal() - DAYS).to_bytes(4, "big", signed=True)
    if isinstance(value, str):
        return 7, utf8(value, 1 << 20, "a value")
    if isinstance(value, (bytes, bytearray, memoryview)):
        return 8, bytes(value)
    if isinstance(value, Sequence):
        if len(value) > 4096 or not all(isinstance(each, str) for each in value):
            raise Invalid("a list has at most 4096 elements, each a text")
        parts = [bytes16(utf8(str(each), 65535, "an element of a list")) for each in value]
        return 9, len(parts).to_bytes(2, "big") + b"".join(parts)
    if isinstance(value, Hidden):
        raise Invalid("a withheld or masked value cannot be written: leave the field out of an update")
    raise Invalid(f"a value cannot be of the type {type(value).__name__}")


def question_text(value: Value) -> str:
    """A value as MATCH sends it. The field's kind is unknown, so a number has no more places than it needs, and
    midnight without a time zone is a date."""
    value = plain_value(value)
    is_naive = isinstance(value, datetime.datetime) and value.tzinfo is None
    value = _fitted(value, "date" if is_naive else "")
    if value is None or isinstance(value, str):
        return value or ""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Sequence) and not isinstance(value, bytes | bytearray | memoryview):
        if not all(isinstance(each, str) and "|" not in each for each in value):
            raise Invalid("in a question, the elements of a list are texts without |")
        return "|".join(value)
    if isinstance(value, Iterable) and not isinstance(value, Sequence):
        raise Invalid(f"a value cannot be of the type {type(value).__name__}")
    return quote(decimal.Decimal(repr(value)) if isinstance(value, float) else value).strip("'")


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
