"""What the tests share: a dataset with a field of each kind, a database, and runs of kho-copy."""

import datetime
import decimal
import functools
import itertools
import subprocess
import sys
import unittest

import kho
from cluster import Cluster, kill
from databases import SQLiteReader

#: The extremes of each kind, and texts that would break a statement.
VALUES = {
    "string": ["", "07600", "Nguyễn 😀", "'); DROP TABLE copy; --", '%s ? "\\\n'],
    "bool": [False, True],
    "int64": [-(2**63), 2**63 - 1, 0],
    "double": [5e-324, sys.float_info.max, 0.1],
    "decimal": [decimal.Decimal("-92233720368547758.08"), decimal.Decimal("0.10")],
    "date": [datetime.date.min, datetime.date.max],
    "timestamp": [datetime.datetime.fromisoformat(each) for each in ("0001-01-01T00Z", "9999-12-31T23:59:59.999Z")],
    "bytes": [b"", b"\0\xff"],
    "list": [[], ["NULL", "", '{a,"b"}\\']],
}
_numbers = itertools.count()


def field(name: str, kind: str = "string") -> dict:
    return {"name": name, "kind": kind, "sensitivity": "personal"} | ({"scale": 2} if kind == "decimal" else {})


class Case(unittest.TestCase):
    """The agreement CODE-a gives the reader everything. The copy's table is `copy`."""

    make_database = SQLiteReader
    make_cluster = staticmethod(functools.cache(Cluster))
    maxDiff = None

    def setUp(self) -> None:
        self.cluster, self.code = self.make_cluster(), f"d{next(_numbers)}"
        self.database = self.make_database(self.code)
        self.addCleanup(lambda: self.database.connection.close())
        self.owner, self.reader = (self.enterContext(self.cluster.connect(name)) for name in ("owner", "reader"))
        self.log = self.cluster.folder / f"{self.code}.log"
        self.fields = [field(kind, kind) for kind in VALUES]
        self.define(changes=True)
        self.grant()
        records = [{kind: values[n % len(values)] for kind, values in VALUES.items()} for n in range(5)] + [{}]
        self.owner.batch(kho.Put(self.code, f"0{n}", fields) for n, fields in enumerate(records))

    def define(self, **members: object) -> None:
        """Applies the dataset with `self.fields`."""
        dataset = {"kind": "data", "code": self.code, "owner": "owner", "class": "sharedOnRequest"}
        self.cluster.apply(dataset | {"fields": self.fields} | members)
        for each in self.fields:
            each.pop("renamedFrom", None)

    def rename(self, index: int, name: str) -> None:
        self.fields[index] |= {"name": name, "renamedFrom": self.fields[index]["name"]}
        self.define()

    def grant(self, suffix: str = "a", **members: object) -> None:
        parties = {"code": f"{self.code}-{suffix}", "dataset": self.code, "consumer": "reader/main"}
        rights = {"actions": ["scan", "watch"], "fields": [each["name"] for each in self.fields], "where": None}
        self.cluster.apply({"kind": "agreement", "purpose": "Test"} | parties | rights | members)

    def fill(self, numbers: range) -> None:
        rows = "".join(f"k{n:07},Hộ kinh doanh số {n},{n},{str(n % 2 == 0).lower()}\n" for n in numbers)
        self.cluster.kho(
            f"import {self.code} -f - --format csv --exact --context owner", "key,string,int64,bool\n" + rows
        )

    def start(self, *options: str, launcher: tuple[str, ...] = ()) -> subprocess.Popen:
        command = [*launcher, sys.executable, "-m", "kho_copy", self.code, self.database.url]
        with self.log.open("w") as log:
            process = subprocess.Popen(
                [*command, "--table", "copy", "--context", "reader", *options], stderr=log, env=self.cluster.environment
            )
        self.addCleanup(kill, process)
        return process

    def copy(self, *options: str, status: int = 0) -> str:
        """Runs kho-copy to its end, and returns its messages."""
        self.assertEqual(self.start(*options).wait(120), status, self.log.read_text())
        return self.log.read_text()

    def progress(self) -> dict:
        rows = self.database.run("SELECT * FROM kho_copies") if "kho_copies" in self.database.tables() else []
        return rows[0] if rows else {"state": None}

    def rows(self) -> list[dict]:
        return self.database.run("SELECT * FROM copy ORDER BY 1")

    def table(self) -> dict[str, dict]:
        """The rows as records, by their keys."""
        kinds = {each["name"]: each["kind"] for each in self.fields} | {"_withheld": "list", "_unstored": "list"}
        records = {}
        for row in self.rows():
            for name, value in row.items():
                if value is not None and kinds.get(name) in self.database.decoders:
                    row[name] = self.database.decoders[kinds[name]](value)
            self.assertEqual(row.pop("_unstored"), [])
            for name in row.pop("_withheld"):
                self.assertIsNone(row[name])
                row[name] = kho.WITHHELD
            records[row.pop(next(iter(row)))] = row
        return records

    def scan(self) -> dict[str, dict]:
        return {each.key: dict(each) for each in self.reader.scan(self.code)}

    def check(self) -> None:
        """The copy says that it is whole, and is."""
        table, scan = self.table(), self.scan()
        for key in table.keys() | scan.keys():
            self.assertEqual(table.get(key), scan.get(key), key)
        self.assertEqual((self.progress()["state"], self.progress()["records"]), ("whole", len(scan)))

    def copy_and_check(self, *options: str) -> str:
        messages = self.copy(*options)
        self.check()
        return messages
