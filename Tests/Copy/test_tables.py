"""Values, names and columns, and what else a user has in the database."""

import kho
from case import Case, field
from cluster import kill, until
from databases import PostgreSQLReader


class Tables:
    def test_every_kind_is_exact_and_withheld_is_not_null(self):
        self.copy_and_check()
        self.owner.batch([kho.Delete(self.code, "02"), kho.Put(self.code, "'\"%s", {"int64": 1})])
        self.assertNotIn("new copy", self.copy_and_check())
        self.grant(where="bool = TRUE")
        self.grant("b", fields=["string"])
        self.copy_and_check()
        self.assertEqual([self.table()["05"][name] for name in ("string", "date")], [None, kho.WITHHELD])
        self.assertEqual(self.database.tables(), {"copy", "kho_copies"})

    def test_a_view_follows_swapped_names_and_loses_a_hidden_field(self):
        self.copy()
        self.database.run('CREATE VIEW mine AS SELECT "int64" AS n FROM copy WHERE int64 = 0')
        for index, name in ((0, "spare"), (2, "string"), (0, "int64")):
            self.rename(index, name)
        self.copy_and_check()
        self.assertEqual(self.database.run("SELECT * FROM mine"), [{"n": 0}])
        self.grant(fields=["bool"])
        self.assertIn("stays without values", self.copy())
        self.owner.put(self.code, "new", {"string": 0})
        self.copy()
        self.assertEqual(self.table(), {key: each | {"string": kho.WITHHELD} for key, each in self.scan().items()})
        self.grant()
        self.copy_and_check()
        self.assertEqual(len(self.database.run("SELECT * FROM mine")), 2)
        self.define(removed=[self.fields.pop(2)["name"]])
        self.fields.append(field("string", "date"))
        self.define()
        self.grant()
        self.copy()
        self.assertEqual(self.table(), {key: each | {"string_3": kho.WITHHELD} for key, each in self.scan().items()})

    def test_a_view_never_gets_another_field_with_the_number_of_its_own(self):
        self.copy()
        self.database.run("CREATE VIEW mine AS SELECT int64 AS n FROM copy")
        self.cluster.kho(f"delete {self.code} --all --yes --context owner")
        self.cluster.kho(f"agreement revoke {self.code}-a")
        self.cluster.kho(f"dataset delete {self.code} --yes")
        for fields in (self.fields[:2], [*self.fields[:2], field("salary", "int64")]):
            self.fields = fields
            self.define()
            self.grant("b")
            self.copy()
        self.owner.put(self.code, "new", {"salary": 9})
        self.copy()
        self.assertEqual((self.rows()[0]["salary"], self.database.run("SELECT * FROM mine")), (9, [{"n": None}]))

    def test_names_stay_names(self):
        names = ["xmin", "_withheld", "select", "n" * 63, "n" * 64, "rowid", "present"]
        self.fields += map(field, names)
        self.define(key="STRING")
        self.grant()
        self.owner.put(self.code, "0", {name: name for name in names})
        self.copy()
        columns = ["xmin_10", "_withheld_11", "select", "n" * 63, "n" * 57 + "_14", "rowid", "present"]
        self.assertEqual([self.rows()[0][each] for each in ("STRING", "string_1", *columns)], ["0", None, *names])
        odd = 'Mã "số" %s ?; {} --'
        self.define(key=odd)
        self.copy()
        self.assertEqual(self.rows()[0][odd], "0")
        for name in (odd, odd, "excluded", "t" * 63):
            self.copy("--table", name)
            self.assertIn(name, self.database.tables())
        for name in ("", "t" * 64, "kho_copies"):
            self.copy("--table", name, status=64)

    def test_a_table_of_the_users_is_left_alone(self):
        for _ in range(2):
            self.database.run("CREATE TABLE copy AS SELECT 'mine' AS key")
            self.assertIn("--table", self.copy("--anew", "--delete-when-revoked", status=78))
            self.assertEqual(self.rows(), [{"key": "mine"}])
            self.database.run("DROP TABLE copy")
            self.copy_and_check()
            self.database.run("DROP TABLE copy")

    def test_deleted_rows_come_back_and_a_column_of_the_users_stays(self):
        self.copy()
        self.database.run("ALTER TABLE copy ADD COLUMN note text")
        self.database.run("UPDATE copy SET note = 'seen'")
        self.database.run("DELETE FROM copy WHERE key = '00'")
        self.assertIn("another program", self.copy())
        self.assertEqual([row["note"] for row in self.rows()], [None] + ["seen"] * 5)

    def test_one_run_for_each_table(self):
        others = [self.start("--table", f"other{n}") for n in range(4)]
        self.assertEqual([each.wait(120) for each in others], [0] * 4, self.log.read_text())
        first = self.start("--follow")
        until(lambda: "copy" in self.database.tables())
        self.assertIn("another kho-copy", self.copy("--follow", status=75))
        kill(first)
        self.copy_and_check()

    def test_the_position_does_not_pass_rows_that_were_refused(self):
        self.copy()
        self.database.run("CREATE UNIQUE INDEX mine ON copy (string)")
        self.owner.batch([kho.Delete(self.code, "00"), kho.Put(self.code, "new", {"string": "07600"})])
        before = self.rows()
        for options in (["--follow"], ["--anew"]):
            messages = self.copy(*options, status=74)
            self.assertNotIn("07600", messages)
            self.assertIn("drop that index", messages)
            self.assertEqual((self.rows(), self.progress()["state"]), (before, "stale"))
        self.database.run("DROP INDEX mine")
        self.copy_and_check()

    def test_readers_see_no_half_of_a_new_copy_which_a_kill_interrupts(self):
        self.copy()
        self.fill(range(50_000))
        process = self.start("--anew")
        until(lambda: self.progress()["state"] == "copying")
        kill(process)
        process, counts, count = self.start(), set(), "SELECT count(*) AS n FROM copy"
        until(lambda: counts.add(self.database.run(count)[0]["n"]) or process.poll() is not None)
        self.assertEqual(counts - {50_006}, {6})
        self.assertNotIn("new copy", self.log.read_text())
        self.check()


