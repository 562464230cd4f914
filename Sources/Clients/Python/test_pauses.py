"""A field that only a pause hides."""

import struct

import kho
from kho import _frames
from test_changes import Scripted, error
from test_reload import text


class PausedField(Scripted):
    def description(self):
        if "phone" in self.fields:
            return super().description()
        phone = struct.pack(">H", 3) + text("phone") * 2 + bytes((7, 0, 0, 1)) + bytes(8)
        paused = struct.pack(">HI", 1, 7) + text("2099-01-01T17:00:00Z") + struct.pack(">BH", 0, 1) + phone
        return super().description() + bytes(6) + paused

    def test_a_read_names_the_pause_until_it_ends(self):
        refusal = _frames.ERROR, error(2005, 3)[1][:-2] + text("until 2099")
        # The node is asked, so that it logs the refusal. If it answers, the field is still not taken for null.
        self.script = [lambda _: refusal, lambda _: self.batch(["k"], 1)]
        for _ in range(2):
            self.assertRaisesRegex(kho.Denied, "KHO-2005 .*2099", list, self.client.scan("d", fields=["phone"]))
        self.assertEqual(self.script, [])
        self.assertRaises(kho.Invalid, self.client.get, "d", "k", fields=["other"])
        self.fields.append("phone")
        self.script = [lambda _: self.batch([], 1)] * 2
        self.assertEqual(list(self.client.scan("d", fields=["phone"])), [])

    def test_a_write_is_left_to_the_node(self):
        self.script = [lambda _: error(2005, 3)]
        self.assertRaisesRegex(kho.Denied, "KHO-2005", self.client.put, "d", "k", {"phone": "1"})
        self.assertEqual(len(self.writes), 1)


class AnnouncedPause(Scripted):
    write_only = bytes(2)

    def description(self):
        summary = bytes(42) + struct.pack(">qq", 1, 2) + text("reason") + b"\0"
        return super().description() + self.write_only + struct.pack(">HII", 1, 7, len(summary)) + summary

    def test_a_field_goes_and_comes_back_under_the_same_policy(self):
        self.script = [lambda _: self.batch(["k"], 1)] * 5
        for self.fields in (["name", "owner", "phone"], ["name", "owner"], ["name", "owner", "phone"]):
            self.assertEqual([list(each) for each in self.client.scan("d")], [self.fields])

    def test_the_summary_is_read_after_write_only_fields(self):
        self.write_only = struct.pack(">HIHH", 1, 7, 1, 2)
        [dataset] = self.client.describe("d")
        self.assertEqual([each.write_only for each in dataset.fields], [False, True])
        self.assertTrue(dataset.has_pause)
