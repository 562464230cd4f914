"""What the client does when the catalogue changes or a node stalls at a moment that only a script can choose."""

import struct
import threading
from unittest import mock

import kho
from kho import _answers, _attempt, _errors, _frames
from test_reload import AtANode, text


def error(number, kind):
    return _frames.ERROR, struct.pack(">HBBIHHBI", number, kind, 0, 0, 0xFFFF, 0, 0, 0xFFFFFFFF) + bytes(8)


class Scripted(AtANode):
    """A node with one dataset of texts. The next function of `script`, if any, answers each write or read."""

    def setUp(self):
        self.fields, self.policy = ["name", "owner"], 10
        self.script, self.writes, self.described = [], [], 0
        super().setUp()

    def rename(self):
        self.fields, self.policy = ["title", "name"], 11

    def info(self):
        return struct.pack(">QQIIQ", self.policy, self.policy, 0, 1, 0)

    def answer(self, opcode, stream, body, name):
        if opcode in (_frames.HELLO, _frames.BIND):
            return super().answer(opcode, stream, body, name)
        if opcode == _frames.PUT:
            # Sequence number, first field, and the policy index that it was described at.
            self.writes.append(struct.unpack_from(">Q13xH", body, 17) + struct.unpack(">Q", body[-8:]))
        if opcode in (_frames.PUT, _frames.SCAN, _frames.COUNT, _frames.MATCH, _frames.STEWARD) and self.script:
            kind, answer = self.script.pop(0)(body)
        elif opcode in (_frames.PUT, _frames.BATCH):
            kind, answer = _frames.WRITTEN, self.info() + struct.pack(">Q", 99)
        elif opcode == _frames.OPEN_SESSION:
            kind, answer = _frames.SESSION, struct.pack(">QIQ", 77, 1024, 3_600_000)
        elif opcode == _frames.DESCRIBE:
            kind, answer = _frames.DESCRIPTION, self.description()
        else:
            return b""
        return _frames.encode_frame(kind, stream, answer)

    def description(self):
        self.described += 1
        head = struct.pack(">HI", 1, 7) + text("d") * 4 + struct.pack(">BBIH", 1, 63, 1, len(self.fields))
        fields = [
            struct.pack(">H", place + 1) + text(name) * 2 + bytes((7, 0, 0, 1)) + bytes(8)
            for place, name in enumerate(self.fields)
        ]
        return self.info() + head + b"".join(fields) + b"\0"

    def batch(self, keys, progress):
        table = struct.pack(">HBxiHBxi", 1, 7, 1, 2, 7, 1)
        record = struct.pack(">BBHIQqII", 1, 0, 2, 1, 5, 0, 0, 2) + table + b"ab"
        rows = b"".join(text(key) + struct.pack(">I", len(record)) + record for key in keys)
        return _frames.SCAN_BATCH, self.info() + struct.pack(">I", len(keys)) + rows + bytes((progress,)) + text("t")

    def put(self):
        return self.client.put("d", "k", {"name": "a"})


class Changes(Scripted):
    def lose(self, _):
        self.rename()
        raise OSError("the connection ends")

    def test_a_write_by_old_names_is_made_again_also_after_a_lost_attempt(self):
        self.script = [self.lose, lambda _: error(3011, 5)]
        self.assertEqual(self.put(), 99)
        self.assertEqual(self.writes, [(1, 1, 10), (1, 1, 10), (2, 2, 11)])

    def test_a_write_that_may_have_been_applied_is_not_made_again(self):
        self.script = [self.lose, lambda _: error(2003, 3)]
        self.assertRaises(kho.OutcomeUnknown, self.put)
        self.assertEqual(self.writes, [(1, 1, 10), (1, 1, 10)])

    def test_a_timeout_keeps_the_reason_that_a_node_gave(self):
        head = struct.pack(">HBBIHHBI", 5001, 9, 1, 0, 0xFFFF, 0, 0, 0xFFFFFFFF)
        refusal = _answers.decode_error(head + text("unavailable") + text("") * 2 + text("run kho cluster upgrade"))
        step = mock.Mock(side_effect=[refusal, _errors.TimedOut(False)])
        reason = "deadline; earlier: KHO-5001 .*run kho cluster upgrade"
        self.assertRaisesRegex(kho.Unavailable, reason, self.client._retry, _attempt.Attempt(30), step)

    def scan(self, second):
        def rest(body):
            self.assertIn(text("k1"), body)
            return self.batch(["k1", "k2"], 1)

        self.script = [lambda _: self.batch(["k1"], 2), lambda _: self.rename() or second(), rest]
        found = [(each.key, dict(each)) for each in self.client.scan("d")]
        self.assertEqual(found, [("k1", {"name": "a", "owner": "b"}), ("k2", {"title": "a", "name": "b"})])

    def test_a_scan_goes_on_by_the_new_names(self):
        self.scan(lambda: self.batch(["k2"], 1))

    def test_a_scan_goes_on_when_its_token_has_ended(self):
        self.scan(lambda: error(3004, 6))


class Stall(Scripted):
    settings = {"silence": 0.2, "deadline": 60}

    def test_a_write_is_repeated_when_ping_cannot_pass_a_large_frame(self):
        self.put()
        writing, repeated = self.client._cluster._current._writing, threading.Event()

        def stall(_):
            # As another thread does while the node takes nothing of its frame.
            with writing:
                repeated.wait(60)
            raise OSError("the connection has ended")

        self.script = [stall]
        try:
            self.assertEqual(self.put(), 99)
        finally:
            repeated.set()
        self.assertEqual(self.writes[1:], [(2, 1, 10), (2, 1, 10)])
