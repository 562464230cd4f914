"""The table kho_copies, which has a row for each copy of a database."""

import dataclasses
import json
from dataclasses import dataclass, field
from typing import Literal, Self

from .columns import Column
from .database import Database
from .messages import Exit, Failure

TABLE = "kho_copies"
#: The columns and their kinds. `details` is JSON, and the only one that is not meant for readers.
COLUMNS = {
    "name": "string",
    "dataset": "string",
    "principal": "string",
    "state": "string",
    "records": "int64",
    "whole_at": "timestamp",
    "details": "string",
}

State = Literal["whole", "copying", "paused", "stale", "revoked"]


@dataclass
class Progress:
    """The row of one copy."""

    #: The name of the copy's table.
    name: str
    dataset: str
    #: `cluster/role/agency/system`; empty until the first answer is stored.
    principal: str = ""
    state: State = "copying"
    records: int = 0
    #: When the copy was last whole, as the database stores it.
    whole_at: object = None
    #: In hexadecimal; empty if the next answer must begin a new copy.
    position: str = ""
    #: The ids of the clusters that have answered, the current one last.
    clusters: list[str] = field(default_factory=list)
    #: The cluster id and dataset number to which the numbers of `columns` belong.
    numbering: str = ""
    #: Of the table; empty while there is none.
    columns: list[Column] = field(default_factory=list)
    #: Of a new copy that is not whole yet; empty while there is none.
    incoming: list[Column] = field(default_factory=list)

    @classmethod
    def load(cls, database: Database, name: str) -> Self | None:
        """The stored row. Creates kho_copies if it is missing."""
        if not database.columns(TABLE):
            parts = ", ".join(f"{column} {database.type(kind)}" for column, kind in COLUMNS.items())
            database.create_shared(f"CREATE TABLE IF NOT EXISTS {TABLE} ({parts}, PRIMARY KEY (name))")
        rows = database.run(f"SELECT {', '.join(COLUMNS)} FROM {TABLE} WHERE name = {database.parameter}", [name])
        if not rows:
            return None
        try:
            details = json.loads(rows[0][-1])
            for member in ("columns", "incoming"):
                details[member] = [Column(**each) for each in details[member]]
            bytes.fromhex(details["position"])
            return cls(*rows[0][:-1], **details)
        except (ValueError, TypeError, KeyError):
            raise Failure(
                Exit.CONFIGURATION,
                f"the row of {name} in {TABLE} is damaged; delete it and drop {name}",
                f"dòng của {name} trong {TABLE} bị hỏng; hãy xóa dòng đó và bảng {name}",
            ) from None

    def mark_stale(self, database: Database) -> None:
        """Changes only the stored state, since after a failed transaction this object is ahead of the table."""
        condition = f"name = {database.parameter} AND state IN ('whole', 'copying')"
        database.run(f"UPDATE {TABLE} SET state = 'stale' WHERE {condition}", [self.name])

    def delete(self, database: Database) -> None:
        database.run(f"DELETE FROM {TABLE} WHERE name = {database.parameter}", [self.name])

    def save(self, database: Database) -> None:
        details = dataclasses.asdict(self)
        values = [details.pop(column) for column in COLUMNS if column != "details"]
        assignments = ", ".join(f"{column} = excluded.{column}" for column in COLUMNS)
        database.run(
            f"INSERT INTO {TABLE} ({', '.join(COLUMNS)}) VALUES ({database.parameters(len(COLUMNS))}) "
            f"ON CONFLICT (name) DO UPDATE SET {assignments}",
            [*values, json.dumps(details)],
        )
