"""The columns of a copy, and their names."""

from dataclasses import dataclass

import kho

#: The last two columns of a copy. They list the columns that are NULL in a row without being null in the record.
WITHHELD, UNSTORED = "_withheld", "_unstored"
#: PostgreSQL cuts longer names, and has these system columns. SQLite gets the same names, so that queries fit both.
NAME_BYTES_MAX = 63
RESERVED = frozenset((WITHHELD, UNSTORED, "tableoid", "xmin", "xmax", "cmin", "cmax", "ctid"))


@dataclass(frozen=True)
class Column:
    """The key or a field."""

    #: The field's number, which a rename keeps; 0 for the key. Negated once it may mean another field.
    number: int
    #: The name in Kho.
    field: str
    kind: str
    scale: int = 0
    #: False once the field is deleted or hidden, while its emptied column cannot be dropped yet.
    is_shown: bool = True


def described(dataset: kho.Dataset) -> list[Column]:
    """The key, and the fields that the caller may read."""
    fields = [Column(each.number, each.name, each.kind, each.scale) for each in dataset.fields if not each.write_only]
    return [Column(0, dataset.key_name, "string"), *fields]


def named(columns: list[Column]) -> dict[str, Column]:
    """The columns by their names in SQL, in the same order. A name that is too long or taken gets a number."""
    names: dict[int, str] = {}
    taken = set(RESERVED)
    for index, column in enumerate(columns):
        if is_name(column.field) and column.field.lower() not in taken:
            names[index] = column.field
            taken.add(column.field.lower())
    for index, column in enumerate(columns):
        stem = "".join(filter(str.isprintable, column.field)).encode()[: NAME_BYTES_MAX - 6].decode(errors="ignore")
        number = abs(column.number)
        while index not in names:
            name = f"{stem}_{number}"
            if name.lower() not in taken:
                names[index] = name
                taken.add(name.lower())
            number += 1
    return {names[index]: column for index, column in enumerate(columns)}


def is_name(text: str) -> bool:
    """Whether both databases take the text as a quoted name."""
    return text.isprintable() and 0 < len(text.encode()) <= NAME_BYTES_MAX


def successors(old: dict[str, Column], new: list[Column], same_numbers: bool) -> dict[str, Column]:
    """What each old column holds from now on. One without a successor is left out.

    Columns of equal type match by number, and then by name. `same_numbers` is false after a dataset was created again
    or restored, when a number may mean another field.
    """
    found = {next(iter(old)): new[0]}
    for by_number in (True, False) if same_numbers else (False,):
        free = {each.number if by_number else each.field: each for each in new if each not in found.values()}
        for name, column in old.items():
            mark = column.number if by_number else column.field
            if (
                name not in found
                and mark in free
                and (free[mark].kind, free[mark].scale) == (column.kind, column.scale)
            ):
                found[name] = free.pop(mark)
    return found
