"""The memory of a first copy does not grow with the dataset."""

from case import Case
from cluster import Cluster
from databases import PostgreSQLReader, SQLiteReader


class Memory(Case):
    make_cluster = Cluster

    def peak_kib(self, make_database, records):
        self.database.connection.close()
        self.database = make_database(f"memory{records}")
        # A direct child's peak would begin at that of this process.
        self.assertEqual(self.start(launcher=("time", "-f", "%M")).wait(), 0, self.log.read_text())
        self.assertEqual(self.database.run("SELECT count(*) AS n FROM copy"), [{"n": records}])
        return int(self.log.read_text().split()[-1])

    def test_a_million_records_need_no_more_than_a_hundred_thousand(self):
        self.addCleanup(self.cluster.kill)
        self.fill(range(6, 100_000))
        small = {each: self.peak_kib(each, 100_000) for each in (SQLiteReader, PostgreSQLReader)}
        self.fill(range(100_000, 1_000_000))
        for each, before in small.items():
            after = self.peak_kib(each, 1_000_000)
            print(f"{each.__name__}: {before} KiB, then {after} KiB", flush=True)
            # Runs differ by an arena or two of the allocator. This allows 2.3 bytes for each further record.
            self.assertLessEqual(after, before + 2048)
