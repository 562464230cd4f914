"""How a client reaches a node: "Dialling" of the protocol, and rule 8 of "Choosing a node"."""

import collections
import copy
import math
import select
import socket
import ssl
import subprocess
import threading
import time
from unittest import mock

import kho
from kho import _attempt, _cluster, _connection, _dialling, _frames, _identity, _node_choice, _single_flight
from test_reload import AtANode

FIRST, SECOND, THIRD = "127.0.0.1", "127.0.0.2", "127.0.0.3"


class Clock:
    """Replaces the module `time` in the client. It advances only by a sleep, and by `step` at each reading."""

    def __init__(self, step):
        self.step = step
        self.now = time.monotonic()
        self.bound = self.now + 120

    def monotonic(self):
        assert time.monotonic() < self.bound, "the client waits for a time that never comes"
        self.now += self.step
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    def __getattr__(self, name):
        return getattr(time, name)


class WithNames(AtANode):
    """Nodes at one port of several addresses, and a resolver that answers from `names`."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        names = f"URI:kho://test/node/-/n1,DNS:a.test,DNS:b.test,IP:{FIRST},IP:{SECOND},IP:{THIRD}"
        command = "openssl req -x509 -key node.key -subj /CN=node -CA ca.crt -CAkey ca.key -out node.crt"
        command += f" -addext subjectAltName={names}"
        subprocess.run(command.split(), cwd=cls.folder, check=True, capture_output=True)

    def setUp(self):
        super().setUp()
        # Bound without listening, so that it refuses connections until a test starts a node there.
        self.reserved = self.enterContext(socket.socket())
        self.reserved.bind((FIRST, 0))
        self.port = self.reserved.getsockname()[1]
        #: A name without an entry fails. One in `late` waits for `answered`.
        self.names, self.late, self.answered = {}, set(), threading.Event()
        self.addCleanup(self.end_lookups)
        self.lookups, self.accepted, self.clusters = collections.Counter(), collections.Counter(), {}
        real = socket.getaddrinfo

        def look_up(host, *arguments, **options):
            if not host.endswith(".test"):
                return real(host, *arguments, **options)
            self.lookups[host] += 1
            if host in self.late:
                self.answered.wait()
            if host not in self.names:
                raise socket.gaierror(socket.EAI_AGAIN, "no name server answers")
            return [each for address in self.names[host] for each in real(address, *arguments, **options)]

        self.enterContext(mock.patch.object(socket, "getaddrinfo", look_up))

    def end_lookups(self):
        """A lookup that outlived its test would write to the log of the next."""
        self.answered.set()
        for thread in threading.enumerate():
            if thread.name == "kho-lookup":
                thread.join(20)

    def listen(self, host, backlog=16):
        if host != FIRST:
            return self.enterContext(socket.create_server((host, self.port), backlog=backlog))
        self.reserved.listen(backlog)
        return self.reserved

    def node(self, host, authority="ca", on_accept=lambda: None):
        """Starts a node that binds its own address as the principal. Without an authority it closes at once."""

        def answer(opcode, stream, body, _):
            frame = self.answer(opcode, stream, body, host)
            if opcode != _frames.HELLO:
                return frame
            return _frames.encode_frame(
                _frames.WELCOME, 0, frame[16:-26] + bytes([self.clusters.get(host, 0)]) + bytes(25)
            )

        def serve(plain):
            self.accepted[host] += 1
            on_accept()
            AtANode.serve(node, plain) if authority else plain.close()

        node = copy.copy(self)
        node.answer, node.serve, node.server = answer, serve, self.listen(host)
        # Closing alone leaves it listening while a thread is in `accept`, and a later test may get the same port.
        self.addCleanup(node.server.shutdown, socket.SHUT_RDWR)
        files = "node.crt", "node.key", f"{authority or 'ca'}.crt"
        node.tls = _identity._context(ssl.PROTOCOL_TLS_SERVER, *(self.folder / file for file in files))
        node.tls.verify_mode = ssl.CERT_REQUIRED
        threading.Thread(target=node.accept, daemon=True).start()

    def drop_packets(self, host):
        """Fills the queue of a listener."""
        listener = self.listen(host, backlog=0)
        self.enterContext(socket.create_connection((host, self.port)))
        select.select([listener], [], [], 20)

    def never_overtake(self):
        """Only a failure starts the next attempt, however slow the machine is."""
        self.enterContext(mock.patch.object(_dialling, "_STAGGER_SECONDS", 60))

    def clock(self, step=0):
        clock = Clock(step)
        for module in (_attempt, _cluster, _connection, _dialling, _node_choice, _single_flight):
            self.enterContext(mock.patch.object(module, "time", clock))
        return clock

    def after(self, owner, method, action):
        """Calls `action` with the method's arguments whenever the method has returned."""
        real = getattr(owner, method)

        def wrapper(*arguments):
            result = real(*arguments)
            action(*arguments)
            return result

        self.enterContext(mock.patch.object(owner, method, wrapper))

    def connect(self, *hosts, deadline=20, connect_timeout=60):
        files = {"certificate": "own.crt", "key": "own.key", "authority": "own.ca"}
        paths = {name: self.folder / file for name, file in files.items()}
        nodes = [f"{host}:{self.port}" for host in hosts]
        return self.enterContext(kho.Client(nodes, deadline=deadline, connect_timeout=connect_timeout, **paths))

    def again(self, client):
        """The address of the node that a new connection reaches."""
        if client._cluster._current:
            client._cluster.leave(client._cluster._current)
        return client._bound(_attempt.Attempt(20)).principal


