"""Which refusals empty a table, and which must not."""

import shutil

import kho
from case import Case
from cluster import Cluster, until
from databases import PostgreSQLReader

DELETE = "--delete-when-revoked"
PAUSE = "--urgent --until 2099-01-01 --reason Test"


class SQLite(Case):
    def follow(self, *options):
        process = self.start("--follow", *options)
        until(lambda: "is whole" in self.log.read_text())
        return process

    def test_every_row_stays_until_the_right_is_gone(self):
        process = self.follow()
        self.cluster.kho(f"agreement pause {self.code}-a {PAUSE}")
        until(lambda: self.progress()["state"] == "paused")
        self.assertEqual(len(self.rows()), 6)
        self.cluster.kho(f"agreement pause {self.code}-a --cancel")
        until(lambda: self.progress()["state"] == "whole")
        self.cluster.kho(f"agreement revoke {self.code}-a")
        self.assertEqual((process.wait(120), self.rows(), self.progress()["state"]), (3, [], "revoked"))

    def test_a_suspension_deletes_only_on_request(self):
        self.copy()
        self.cluster.kho(f"agreement suspend {self.code}-a")
        self.assertIn("is gone", self.copy(status=3))
        self.assertEqual(len(self.rows()), 6)
        self.copy(DELETE, "--anew", status=3)
        self.assertEqual(self.rows(), [])
        self.cluster.kho(f"agreement approve {self.code}-a")
        self.copy_and_check()

    def test_a_revocation_after_a_suspension_deletes_unless_an_option_keeps(self):
        self.copy()
        self.cluster.kho(f"agreement suspend {self.code}-a")
        self.copy(status=3)
        self.cluster.kho(f"agreement revoke {self.code}-a")
        self.copy("--keep-when-revoked", status=3)
        self.assertEqual(len(self.rows()), 6)
        self.copy(status=3)
        self.assertEqual(self.rows(), [])

    def test_no_pause_takes_a_column(self):
        self.copy()
        before = self.rows()
        for actions in (["get"], ["scan"], ["scan", "watch"]):
            self.grant("b", fields=["bool"], actions=actions)
            for paused in (f"dataset pause {self.code}", f"agreement pause {self.code}-a"):
                self.cluster.kho(f"{paused} {PAUSE}")
                self.assertIn("2099", self.copy(DELETE, status=75))
                self.assertEqual(self.rows(), before)
                self.cluster.kho(f"{paused} --cancel")

    def test_a_pause_does_not_keep_a_field_that_was_taken_away(self):
        self.copy()
        self.grant(fields=["string"])
        self.grant("b", fields=["bool"])
        self.cluster.kho(f"agreement pause {self.code}-a {PAUSE}")
        self.copy_and_check()

    def test_a_wrong_or_deactivated_caller_deletes_nothing(self):
        process = self.follow()
        principal = {"kind": "principal", "agency": "reader", "code": "main"}
        self.cluster.apply(principal | {"active": False})
        self.addCleanup(self.cluster.kho, "principal activate reader/main")
        self.assertEqual(process.wait(120), 77, self.log.read_text())
        self.copy(DELETE, "--context", "owner", status=78)
        self.copy(DELETE, "--context", "admin", "--anew", status=77)
        self.assertEqual((len(self.rows()), self.progress()["state"]), (6, "stale"))
        self.copy("--context", "owner", "--anew")
        self.code = "misspelt"
        self.copy(DELETE, "--context", "owner", status=78)
        self.copy(DELETE, "--context", "owner", "--table", "new", status=77)
        self.assertEqual(len(self.rows()), 6)

    def test_without_watch_it_scans(self):
        process = self.follow("--interval", "1")
        self.grant(actions=["scan"])
        for key in ("00", "01"):
            self.owner.delete(self.code, key)
            until(lambda: self.table() == self.scan())
        self.assertIn('without "watch"', self.log.read_text())
        self.grant(actions=["get", "watch"])
        self.assertEqual((process.wait(120), self.rows()), (3, []))

    def test_a_field_that_scans_do_not_show_is_not_null(self):
        self.grant(fields=["bool"])
        self.grant("b", fields=["string"], actions=["get"])
        self.grant("c", fields=["date"], actions=["write"])
        for changes in (True, False):
            self.define(changes=changes)
            self.copy()
            self.assertEqual(self.table()["01"], {"bool": True, "string": kho.WITHHELD})

    def test_a_dropped_table_leaves_no_unfinished_copy_behind(self):
        self.copy()
        self.grant("b", recordsADay=4)
        self.cluster.kho(f"agreement revoke {self.code}-a")
        self.copy(status=75)
        self.assertEqual(len(self.database.tables()), 3)
        self.cluster.kho(f"agreement revoke {self.code}-b")
        self.database.run("DROP TABLE copy")
        self.copy(DELETE, status=77)
        self.assertEqual((self.database.tables(), self.progress()["state"]), ({"kho_copies"}, None))

    def test_a_pause_deletes_nothing_of_a_caller_that_may_still_get(self):
        self.grant("b", actions=["get"])
        self.copy()
        self.cluster.kho(f"agreement pause {self.code}-a {PAUSE}")
        self.copy(DELETE, status=75)
        self.assertEqual(len(self.rows()), 6)

    def test_a_daily_limit_keeps_the_unfinished_copy(self):
        self.grant(recordsADay=4)
        self.assertIn("KHO-4002", self.copy(DELETE, status=75))
        self.assertNotIn("copy", self.database.tables())
        self.grant(recordsADay=None)
        self.assertNotIn("new copy", self.copy_and_check())
        self.grant(recordsADay=4, actions=["scan"])
        self.assertIn("cannot be resumed", self.copy("--follow", DELETE, status=75))
        self.assertEqual(len(self.rows()), 6)


