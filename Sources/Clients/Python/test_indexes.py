"""Orders, groups and unique values at a node that fails at a moment that only a script can choose."""

import struct

import kho
from kho import _frames
from test_changes import Scripted, error
from test_reload import text


def lose(_):
    raise OSError("the connection ends")


class Indexes(Scripted):
    def ordered(self, *later):
        """A scan that has returned the record of its first batch."""
        self.script = [lambda _: self.batch(["zz"], 2), *later]
        scan = self.client.scan("d", order="name DESC")
        self.assertEqual(next(scan).key, "zz")
        return scan

    def test_an_ordered_scan_goes_on_by_its_token(self):
        bodies = []
        scan = self.ordered(lose, lambda body: bodies.append(body) or self.batch(["aa"], 1))
        self.assertEqual([each.key for each in scan], ["aa"])
        self.assertTrue(bodies[0].endswith(text("t") + text("name DESC")) and b"zz" not in bodies[0])

    def test_an_ordered_scan_fails_when_its_token_ends(self):
        self.assertRaisesRegex(kho.Invalid, "KHO-3004 .*ordered scan", list, self.ordered(lambda _: error(3004, 6)))

    def test_an_ordered_scan_fails_when_names_move(self):
        scan = self.ordered(lambda _: self.rename() or self.batch(["aa"], 1))
        self.assertRaisesRegex(kho.Invalid, "KHO-3004 .*ordered scan", next, scan)

    def test_groups_are_added_up_and_begin_anew_when_their_token_ends(self):
        def step(code, token):
            groups = struct.pack(">IBiQBi1sQ", 2, 0, -1, 2, 7, 1, code, 3) if code else b""
            return lambda _: (_frames.COUNTED, self.info() + struct.pack(">Q", 5) + text(token) + groups)

        self.script = [step(b"x", "t"), lambda _: error(3004, 6), step(b"b", "t"), step(None, "t"), step(b"a", "")]
        groups = self.client.dataset("d").count_by("name")
        self.assertEqual(list(groups.items()), [(None, 4), ("a", 3), ("b", 3), (kho.WITHHELD, 5)])

    def test_a_node_that_lacks_a_feature_gets_no_request(self):
        self.features = _frames.FEATURES & ~2
        self.assertRaisesRegex(kho.KhoError, "KHO-1010 node n1 has version 1", self.client.count_by, "d", "name")
        self.assertEqual(self.described, 0)

    def test_an_erasure_is_archived_when_every_archive_has_it(self):
        def encoded(value):
            if isinstance(value, dict):
                return struct.pack(">BI", 7, len(value)) + b"".join(text(k) + encoded(v) for k, v in value.items())
            if isinstance(value, list):
                return struct.pack(">BI", 6, len(value)) + b"".join(map(encoded, value))
            if isinstance(value, str):
                return struct.pack(">BI", 5, len(value)) + value.encode()
            return b"\2" if value is True else struct.pack(">Bq", 3, value)

        def terms(*silent, **member):
            answer = {"members": [{"name": "q1"}, {"archiveDays": 30, **member}], "silent": list(silent)}
            return lambda body: bodies.append(body) or (_frames.STEWARD_REPLY, encoded(answer))

        bodies = []
        lacking = [terms(), terms("n2", archivedIndex=9), terms(archivedIndex=9, cannotArchive=True)]
        for answer in lacking:
            self.script = [answer]
            self.assertFalse(self.client.await_archive("d", 9, timeout=0))
        self.script = [lambda _: (_frames.STEWARD_REPLY, encoded({"members": [{"name": "n1"}], "silent": []}))]
        self.assertFalse(self.client.await_archive("d", 9))
        self.script = [terms(archivedIndex=8), terms(archivedIndex=9), lambda _: (_frames.STEWARD_REPLY, b"\7")]
        self.assertTrue(self.client.dataset("d").await_archive(9))
        self.assertEqual(bodies[0][4:], text("") + text("erasure") + encoded({"dataset": "d", "members": True}))
        self.assertRaisesRegex(kho.KhoError, "malformed", self.client.await_archive, "d", 9)

    def test_a_duplicate_names_its_field_and_is_final_after_a_lost_attempt(self):
        duplicate = struct.pack(">HBBIHHBI", 3010, 6, 0, 0, 0, 2, 0, 0xFFFFFFFF) + bytes(8)
        self.script = [lose, lambda _: (_frames.ERROR, duplicate)]
        self.assertRaisesRegex(kho.Invalid, "KHO-3010 .*owner", self.put)
