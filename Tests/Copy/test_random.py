"""Under random writes, changes of schema and rights, and kills, a copy that says it is whole equals a scan."""

import itertools
import os
import random
import time

import kho
from case import VALUES, Case, field
from cluster import kill, until
from databases import PostgreSQLReader

ROUNDS = int(os.environ.get("KHO_ROUNDS", 100))
#: The first fields keep their names: conditions and the mark need them.
FIXED = 3
RECORDS = 6000 if ROUNDS else 50


class SQLite(Case):
    def test_every_whole_copy_equals_a_scan(self):
        seed = int(os.environ.get("KHO_SEED", random.randrange(10**6)))
        print(f"KHO_SEED={seed}", flush=True)
        self.random, self.serial = random.Random(seed), itertools.count(1)
        self.fill(range(RECORDS))
        self.process = self.follow()
        events = [self.add_field, self.rename_field, self.kill_copy, self.change_rights]
        events += [self.delete_field, self.kill_node]
        rounds = [events[:3], events[3:]]
        events += [self.kill_copy, self.pause, self.suspend, self.forget_changes] + [self.write] * 8
        for chosen in rounds + [self.random.choices(events, k=3) for _ in range(ROUNDS)]:
            for event in chosen:
                event()
                self.write()
            self.compare()

    def follow(self):
        return self.start("--follow", "--delete-when-revoked", "--interval", "1")

    def compare(self):
        """Compares the first state that says `whole` and has the last write. Its key is the first that a scan reads."""
        mark = next(self.serial)
        self.owner.put(self.code, "!mark", {"bool": True, "int64": mark})

        def is_compared():
            self.assertIsNone(self.process.poll(), self.log.read_text())
            self.database.run(self.database.snapshot)
            marked = f"SELECT 1 FROM copy WHERE key = '!mark' AND int64 = {mark}"
            is_whole = self.progress()["state"] == "whole" and self.database.run(marked)
            if is_whole:
                self.check()
            self.database.run("COMMIT")
            return is_whole

        until(is_compared)

    def write(self):
        def operation(key):
            values = {each["name"]: self.random.choice([None, *VALUES[each["kind"]]]) for each in self.fields}
            return kho.Delete(self.code, key) if self.random.random() < 0.2 else kho.Put(self.code, key, values)

        numbers = self.random.sample(range(RECORDS), self.random.choice([1, 10, 40, RECORDS // 2]))
        self.owner.batch(operation(f"k{n:07}") for n in numbers)

    def free_name(self):
        """Few names are in use, so that they come back with other fields and kinds."""
        taken = {each["name"] for each in self.fields}
        return next(f"f{n}" for n in itertools.count() if f"f{n}" not in taken)

    def add_field(self):
        self.fields.append(field(self.free_name(), self.random.choice(list(VALUES))))
        self.define()
        self.grant()

    def rename_field(self):
        self.rename(self.random.randrange(FIXED, len(self.fields)), self.free_name())

    def delete_field(self):
        if len(self.fields) > FIXED + 1:
            self.define(removed=[self.fields.pop(self.random.randrange(FIXED, len(self.fields)))["name"]])

    def change_rights(self):
        for suffix in "ab":
            names = [each["name"] for each in self.fields if each["name"] == "int64" or self.random.random() < 0.6]
            self.grant(suffix, fields=names, where=self.random.choice([None, "bool = TRUE", "int64 > 0"]))

    def pause(self):
        self.cluster.kho(f"dataset pause {self.code} --urgent --until 2099-01-01 --reason Test")
        self.write()
        self.cluster.kho(f"dataset pause {self.code} --cancel")

    def suspend(self):
        for suffix in "ab":
            self.cluster.kho(f"agreement suspend {self.code}-{suffix}")
        self.assertEqual((self.process.wait(120), self.rows()), (3, []))
        for suffix in "ab":
            self.cluster.kho(f"agreement approve {self.code}-{suffix}")
        self.process = self.follow()

    def forget_changes(self):
        self.define(changes=False)
        self.write()
        self.compare()
        self.define(changes=True)

    def kill_copy(self):
        for _ in range(2):
            time.sleep(self.random.uniform(0, 0.6))
            self.assertIsNone(self.process.poll(), self.log.read_text())
            kill(self.process)
            self.process = self.follow()

    def kill_node(self):
        names = self.random.sample(self.cluster.names, self.random.randint(1, 3))
        self.cluster.kill(*names)
        self.cluster.revive(*names)


class PostgreSQL(SQLite):
    make_database = PostgreSQLReader