class PostgreSQL(SQLite):
    make_database = PostgreSQLReader


class Outage(Case):
    def test_an_outage_between_two_scans_costs_no_scan(self):
        self.grant(actions=["scan"])
        process = self.start("--follow")
        until(lambda: "is whole" in self.log.read_text())
        self.cluster.kill("q1", "q2")
        until(lambda: "trying again" in self.log.read_text())
        self.cluster.revive("q1", "q2")
        until(lambda: "trying again" not in self.log.read_text().splitlines()[-1])
        self.cluster.kho(f"agreement revoke {self.code}-a")
        self.assertEqual((process.wait(120), self.log.read_text().count("new copy")), (3, 1))


class Restored(Case):
    make_cluster = Cluster

    def test_a_restored_cluster_gives_a_new_copy_and_the_former_one_is_refused(self):
        cluster, nodes = self.cluster, [self.cluster.folder / name for name in self.cluster.names]
        self.addCleanup(cluster.kill)
        cluster.kho(f"agreement suspend {self.code}-a")
        cluster.kho("node backup n1 last.kho")
        cluster.kho(f"agreement approve {self.code}-a")
        self.owner.put(self.code, "lost", {})
        self.copy()
        cluster.kill()
        self.copy(DELETE, status=69)
        for node in nodes:
            node.rename(node.with_suffix(".former"))
        cluster.kho("node restore last.kho --backup-key backup.key --config n1.toml")
        cluster.revive()
        until(lambda: cluster.kho(f"member add --learner {cluster.listen['q1']['admin']}", check=False))
        self.copy(DELETE, status=69)
        cluster.kho("cluster open --accept-loss")
        self.copy(DELETE, status=77)
        self.assertEqual(len(self.rows()), 7)
        cluster.kho(f"agreement approve {self.code}-a")
        self.assertIn("new id", self.copy_and_check())
        cluster.kill()
        for node in nodes:
            shutil.rmtree(node)
            node.with_suffix(".former").rename(node)
        cluster.revive()
        self.assertIn("another cluster", self.copy(status=78))
        self.copy_and_check("--anew")