class Dialling(WithNames):
    def test_the_second_address_of_a_name_overtakes_the_first(self):
        self.drop_packets(SECOND)
        self.node(FIRST)
        self.names["a.test"] = [SECOND, FIRST]
        self.assertEqual(self.connect("a.test").principal(), FIRST)

    def test_an_overtaken_node_comes_last(self):
        self.drop_packets(FIRST)
        self.node(SECOND)
        client = self.connect(FIRST, SECOND, THIRD)
        self.assertEqual(client.principal(), SECOND)
        self.assertEqual(client._cluster.choice.order()[0], f"{SECOND}:{self.port}")

    def test_a_later_node_is_not_dialled(self):
        self.never_overtake()
        self.node(FIRST)
        self.node(SECOND)
        self.assertEqual((self.connect(FIRST, SECOND).principal(), self.accepted), (FIRST, {FIRST: 1}))

    def test_handshakes_without_an_answer_are_overtaken_and_closed(self):
        frozen = [self.listen(FIRST), self.listen(SECOND)]
        self.node(THIRD, on_accept=lambda: [select.select([listener], [], [], 20) for listener in frozen])
        self.names["a.test"] = [FIRST, SECOND]
        client = self.connect("a.test", THIRD)
        with mock.patch.object(_dialling.Race, "fail", autospec=True, side_effect=_dialling.Race.fail) as fail:
            self.assertEqual((client.principal(), fail.call_count), (THIRD, 0))
        self.assertEqual(client._cluster.choice.order()[-1], f"a.test:{self.port}")
        for listener in frozen:
            with listener.accept()[0] as loser:
                loser.settimeout(20)
                while loser.recv(1 << 16):
                    pass

    def test_a_slow_handshake_may_still_win(self):
        overtaking = self.listen(SECOND)
        self.node(FIRST, on_accept=lambda: select.select([overtaking], [], [], 20))
        self.assertEqual((self.connect(FIRST, SECOND).principal(), self.accepted), (FIRST, {FIRST: 1}))
        self.assertTrue(select.select([overtaking], [], [], 0)[0])

    def test_a_handshake_has_the_time_for_connecting(self):
        self.listen(FIRST)
        with self.assertRaisesRegex(kho.Unavailable, "accepted the connection but did not answer"):
            self.connect(FIRST, connect_timeout=0.2)._cluster.connection(math.inf)

    def test_the_next_address_follows_a_failure_at_once(self):
        self.never_overtake()
        self.node(FIRST, authority=None)
        self.node(SECOND)
        self.names["a.test"] = [THIRD, FIRST, SECOND]
        self.assertEqual((self.connect("a.test").principal(), self.accepted), (SECOND, {FIRST: 1, SECOND: 1}))

    def test_a_name_waits_for_no_other_and_has_one_lookup_in_flight(self):
        self.node(FIRST)
        self.names["b.test"], self.late = [FIRST], {"a.test"}
        client = self.connect("a.test", "b.test")
        self.assertEqual([self.again(client) for _ in range(3)], [FIRST] * 3)
        self.assertEqual(self.lookups["a.test"], 1)

    def test_a_late_lookup_does_not_keep_a_node_from_being_tried_again(self):
        self.node(FIRST, authority=None, on_accept=lambda: self.accepted[FIRST] == 3 and self.answered.set())
        self.node(SECOND)
        self.names["a.test"], self.late = [SECOND], {"a.test"}
        self.assertEqual(self.connect(FIRST, "a.test").principal(), SECOND)

    def test_a_lookup_may_take_longer_than_connecting(self):
        self.node(FIRST)
        self.names["a.test"], self.late = [FIRST], {"a.test"}
        clock = self.clock()

        def answer_late(_):
            if not self.answered.is_set():
                clock.sleep(2)
                self.answered.set()

        self.after(_dialling._Lookup, "log_fault", answer_late)
        self.assertEqual(self.connect("a.test", connect_timeout=1).principal(), FIRST)
        self.assertEqual((self.lookups["a.test"], self.accepted), (1, {FIRST: 1}))

    def test_remembered_addresses_serve_only_while_the_lookup_fails_or_is_late(self):
        self.node(FIRST)
        self.node(SECOND)
        client = self.connect("a.test")
        with mock.patch.object(_dialling._Lookup, "is_late", False):
            for address in FIRST, SECOND:
                self.names["a.test"] = [address]
                self.assertEqual(self.again(client), address)
            self.names.clear()
            self.assertEqual(self.again(client), SECOND)
        self.late.add("a.test")
        self.assertEqual(self.again(client), SECOND)

    def test_remembered_addresses_do_not_lead_to_another_cluster(self):
        self.node(FIRST)
        self.names["a.test"] = [FIRST]
        client = self.connect("a.test")
        with mock.patch.object(_dialling._Lookup, "is_late", False):
            client.principal()
        self.clusters[FIRST], self.late = 1, {"a.test"}
        client._cluster.leave(client._cluster._current)
        with self.assertRaisesRegex(kho.Unavailable, "another cluster.*lookup of a.test"):
            client._cluster.connection(math.inf)
        self.answered.set()
        self.assertEqual(self.again(client), FIRST)

    def test_errors_and_logs_name_the_lookup(self):
        self.late.add("b.test")
        clock = self.clock()
        for name, step, fault in ("a.test", 0, "failed: no name server"), ("b.test", 0.01, "has had no answer"):
            clock.step = step
            said = f"lookup of {name} {fault}"
            with self.assertLogs("kho") as logs, self.assertRaisesRegex(kho.Unavailable, said):
                self.connect(name, deadline=2).principal()
            self.assertEqual([said in line for line in logs.output], [True])

    def test_a_failed_lookup_is_named_while_the_next_is_in_flight(self):
        clock = self.clock()
        client = self.connect("a.test")
        self.assertRaises(kho.Unavailable, client._cluster.connection, math.inf)
        self.late.add("a.test")
        self.after(_dialling._Lookup, "log_fault", lambda _: clock.sleep(0.1))
        with self.assertRaisesRegex(kho.Unavailable, "lookup of a.test failed"):
            client._cluster.connection(clock.now + 0.05)

    def test_a_call_that_waits_for_the_dialling_of_another_names_the_lookup(self):
        self.late.add("a.test")
        client = self.connect("a.test", deadline=0.5)
        client._cluster._resolver.look_up("a.test")
        with client._cluster._dialling.lead(0), self.assertRaisesRegex(kho.Unavailable, "deadline.*lookup of a.test"):
            client.principal()


