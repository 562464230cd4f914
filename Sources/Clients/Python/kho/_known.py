"""A dataset as it was described last."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TypeVar

from ._errors import Denied, Invalid
from ._records import encode_value
from ._requests import encode_operation
from ._values import Dataset, Delete, Erase, Field, Put, Update


@dataclass(slots=True)
class Known:
    """A dataset as it was described, and the policy under which."""

    dataset: Dataset
    policy: int
    names: dict[int, str] = field(init=False)
    fields: dict[str, Field] = field(init=False)

    def __post_init__(self) -> None:
        self.names = {each.number: each.name for each in self.dataset.fields}
        self.fields = {each.name: each for each in self.dataset.fields}

    def is_like(self, other: Known) -> bool:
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
                    fields.append((seen.number, *encode_value(value, seen.kind, seen.scale)))
                except Invalid as error:
                    raise Invalid(f"{name}: {error.args[0]}", error.number) from None
        return encode_operation(kind, self.dataset.number, operation.key, operation.condition, fields)


Answer = TypeVar("Answer")
