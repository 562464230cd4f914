"""A table whose constraints hold for Kho's records follows them, and the user loses nothing on the way."""

from answers import Answers
from case import Case
from databases import PostgreSQLReader
from kho_copy.messages import Failure

NO_NULLS = "CREATE UNIQUE INDEX no_nulls ON copy (coalesce(number, ''))"


class SQLite(Answers):
    def setUp(self):
        super().setUp()
        self.database.run("CREATE UNIQUE INDEX mine ON copy (number)")

    def swap(self):
        """Swaps the numbers by a change, and back by a new copy."""
        a, b = self.records.values()
        for begins in (False, True):
            a["number"], b["number"] = numbers = [b["number"], a["number"]]
            self.copy(begins)
            self.assertEqual(self.column("number"), numbers)
            self.assertNotIn("kho_incoming", str(self.database.tables()))

    def test_a_swap_keeps_the_users_column(self):
        self.database.run("ALTER TABLE copy ADD COLUMN note text")
        self.database.run("UPDATE copy SET note = key")
        self.swap()
        self.assertEqual((self.column("note"), self.column("name")), (["a", "b"], ["An", "Ba"]))

    def test_a_swap_beside_a_hidden_column(self):
        self.database.run("CREATE VIEW names AS SELECT name FROM copy")
        del self.fields[2]
        self.copy(begins=True)
        withheld = self.column("_withheld")
        self.swap()
        self.assertEqual((self.column("name"), self.column("_withheld")), ([None, None], withheld))

    def test_rows_are_replaced_only_if_they_have_nothing_of_the_users(self):
        self.database.run(NO_NULLS)
        self.swap()
        self.database.run("ALTER TABLE copy ADD COLUMN note text")
        self.assertRaisesRegex(Failure, "drop that index", self.swap)

    def test_nothing_acts_on_a_deletion_that_kho_did_not_have(self):
        self.database.run("CREATE TRIGGER gone AFTER DELETE ON COPY BEGIN SELECT 1; END")
        self.swap()
        self.database.run(NO_NULLS)
        self.assertRaises(Failure, self.swap)


class PostgreSQL(SQLite):
    make_database = PostgreSQLReader

    def refer(self, column, action):
        self.database.run(f"CREATE TABLE notes (about text REFERENCES copy ({column}) {action})")
        self.database.run(f"INSERT INTO notes SELECT {column} FROM copy")

    def test_nothing_acts_on_a_deletion_that_kho_did_not_have(self):
        self.refer("key", "ON DELETE CASCADE")
        self.swap()
        self.database.run("ALTER TABLE copy ALTER number SET NOT NULL")
        self.assertRaises(Failure, self.swap)
        self.database.run("DROP INDEX mine; ALTER TABLE copy ADD UNIQUE (number) DEFERRABLE")
        self.swap()
        self.assertEqual(self.column("about", "notes"), ["a", "b"])

    def test_a_swap_empties_no_value_of_another_table(self):
        self.refer("number", "ON UPDATE CASCADE")
        self.assertRaises(Failure, self.swap)
        self.assertEqual(self.column("about", "notes"), ["1", "2"])

    def test_a_swap_in_a_column_that_is_not_null(self):
        self.database.run("ALTER TABLE copy ALTER number SET NOT NULL")
        self.swap()


class Runs(Case):
    def test_a_value_may_be_freed_by_a_later_answer(self):
        self.copy()
        self.database.run("CREATE UNIQUE INDEX mine ON copy (string)")
        self.owner.update(self.code, "05", {"string": "07600"})
        self.fill(range(4200))
        self.owner.update(self.code, "01", {"string": "other"})
        self.assertIn("must arrive together", self.copy_and_check())

    def test_a_table_without_its_column_is_not_whole(self):
        self.copy()
        self.database.run("ALTER TABLE copy DROP COLUMN int64")
        self.copy(status=78)
        self.assertEqual(self.progress()["state"], "stale")
