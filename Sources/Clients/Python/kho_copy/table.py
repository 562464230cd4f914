"""The statements that change one table. The caller has begun a transaction."""

import dataclasses
import functools

import kho

from .columns import UNSTORED, WITHHELD, Column, named, successors
from .database import Database, Row

#: Replaces U+0000 in a key that the database cannot hold. No text in NFC has U+037E, so keys stay distinct.
NUL_IN_KEY = "\\0\u037e"


class Table:
    """A table with these columns, the key first, and with `_withheld` and `_unstored`. It need not exist."""

    def __init__(self, database: Database, name: str, columns: list[Column]) -> None:
        self.database = database
        self.name = name
        self.columns = named(columns)
        self._quoted = database.quoted(name)
        self._names = [database.quoted(each) for each in (*self.columns, WITHHELD, UNSTORED)]
        self._key = self._names[0]
        self._fields = list(self.columns.items())[1:]
        self._is_shown = f"NOT ({database.listed.format(WITHHELD)})"

    def exists(self) -> bool:
        return bool(self.database.columns(self.name))

    def missing_columns(self) -> list[str]:
        present = self.database.columns(self.name)
        return [name for name in (*self.columns, WITHHELD, UNSTORED) if name not in present]

    def count(self) -> int:
        return int(self.database.run(f"SELECT count(*) FROM {self._quoted}")[0][0])

    def count_unstored(self) -> int:
        """The rows that lack a value because the database cannot hold it."""
        statement = f"SELECT count(*) FROM {self._quoted} WHERE {UNSTORED} <> {self.database.parameter}"
        return int(self.database.run(statement, [self.database.stored([])])[0][0])

    def create(self) -> None:
        parts = [self._definition(*each) for each in self.columns.items()]
        parts[0] += " NOT NULL PRIMARY KEY"
        parts += [f"{name} {self.database.type('list')} NOT NULL" for name in (WITHHELD, UNSTORED)]
        self.database.run(f"CREATE TABLE {self._quoted} ({', '.join(parts)})")

    def drop(self) -> None:
        self.database.run(f"DROP TABLE IF EXISTS {self._quoted}")

    def empty(self) -> None:
        self.database.run(f"DELETE FROM {self._quoted}")

    def shows(self, name: str) -> bool:
        """Whether a row does not withhold the column."""
        return bool(self.database.run(f"SELECT 1 FROM {self._quoted} WHERE {self._is_shown} LIMIT 1", [name]))

    def withhold(self, name: str) -> None:
        """Empties a column, which needs no lock that readers wait for."""
        values = f"{self.database.quoted(name)} = NULL, {WITHHELD} = {self.database.appended.format(WITHHELD)}"
        self.database.run(f"UPDATE {self._quoted} SET {values} WHERE {self._is_shown}", [name, name])

    def count_keys(self, changes: list[kho.Change]) -> int:
        """How many of the changed keys have a row."""
        if not changes:
            return 0
        keys = [self._held(each.key) for each in changes]
        condition = f"{self._key} IN ({self.database.parameters(len(keys))})"
        return int(self.database.run(f"SELECT count(*) FROM {self._quoted} WHERE {condition}", keys)[0][0])

    def write(self, changes: list[kho.Change], spare: str = "") -> bool:
        """Applies the last change of each key. Returns whether the database holds every value.

        If the user's constraints refuse the rows one by one, they are merged from a table with the name `spare`.
        """
        database = self.database
        last = {each.key: each.record for each in changes}
        removed = [[self._held(key)] for key, record in last.items() if record is None]
        rows = [self._row(record) for record in last.values() if record is not None]
        database.run_each(f"DELETE FROM {self._quoted} WHERE {self._key} = {database.parameter}", removed)
        if not spare:
            self._put(rows)
        elif not database.attempt(lambda: self._put(rows)):
            source = Table(database, spare, list(self.columns.values()))
            source.create()
            source._put(rows)
            self._merge(source)
            source.drop()
        nothing = database.stored([])
        return all(row[-1] == nothing for row in rows)

    def altered(self, columns: list[Column], same_numbers: bool) -> "Table":
        """Drops, renames and adds columns in place, so that the user's views, indexes and grants stay.

        A column that the database refuses to drop stays, as one that is not shown.
        """
        database, alter = self.database, functools.partial(self.database.alter, self.name)
        kept = successors(self.columns, columns, same_numbers)
        for name, column in self.columns.items():
            if name not in kept and not database.drop_column(self.name, name):
                number = column.number if same_numbers else -abs(column.number)
                kept[name] = dataclasses.replace(column, number=number, is_shown=False)
        table = Table(database, self.name, columns + [each for each in kept.values() if not each.is_shown])
        names = {column: name for name, column in table.columns.items()}
        moves = [(name, names[column]) for name, column in kept.items() if name != names[column]]
        # In two steps, since fields may swap their names.
        for index, (old, _) in enumerate(moves):
            alter(f'RENAME COLUMN {database.quoted(old)} TO "kho-copy {index}"')
        for index, (_, new) in enumerate(moves):
            alter(f'RENAME COLUMN "kho-copy {index}" TO {database.quoted(new)}')
        for name, column in table.columns.items():
            if column not in kept.values():
                alter(f"ADD COLUMN {self._definition(name, column)}")
        return table

    def mirror(self, source: "Table") -> None:
        """Makes the rows equal to those of a table that has the shown columns. Equal rows are not touched."""
        match = f"SELECT 1 FROM {source._quoted} WHERE {source._quoted}.{source._key} = {self._quoted}.{self._key}"
        self.database.run(f"DELETE FROM {self._quoted} WHERE NOT EXISTS ({match})")
        self._merge(source)

    def _put(self, rows: list[Row]) -> None:
        self.database.run_each(self._upsert(f"VALUES ({self.database.parameters(len(self._names))})"), rows)

    def _merge(self, source: "Table") -> None:
        """Puts the rows of a table that has the first of these columns.

        A unique index is checked after each row, so it refuses a value that another row has yet to give up. Then the
        values that change are emptied first. If that is refused too, their rows are deleted first, provided that the
        user loses nothing by it.
        """
        database = self.database

        def empty_and_insert() -> None:
            self._empty_changed(source)
            self._insert(source)

        if database.attempt(lambda: self._insert(source)) or database.attempt(empty_and_insert):
            return
        has_own_columns = len(database.columns(self.name)) > len(self._names)
        if not has_own_columns and not database.notices_deletions(self.name):
            match = f"SELECT 1 FROM {source._quoted} AS source WHERE {self._is_changed(source)}"
            database.run(f"DELETE FROM {self._quoted} AS present WHERE EXISTS ({match})")
        self._insert(source)

    def _empty_changed(self, source: "Table") -> None:
        emptiable = {self.database.quoted(each) for each in self.database.emptiable(self.name)}
        values = ", ".join(
            f"{old} = CASE WHEN present.{old} = source.{new} THEN present.{old} END"
            for old, new in zip(self._names[1:], source._names[1:-2], strict=False)
            if old in emptiable
        )
        if values:
            rows = f"FROM {source._quoted} AS source WHERE {self._is_changed(source)}"
            self.database.run(f"UPDATE {self._quoted} AS present SET {values} {rows}")

    def _is_changed(self, source: "Table") -> str:
        """The condition that the row `source` gives the row `present` other values."""
        old = ", ".join(f"present.{name}" for name in self._names[: len(source.columns)])
        new = ", ".join(f"source.{name}" for name in source._names[:-2])
        return f"present.{self._key} = source.{source._key} AND ({old}) {self.database.differs} ({new})"

    def _insert(self, source: "Table") -> None:
        hidden = list(self.columns)[len(source.columns) :]
        withheld = WITHHELD
        for _ in hidden:
            withheld = self.database.appended.format(withheld)
        values = [*source._names[:-2], *["NULL"] * len(hidden), withheld, UNSTORED]
        # Without a WHERE, SQLite takes ON CONFLICT for the ON of a join.
        self.database.run(self._upsert(f"SELECT {', '.join(values)} FROM {source._quoted} WHERE 1 = 1"), hidden)

    def _definition(self, name: str, column: Column) -> str:
        return f"{self.database.quoted(name)} {self.database.type(column.kind, column.scale)}"

    def _upsert(self, rows: str) -> str:
        names = self._names[1:]
        old, new = (", ".join(f"{side}.{name}" for name in names) for side in ("present", "excluded"))
        return (
            f"INSERT INTO {self._quoted} AS present ({', '.join(self._names)}) {rows} ON CONFLICT ({self._key}) "
            f"DO UPDATE SET ({', '.join(names)}) = ({new}) WHERE ({old}) {self.database.differs} ({new})"
        )

    def _held(self, key: str) -> str:
        return key if self.database.holds(key) else key.replace("\0", NUL_IN_KEY)

    def _row(self, record: kho.Record) -> Row:
        values: list[kho.Value] = [self._held(record.key)]
        withheld = []
        unstored = [] if values[0] == record.key else [next(iter(self.columns))]
        for name, column in self._fields:
            value = record[column.field] if column.is_shown else kho.WITHHELD
            if isinstance(value, kho.Hidden):
                withheld.append(name)
                value = None
            elif not self.database.holds(value):
                unstored.append(name)
                value = None
            values.append(value)
        return [self.database.stored(each) for each in (*values, withheld, unstored)]
