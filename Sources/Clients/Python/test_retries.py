"""Retries, and what threads that share a connection do to each other."""

import contextlib
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import kho
from kho import _connection, _frames
from test_watch import Watching, error


class Sharing(Watching):
    settings = {"silence": 60, "deadline": 30, "connect_timeout": 30}

    def begin(self, opcode=_frames.GET):
        """Begins a request, and does not wait for an answer."""
        return self.client._cluster._current.begin(opcode, b"", time.monotonic() + 2)

    def test_no_thread_waits_for_the_writer_and_their_frames_are_written_together(self):
        self.put()
        connection = self.client._cluster._current
        with connection._writing:
            for _ in range(50):
                self.begin()
        with mock.patch.object(connection, "_push", wraps=connection._push) as push:
            self.put()
        self.assertEqual((push.call_count, self.opcodes.count(_frames.GET)), (1, 50))

    def test_a_write_that_times_out_in_the_queue_is_never_sent(self):
        self.put()
        with self.client._cluster._current._writing:
            for name in ("a", "a" * 100_000):
                self.assertRaises(kho.Unavailable, self.client.put, "d", "k", {"name": name}, deadline=0.01)
        self.put()
        self.assertEqual((len(self.writes), self.opcodes.count(_frames.CANCEL)), (2, 0))

    def test_threads_connect_and_bind_a_token_once(self):
        together = threading.Barrier(30)

        def ask(_):
            together.wait()
            return self.client.as_("a.b.c").principal()

        with ThreadPoolExecutor(30) as threads:
            self.assertEqual(set(threads.map(ask, range(30))), {"first"})
        self.assertEqual(self.opcodes, [_frames.HELLO, _frames.BIND])

    def test_cancel_precedes_the_next_request_of_its_stream(self):
        self.put()
        connection, request, frame = self.client._cluster._current, self.begin(), _frames.encode_frame

        def overtake(opcode, stream, body):
            if opcode == _frames.CANCEL:
                connection._take(_frames.RECORD, 0, stream, b"")
                self.assertEqual(self.begin().stream, stream)
            return frame(opcode, stream, body)

        with mock.patch.object(_connection, "encode_frame", overtake):
            connection.abandon(request)
        self.put()
        self.assertEqual(self.opcodes[-4:], [_frames.GET, _frames.CANCEL, _frames.GET, _frames.PUT])

    def test_a_finished_scan_gives_no_credit_to_the_next_request_of_its_stream(self):
        self.put()
        connection, scan = self.client._cluster._current, self.begin(_frames.SCAN)
        connection._take(_frames.SCAN_BATCH, 0, scan.stream, self.batch([], 1)[1])
        self.assertEqual(self.begin(_frames.SCAN).stream, scan.stream)
        connection.grant(scan, time.monotonic() + 30)
        self.put()
        self.assertNotIn(_frames.SCAN_CREDIT, self.opcodes)


class Retries(Watching):
    settings = {"silence": 60, "deadline": 30, "connect_timeout": 30}
    #: The opcode whose next request fails, and its ERROR; None loses the connection.
    failure = (None, None)

    def answer(self, opcode, stream, body, name):
        if opcode != self.failure[0]:
            return super().answer(opcode, stream, body, name)
        refusal, self.failure = self.failure[1], (None, None)
        if refusal is None:
            raise OSError("the connection ends")
        return _frames.encode_frame(_frames.ERROR, stream, refusal[1])

    def test_every_kind_of_request_outlasts_every_kind_of_failure(self):
        calls = {
            _frames.BIND: (lambda caller: caller.principal(), None),
            _frames.DESCRIBE: (lambda caller: caller.describe("d"), None),
            _frames.SCAN: (lambda caller: list(caller.scan("d")), self.batch(["k"], 1)),
            _frames.COUNT: (lambda caller: caller.count("d") == 0, (_frames.COUNTED, self.info() + bytes(10))),
            _frames.WATCH: (lambda caller: caller.changes("d", b"p"), self.told()),
            _frames.PUT: (
                lambda caller: caller.put("d", "k", {"name": "a"}),
                (_frames.WRITTEN, self.info() + b"\1" * 8),
            ),
        }
        for index, refusal in enumerate([None, error(2002, 2, 0), error(5001, 9, 1), error(5003, 9, 2)]):
            for opcode, (call, answer) in calls.items():
                with self.subTest(opcode=opcode, refusal=index):
                    self.failure, self.script = (opcode, refusal), [mock.Mock(return_value=answer)]
                    self.assertTrue(call(self.client.as_(f"token{index}")))
                    self.assertEqual(self.failure, (None, None))

    def test_a_lost_erasure_stays_unknown_at_a_node_that_lacks_features(self):
        self.put()
        self.failure, self.features = (_frames.DELETE, None), 0
        self.assertRaises(kho.OutcomeUnknown, self.client.erase, "d", "k")

    def test_a_scan_that_is_left_is_cancelled(self):
        self.script = [lambda _: self.batch(["k"], 0)]
        with contextlib.closing(self.client.scan("d")) as scan:
            next(scan)
        self.until(_frames.CANCEL)