class SQLite(Tables, Case):
    def test_a_nul_is_stored(self):
        self.owner.put(self.code, "a\0b", {"string": "c\0d", "list": ["\0"]})
        self.copy_and_check()
        self.assertEqual(self.database.path.stat().st_mode & 0o777, 0o600)

    def test_an_erased_record_leaves_the_files_of_a_running_copy(self):
        def is_in_files():
            return any(b"Nguy" in path.read_bytes() for path in self.database.path.parent.iterdir())

        self.start("--follow")
        until(lambda: "is whole" in self.log.read_text())
        self.assertTrue(is_in_files())
        self.owner.erase(self.code, "02")
        until(lambda: not is_in_files())


class PostgreSQL(Tables, Case):
    make_database = PostgreSQLReader

    def test_a_nul_is_reported(self):
        self.owner.put(self.code, "a\0", {"string": "c\0d", "list": ["\0"], "int64": 7})
        self.owner.put(self.code, "a\\0;", {})
        self.assertIn("cannot hold (U+0000): 1;", self.copy())
        row = self.rows()[-1]
        self.assertEqual((row["string"], row["int64"], row["_unstored"]), (None, 7, ["key", "string", "list"]))
        self.owner.delete(self.code, "a\0")
        self.assertNotIn("cannot hold", self.copy_and_check())

    def test_a_lost_session_is_opened_again(self):
        self.start("--follow")
        until(lambda: self.progress()["state"] == "whole")
        self.database.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'kho-copy'")
        self.owner.delete(self.code, "00")
        until(lambda: self.progress()["records"] == 5)
        self.assertIn("trying again", self.log.read_text())

    def test_a_long_reader_does_not_make_other_columns_block_all_readers(self):
        self.copy()
        self.rename(0, "name")
        with self.database.connection.connect(self.database.url) as report:
            report.execute("SELECT * FROM copy")
            process = self.start()
            until(lambda: self.database.run("SELECT 1 FROM pg_locks WHERE NOT granted"))
            self.database.run("SET lock_timeout = '20s'")
            self.assertIn("string", self.rows()[0])
            until(lambda: "other sessions" in self.log.read_text())
        self.assertEqual(process.wait(120), 0)
        self.check()

    def test_only_the_first_schema_is_used(self):
        self.database.run("CREATE SCHEMA kho; CREATE TABLE copy (mine text); SET search_path = kho")
        self.database.url += "?options=-csearch_path%3Dkho,public"
        self.copy()
        self.assertEqual((self.table(), self.database.tables()), (self.scan(), {"copy"}))

    def test_a_bad_url_and_a_narrow_encoding_are_refused(self):
        self.database.url = self.database.url.replace("@", ":secret%zz@")
        self.assertNotIn("secret", self.copy(status=64))
        self.database.connection.close()
        self.database = PostgreSQLReader("latin", "ENCODING LATIN1 TEMPLATE template0")
        self.assertIn("LATIN1", self.copy(status=78))