class RefusedCertificate(WithNames):
    def test_each_node_is_tried_once(self):
        self.never_overtake()
        self.node(FIRST, "other-ca")
        self.node(SECOND, "other-ca")
        with self.assertRaisesRegex(kho.Unauthenticated, "KHO-2001.*another authority issued it"):
            self.connect(FIRST, THIRD, SECOND).principal()
        self.assertEqual(self.accepted, {FIRST: 1, SECOND: 1})

    def test_another_node_may_accept_it(self):
        self.node(FIRST, "other-ca")
        self.node(SECOND)
        self.assertEqual(self.connect(FIRST, SECOND).principal(), SECOND)

    def test_a_node_that_fails_otherwise_is_tried_again(self):
        self.node(FIRST, "other-ca")
        self.node(SECOND, authority=None)
        self.clock()
        self.assertRaises(kho.Unavailable, self.connect(FIRST, SECOND, deadline=0.3).principal)
        self.assertGreater(self.accepted[SECOND], 1)

    def assert_cut_short(self, client):
        with self.assertRaisesRegex(kho.Unavailable, "another authority issued it"):
            client.principal()

    def test_a_node_that_the_deadline_leaves_untried_may_accept_it(self):
        self.node(FIRST, "other-ca")
        self.node(SECOND)
        clock = self.clock()
        self.after(_dialling.Race, "fail", lambda *_: clock.sleep(20))
        self.assert_cut_short(self.connect(FIRST, SECOND))

    def test_a_node_whose_lookup_the_deadline_cuts_short_may_accept_it(self):
        self.node(FIRST, "other-ca")
        self.late.add("a.test")
        clock = self.clock()
        self.after(_dialling.Race, "fail", lambda *_: clock.sleep(0.2))
        self.assert_cut_short(self.connect(FIRST, "a.test", deadline=0.1))

    def reach_deadline_at_second(self, seconds):
        """A client whose deadline passes this long after it has begun to connect to SECOND, before it polls."""
        self.node(FIRST, "other-ca")
        clock = self.clock()
        self.after(
            _dialling.Race, "_start", lambda _, target, __: target.node.startswith(SECOND) and clock.sleep(seconds)
        )
        return self.connect(FIRST, SECOND, deadline=seconds)

    def test_a_node_that_was_dialled_just_before_the_deadline_may_accept_it(self):
        self.drop_packets(SECOND)
        self.assert_cut_short(self.reach_deadline_at_second(0.2))

    def test_a_node_whose_connection_was_not_polled_may_accept_it(self):
        listener = self.listen(SECOND)
        self.after(_dialling.Handshake, "connect", lambda handshake: select.select([], [handshake.tcp], [], 20))
        self.assert_cut_short(self.reach_deadline_at_second(5))
        self.assertTrue(select.select([listener], [], [], 20)[0])

    def test_a_node_that_drops_packets_until_the_deadline_is_not_reached(self):
        self.drop_packets(SECOND)
        self.assertRaises(kho.Unauthenticated, self.reach_deadline_at_second(5).principal)

    def test_the_last_node_may_refuse_it_at_the_deadline(self):
        self.node(FIRST, "other-ca")
        clock = self.clock()
        self.after(_dialling.Race, "fail", lambda *_: clock.sleep(20))
        self.assertRaises(kho.Unauthenticated, self.connect(FIRST).principal)

    def test_files_that_were_renewed_meanwhile_are_used(self):
        def renew():
            if self.accepted[FIRST] == 1:
                self.install("foreign", authorities=["ca", "other-ca"])

        self.node(FIRST, "other-ca", on_accept=renew)
        self.assertEqual((self.connect(FIRST).principal(), self.accepted), (FIRST, {FIRST: 2}))

    def test_a_write_that_was_sent_stays_unknown(self):
        self.node(FIRST, "other-ca")
        attempt = _attempt.Attempt(20)
        attempt.uncertain = True
        with self.assertRaises(kho.OutcomeUnknown) as raised:
            self.connect(FIRST)._ask(_frames.PUT, b"", _frames.WRITTEN, attempt, writes=True)
        self.assertIsInstance(raised.exception.__cause__, kho.Unauthenticated)
