"""A field that only a pause hides."""

import struct

import kho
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
        self.assertRaisesRegex(kho.Denied, "KHO-2005 .*2099", self.client.get, "d", "k", fields=["phone"])
        self.assertRaises(kho.Invalid, self.client.get, "d", "k", fields=["other"])
        self.fields.append("phone")
        self.script = [lambda _: self.batch([], 1)]
        self.assertEqual(list(self.client.scan("d", fields=["phone"])), [])

    def test_a_write_is_left_to_the_node(self):
        self.script = [lambda _: error(2005, 3)]
        self.assertRaisesRegex(kho.Denied, "KHO-2005", self.client.put, "d", "k", {"phone": "1"})
        self.assertEqual(len(self.writes), 1)
