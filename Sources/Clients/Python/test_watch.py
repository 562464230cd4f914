"""What `changes` does when a node waits, hangs or refuses at a moment that only a script can choose."""

import queue
import signal
import struct
import threading
from concurrent.futures import ThreadPoolExecutor

import kho
from kho import _frames
from test_changes import Scripted
from test_reload import text


def error(number, kind, retry):
    return _frames.ERROR, struct.pack(">HBBIHHBI", number, kind, retry, 0, 0xFFFF, 0, 0, 0xFFFFFFFF) + bytes(8)


class Watching(Scripted):
    """Each WATCH is answered by the next function of `script`, and later ones with rows. None lets it wait."""

    settings = {"silence": 0.7, "deadline": 30}

    def setUp(self):
        self.waits, self.opcodes, self.came = [], [], queue.Queue()
        self.pong = lambda: b""
        super().setUp()
        self.dataset = self.client.dataset("d")

    def told(self, begins=False):
        table = struct.pack(">HBxiHBxi", 1, 7, 1, 2, 7, 1)
        record = struct.pack(">BBHIQqII", 1, 0, 2, 1, 5, 0, 0, 2) + table + b"ab"
        rows = text("k") + struct.pack(">BI", 1, len(record)) + record + text("gone") + b"\0"
        return _frames.CHANGES, self.info() + struct.pack(">?I", begins, 2) + rows + b"\1" + text("next")

    def answer(self, opcode, stream, body, name):
        self.opcodes.append(opcode)
        self.came.put(opcode)
        if opcode == _frames.PING:
            return self.pong()
        if opcode != _frames.WATCH:
            return super().answer(opcode, stream, body, name)
        self.stream = stream
        self.waits.append(struct.unpack_from(">H", body, 12)[0] if body.endswith(text("p")) else None)
        answer = self.script.pop(0)() if self.script else self.told()
        return b"" if answer is None else _frames.encode_frame(answer[0], stream, answer[1])

    def until(self, opcode):
        while self.came.get(timeout=30) != opcode:
            pass

    def hold(self):
        """The next WATCH waits, at a node that answers PING."""
        self.script, self.pong = [lambda: None], lambda: _frames.encode_frame(_frames.PONG, 0, bytes(8))

    def follow(self, **more):
        threads = self.enterContext(ThreadPoolExecutor(1))
        return threads.submit(self.dataset.changes, b"p", wait=25, **more)


class Watch(Watching):
    def test_a_wait_outlasts_deadline_silence_and_reloading_and_blocks_nobody(self):
        self.hold()
        answer = self.follow(deadline=0.1)
        for opcode in (_frames.WATCH, _frames.PING, _frames.PING):
            self.until(opcode)
        self.assertEqual(self.put(), 99)
        self.install("renewed")
        self.client._cluster._reload_at = 0
        self.assertEqual(self.client.principal(), "renewed")
        self.pong = lambda: _frames.encode_frame(_frames.CHANGES, self.stream, self.told()[1])
        told = answer.result()
        self.assertEqual(told.rows, [kho.Change("k", {"name": "a", "owner": "b"}), kho.Change("gone", None)])
        self.assertEqual((told.begins, told.whole, told.position, len(self.waits)), (False, True, b"next", 1))

    def test_a_hung_node_is_left_and_the_next_attempt_gets_the_rest_of_the_wait(self):
        self.script = [lambda: None]
        self.dataset.changes(b"p", wait=25)
        self.assertIn(_frames.PING, self.opcodes)
        self.assertLessEqual(self.waits[1], self.waits[0] - 1400)

    def test_an_interrupt_cancels_the_wait_and_keeps_the_connection(self):
        def interrupt():
            self.until(_frames.WATCH)
            self.until(_frames.PING)
            signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

        def on_signal(_, frame):
            # Only the wait itself is safe to leave: elsewhere bytes may be lost, and the connection ends.
            if frame.f_code.co_name == "_ready":
                raise KeyboardInterrupt
            threading.Timer(0.01, signal.pthread_kill, (threading.main_thread().ident, signal.SIGUSR1)).start()

        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, on_signal))
        self.hold()
        threading.Thread(target=interrupt).start()
        self.assertRaises(KeyboardInterrupt, self.dataset.changes, b"p", wait=25)
        self.until(_frames.CANCEL)
        self.assertEqual((self.put(), self.opcodes.count(_frames.HELLO)), (99, 1))

    def test_closing_ends_a_wait_on_a_connection_that_was_left(self):
        self.hold()
        answer = self.follow()
        self.until(_frames.WATCH)
        self.client._cluster.leave(self.client._cluster._current)
        self.client.close()
        self.assertRaisesRegex(kho.Invalid, "closed", answer.result)

    def test_goaway_ends_a_wait_with_its_answer(self):
        self.hold()
        self.pong = lambda: (
            _frames.encode_frame(_frames.GOAWAY, 0, struct.pack(">H", 5004))
            + _frames.encode_frame(_frames.CHANGES, self.stream, self.told()[1])
        )
        self.assertEqual((self.dataset.changes(b"p", wait=25).whole, len(self.waits)), (True, 1))

    def test_a_wait_goes_on_after_throttling_an_ended_handle_and_a_renaming(self):
        self.script = [lambda: error(4001, 8, 1), lambda: error(2002, 2, 0), lambda: self.rename() or self.told()]
        told = self.client.as_("a.b.c").changes("d", b"p", 25)
        self.assertEqual(told.rows[0].record, {"title": "a", "name": "b"})
        self.assertEqual((len(self.waits), self.opcodes.count(_frames.BIND)), (4, 2))
        self.assertLess(self.waits[3], self.waits[0])

    def test_a_new_copy_is_named_by_a_new_description_under_the_same_policy(self):
        self.fields = ["name"]
        self.script = [lambda: self.fields.append("owner") or self.told(True), lambda: self.told(True)]
        self.assertEqual(self.dataset.changes(b"p").rows[0].record, {"name": "a", "owner": "b"})

    def test_changes_are_skipped_where_a_position_from_now_begins_anew(self):
        def skipped(position, from_now, begins):
            self.script = [lambda: self.told(begins)]
            return self.dataset.changes(position, from_now=from_now).skipped

        self.assertTrue(skipped(b"p", True, True))
        for other in ((None, True, True), (b"p", False, True), (b"p", True, False)):
            self.assertFalse(skipped(*other), other)

    def test_what_cannot_be_followed_is_not_sent(self):
        for wrong in ({"wait": 25.001}, {"wait": -1}, {"wait": float("nan")}, {"rows": 0}, {"rows": 4097}):
            self.assertRaises(kho.Invalid, self.dataset.changes, None, **wrong)
        for position in ("text", 600, bytes(70_000)):
            self.assertRaises(kho.Invalid, self.dataset.changes, position)
        self.assertEqual(self.waits, [])
