"""The settings, the other readers and the maintenance of an agency's database."""

import contextlib
import os
import subprocess
import unittest
from unittest import mock

from answers import Answers
from case import Case
from cluster import until
from databases import PostgreSQLReader
from kho_copy import postgresql, sqlite
from kho_copy.messages import Transient

NOBODY = 65534


class SQLite(Answers):
    @unittest.skipUnless(os.getuid() == 0, "only root can read as another user")
    def test_a_user_who_may_not_write_can_read_between_runs(self):
        path = self.database.path
        self.assertEqual(list(path.parent.glob("*-wal")), [])
        path.parent.chmod(0o755)
        os.chown(path, -1, NOBODY)
        path.chmod(0o640)
        self.records["c"] = {"number": "3", "name": "Ca"}
        self.copy()
        program = f"import sqlite3; print(*sqlite3.connect('{path}').execute('SELECT count(*) FROM copy').fetchone())"
        command = ["/usr/bin/python3", "-I", "-c", program]
        self.assertEqual(subprocess.check_output(command, user=NOBODY, group=NOBODY, extra_groups=[]), b"3\n")

    @unittest.skipUnless(os.getuid() == 0, "only root can give a file to any group")
    def test_the_log_is_not_opened_to_another_group_than_the_files(self):
        path = self.database.path
        with contextlib.closing(sqlite.SQLite(str(path))) as database:
            os.chown(path, -1, NOBODY)
            path.chmod(0o640)
            with mock.patch("os.chown", side_effect=PermissionError), mock.patch.object(sqlite, "report") as report:
                database.scrub()
                database.scrub()
            self.assertEqual([each.stat().st_mode & 0o777 for each in path.parent.glob("*.db-???")], [0o600] * 2)
            self.assertEqual(report.call_count, 1)

    def test_the_log_has_the_mode_that_the_file_gets_during_a_run(self):
        path = self.database.path
        with contextlib.closing(sqlite.SQLite(str(path))) as database:
            for mode in (0o640, 0o600):
                path.chmod(mode)
                database.scrub()
                self.assertEqual([each.stat().st_mode & 0o777 for each in path.parent.glob("*.db-???")], [mode] * 2)

    def test_a_read_only_file_is_waited_for(self):
        with contextlib.closing(sqlite.SQLite(str(self.database.path))) as database:
            database.run("PRAGMA query_only = ON")
            self.assertRaises(Transient, database.run, "DELETE FROM copy")


class PostgreSQL(Answers):
    make_database = PostgreSQLReader

    def test_the_server_keeps_no_statement_for_each_kind_of_row(self):
        with contextlib.closing(postgresql.PostgreSQL(self.database.url)) as database:
            database.run("CREATE TABLE t (a bigint, b bigint)")
            values = (None, 7, 70_000, 7_000_000_000)
            database.run_each("INSERT INTO t VALUES (%s, %s)", [(a, b) for a in values for b in values])
            self.assertEqual(database.run("SELECT count(*) FROM pg_prepared_statements"), [(0,)])

    def test_another_style_of_dates_and_another_zone(self):
        for setting in ("DateStyle = 'SQL, DMY'", "TimeZone = 'Asia/Ho_Chi_Minh'"):
            self.database.run(f"ALTER DATABASE {self.name} SET {setting}")
        self.records["a"]["name"] = "Anh"
        self.copy()
        self.assertEqual(self.column("name"), ["Anh", "Ba"])

    def test_roles_that_can_read_a_new_column_are_named(self):
        self.database.run("CREATE ROLE clerks; CREATE ROLE desk; DROP TABLE copy")
        self.database.run("ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO clerks")
        self.assertIn("clerks can read the new columns of copy: key, number, name;", self.copy(begins=True))
        self.database.run("GRANT SELECT (key) ON copy TO desk")
        self.fields[2], self.fields[3] = "renamed", "salary"
        self.records = {}
        self.assertIn(": clerks can read the new columns of copy: salary;", self.copy(begins=True))
        self.assertEqual(self.copy(begins=True), "")


class ReadOnly(Case):
    make_database = PostgreSQLReader

    def set_read_only(self, value):
        self.database.run(f"ALTER DATABASE {self.code} SET default_transaction_read_only = {value}")

    def test_a_read_only_database_is_waited_for_and_costs_no_records(self):
        self.grant(recordsADay=7)
        self.copy()
        self.set_read_only("on")
        self.owner.update(self.code, "00", {"int64": 1})
        self.copy(status=74)
        self.start("--follow")
        until(lambda: "read-only transaction; trying again" in self.log.read_text())
        self.set_read_only("off")
        until(lambda: self.rows()[0]["int64"] == 1)
