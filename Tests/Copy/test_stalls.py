"""What the database holds while a pause or a daily limit keeps a copy from becoming whole."""

import kho
from case import Case
from databases import PostgreSQLReader
from test_rights import DELETE, PAUSE

WARNING = "erased or withdrawn"


class SQLite(Case):
    def limit(self, **members):
        self.grant("b", recordsADay=4, **members)
        self.cluster.kho(f"agreement revoke {self.code}-a")

    def shown(self):
        return {name for row in self.table().values() for name, value in row.items() if value is not kho.WITHHELD}

    def test_a_limit_keeps_no_withdrawn_field(self):
        self.copy()
        self.limit(fields=["bool", "string"])
        self.copy(status=75)
        self.assertEqual(self.shown(), {"bool", "string"})
        self.grant("b", fields=["bool"], recordsADay=4)
        self.copy(status=75)
        self.assertEqual(self.shown(), {"bool"})
        for name in self.database.tables():
            self.assertNotIn("Nguyễn", str(self.database.run(f"SELECT * FROM {name}")))
        self.grant("b", recordsADay=None)
        self.copy_and_check()

    def test_a_limited_scan_keeps_a_renamed_field_but_no_withdrawn_one(self):
        self.copy()
        self.rename(0, "name")
        self.limit(fields=["name"], actions=["scan"])
        messages = self.copy(status=75)
        self.assertEqual(self.shown(), {"string"})
        self.assertIn(WARNING, messages)

    def test_a_limit_warns_of_rows_that_may_be_gone(self):
        self.copy()
        self.limit()
        self.owner.delete(self.code, "05")
        self.assertIn(WARNING, self.copy(status=75))
        self.assertEqual(len(self.rows()), 6)

    def test_a_pause_keeps_no_field_of_a_revoked_agreement_and_warns_of_its_rows(self):
        self.grant(fields=["bool"], where="bool = TRUE")
        self.grant("b", fields=["bool", "string"], where="bool = FALSE")
        self.copy()
        self.cluster.kho(f"agreement pause {self.code}-a {PAUSE}")
        self.cluster.kho(f"agreement revoke {self.code}-b")
        messages = self.copy(DELETE, status=75)
        self.assertEqual((self.shown(), len(self.rows())), ({"bool"}, 5))
        self.assertIn(WARNING, messages)
        self.cluster.kho(f"agreement pause {self.code}-a --cancel")
        self.copy_and_check()

    def test_a_pause_of_fields_that_no_row_shows_stops_nothing(self):
        self.grant(fields=["bool"])
        self.grant("b", fields=["string"], actions=["get"])
        self.copy()
        self.cluster.kho(f"agreement pause {self.code}-b {PAUSE}")
        self.owner.delete(self.code, "00")
        self.copy_and_check()

    def test_a_misspelt_code_keeps_an_unfinished_first_copy(self):
        self.limit()
        self.assertNotIn(WARNING, self.copy(status=75))
        code, self.code = self.code, "misspelt"
        self.copy(status=77)
        self.code = code
        self.grant("b", recordsADay=None)
        self.assertNotIn("new copy", self.copy_and_check())


class PostgreSQL(SQLite):
    make_database = PostgreSQLReader

    def test_default_privileges_do_not_open_an_unfinished_copy(self):
        self.database.run('CREATE ROLE "Desk %s"; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO "Desk %s", PUBLIC')
        self.copy()
        self.database.run('REVOKE ALL ON copy FROM "Desk %s", PUBLIC')
        self.limit()
        self.copy(status=75)
        tables, query = self.database.tables(), "SELECT 1 WHERE has_table_privilege('Desk %s', '{}', 'SELECT')"
        readable = [name for name in tables if self.database.run(query.format(name))]
        self.assertEqual((len(tables), readable), (3, ["kho_copies"]))
