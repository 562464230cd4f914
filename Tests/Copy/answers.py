"""Tests of the database's side alone: made-up answers take the place of a cluster."""

import contextlib
import io
import itertools
import unittest

import kho
from databases import SQLiteReader
from kho_copy import command
from kho_copy.target import Target

_numbers = itertools.count()


class Answers(unittest.TestCase):
    """The table `copy` has the records a and b, with the fields `number` and `name`."""

    make_database = SQLiteReader

    def setUp(self) -> None:
        self.name = f"answers{next(_numbers)}"
        self.database = self.make_database(self.name)
        self.addCleanup(lambda: self.database.connection.close())
        self.fields = {1: "number", 2: "name"}
        self.records = {"a": {"number": "1", "name": "An"}, "b": {"number": "2", "name": "Ba"}}
        self.copy(begins=True)

    def dataset(self) -> kho.Dataset:
        fields = tuple(kho.Field(n, name, "", "string", 0, False, 0, 0, 99, False) for n, name in self.fields.items())
        return kho.Dataset(1, "data", "", "owner", "key", 0, kho.Action.SCAN, fields)

    def scanned(self) -> list[kho.Record]:
        records = [kho.Record(values) for values in self.records.values()]
        for key, record in zip(self.records, records, strict=True):
            record.key = key
        return records

    def copy(self, begins: bool = False) -> str:
        """Opens the database, stores all records as one whole answer, and returns the messages."""
        rows = [kho.Change(each.key, each) for each in self.scanned()]
        with (
            contextlib.closing(command._open(self.database.url)) as database,
            contextlib.redirect_stderr(io.StringIO()) as messages,
        ):
            target = Target(database, "copy", "data")
            target.progress.clusters = ["test"]
            target.apply(kho.Changes(begins, rows, True, b"1", 0), self.dataset())
        return messages.getvalue()

    def column(self, name: str, table: str = "copy") -> list:
        return [row[name] for row in self.database.run(f"SELECT * FROM {table} ORDER BY 1")]
