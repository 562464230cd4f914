"""The values, records, descriptions and operations that programs see."""

from __future__ import annotations

import copy
import datetime
import decimal
import enum
import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, Literal, NoReturn

from ._errors import Invalid
from ._scalars import milliseconds_of, moment_of, plain_value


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
#: What must hold of a record before it is written: there is none, there is one, or it has this `Record.version`.
Condition = None | Literal["absent", "present"] | int


class Record(dict[str, Value]):
    """A record: its fields by their names, those without a value too."""

    __slots__ = ("key", "index", "version", "disclosure", "_time")

    #: The record's key.
    key: str
    #: The place of its last change in the cluster's log, for `condition`; 0 if the caller is not shown every field.
    index: int
    #: For `condition`: `index`, or else an opaque number if the caller has read the record by its key, and may read and
    #: write all of its fields. Otherwise 0, which a write refuses: None would mean no condition.
    version: int
    #: The id under which the disclosure log has the answer that brought it; 0 if that needed no line.
    disclosure: int
    _time: int

    @property
    def changed(self) -> datetime.datetime | None:
        """When it was last changed; None if the caller is not shown every field."""
        return moment_of(self._time) if self.index else None

    def copy(self) -> Record:
        """A shallow copy, with the same `key`, `index`, `version`, `disclosure` and `changed`."""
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
    #: To ask whether a record has given values. The owner may ask without it.
    MATCH = 128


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
class MatchAnswer:
    """The answer of `match_answer`. It is true if `is_yes` is."""

    is_yes: bool
    #: The id under which the disclosure log has the question.
    disclosure: int

    def __bool__(self) -> bool:
        return self.is_yes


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
    value = plain_value(value)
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
        return f"'{moment_of(milliseconds_of(value)).replace(tzinfo=None).isoformat(timespec='milliseconds')}Z'"
    if isinstance(value, datetime.date):
        return f"'{value.isoformat()}'"
    if isinstance(value, bytes | bytearray | memoryview):
        return f"'{value.hex()}'"
    if value is None:
        raise Invalid("nothing is equal to None in a filter: write IS NULL")
    if isinstance(value, Hidden):
        raise Invalid("a withheld or masked value cannot be compared: test for kho.WITHHELD first")
    raise Invalid(f"a value cannot be of the type {type(value).__name__}")
