"""The manual's examples that need PostgreSQL or pandas. ManualTests runs the others."""

import contextlib
import datetime
import io
import pathlib
import re
import subprocess

import kho
from case import Case
from databases import PostgreSQLReader

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"


def block(page: str, beginning: str) -> str:
    text = (DOCS / page).read_text()
    return re.search(rf"```\w+\n({beginning}.*?)```", text, re.DOTALL)[1]


class Manual(Case):
    make_database = PostgreSQLReader

    def test_from_psql_into_kho_and_on_to_pandas(self):
        dataset = block("share-a-dataset.md", "# dataset.yaml")
        self.cluster.kho("apply -f -", dataset.replace("my-agency", "owner"))
        households = self.owner.dataset("ho-kinh-doanh")
        for key in ("01", "gone"):
            households.put(key, {"name": "old", "commune": "old", "capital": 70})
        self.database.run(
            "CREATE TABLE households (tax_code, name, commune, licence_date) AS VALUES "
            "('01', 'Quán \"Đào\"\n\\', '07600', date '2026-12-31'), ('02', 'NULL', '07600', NULL)"
        )
        environment = self.cluster.environment | {"DATABASE_URL": self.database.url}
        command = block("data/import-export.md", "psql")
        subprocess.run(command, shell=True, check=True, cwd=self.cluster.folder, env=environment)
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            exec(block("clients/libraries.md", "frame ="), {"kho": kho, "client": self.owner})
        self.assertRegex(printed.getvalue(), "07600 +70")
        self.assertEqual(
            [(each.key, each["name"], each["licence_date"]) for each in households.scan()],
            [("01", 'Quán "Đào"\n\\', datetime.date(2026, 12, 31)), ("02", "NULL", None)],
        )

    def test_the_conversions_of_columns(self):
        selected = re.findall(r"`([^`]+) AS x`", (DOCS / "reference/file-rules.md").read_text())
        moment = datetime.datetime.fromisoformat("2026-12-31T00:00:00.120Z")
        values = {
            "timestamp": ("timestamptz '2026-12-31 07:00:00.120456+07'", moment),
            "bytes": (r"bytea '\x00ff'", b"\0\xff"),
            "string": ("' Le\u0302 '", " Lê "),
        }
        for column, (name, (value, expected)) in zip(selected, values.items(), strict=True):
            query = f"SELECT 'k' AS key, {column} AS {name} FROM (SELECT {value} AS x) v"
            line = self.database.run(f"SELECT row_to_json(h)::text AS line FROM ({query}) h")[0]["line"]
            self.cluster.kho(f"import {self.code} -f - --format jsonl --exact --context owner", line + "\n")
            self.assertEqual(self.owner.get(self.code, "k")[name], expected)
