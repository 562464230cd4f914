"""Which node a client uses: "Choosing a node" of the protocol."""

import copy
import socket
import threading
import time
from unittest import mock

import kho
from kho import _dialling, _frames, _node_choice
from test_reload import AtANode
from test_watch import error


class Choice(AtANode):
    def setUp(self):
        super().setUp()
        # On a busy machine, a later node would otherwise overtake a slow handshake.
        self.enterContext(mock.patch.object(_dialling, "_STAGGER_SECONDS", 60))

    def node(self, name, cluster=0, impaired=False, ignored=(), before=b"", refusals=()):
        """Starts a node that binds its own name. Returns its address."""

        def answer(opcode, stream, body, _):
            if opcode in ignored:
                return b""
            if opcode == _frames.PING:
                return _frames.encode_frame(_frames.PONG, 0, body)
            if opcode == _frames.BIND and refusals:
                return _frames.encode_frame(_frames.ERROR, stream, refusals.pop()[1])
            frame = self.answer(opcode, stream, body, name)
            if opcode != _frames.HELLO:
                return before + frame
            return _frames.encode_frame(
                _frames.WELCOME, 0, frame[16:-26] + bytes([cluster]) + bytes(25) + bytes([impaired])
            )

        node = copy.copy(self)
        node.answer, node.server = answer, self.enterContext(socket.create_server(("127.0.0.1", 0)))
        threading.Thread(target=node.accept, daemon=True).start()
        return f"127.0.0.1:{node.server.getsockname()[1]}"

    def connect(self, *nodes, **settings):
        files = {"certificate": "own.crt", "key": "own.key", "authority": "own.ca"}
        paths = {name: self.folder / file for name, file in files.items()}
        return self.enterContext(kho.Client(nodes, silence=60, **paths, **settings))

    def await_node(self, client, name):
        deadline = time.monotonic() + 30
        while client.principal() != name:
            self.assertLess(time.monotonic(), deadline)
            client._cluster._reload_at = client._cluster.choice._return_at = 0
            time.sleep(0.01)

    def test_a_silent_node_is_left_for_one_of_the_same_cluster_that_is_well_until_it_recovers(self):
        ignored = [_frames.BIND, _frames.PING]
        others = self.node("foreign", cluster=1), self.node("impaired", impaired=True), self.node("well")
        client = self.connect(self.node("first", ignored=ignored), *others)
        self.assertEqual(client.principal(), "well")
        ignored.clear()
        self.await_node(client, "first")

    def test_an_impaired_node_is_used_only_if_there_is_no_other(self):
        impaired = self.node("impaired", impaired=True)
        self.assertEqual(self.connect(impaired).principal(), "impaired")
        self.await_node(self.connect(impaired, self.node("well")), "well")

    def test_a_client_that_is_sent_away_comes_back_rather_than_go_to_another_cluster(self):
        own = self.node("own", before=_frames.encode_frame(0xE0, 0, (5003).to_bytes(2, "big")))
        client = self.connect(own, self.node("foreign", cluster=1))
        self.assertEqual([client.principal() for _ in range(3)], ["own"] * 3)

    def test_a_node_that_does_not_greet_leaves_the_others_time(self):
        nodes = self.node("mute", ignored=[_frames.HELLO]), self.node("well")
        self.assertEqual(self.connect(*nodes, deadline=4, connect_timeout=60).principal(), "well")

    def test_clients_spread_only_on_request(self):
        nodes = self.node("a"), self.node("b")
        for spread, names in (False, {nodes[0]}), (True, set(nodes)):
            self.assertEqual({self.connect(*nodes, spread=spread)._cluster.choice.order()[0] for _ in range(40)}, names)

    def test_a_change_of_node_is_logged_and_not_repeated_while_all_nodes_fail(self):
        first, second = (self.node(name, refusals=[error(5001, 9, 1)] * 3) for name in "ab")
        # On a busy machine, a slow node would otherwise be left for its silence.
        self.enterContext(mock.patch.object(_node_choice.NodeChoice, "overdue", return_value=60))
        client = self.connect(first, second, connect_timeout=30, deadline=60)
        with mock.patch.object(_node_choice.NodeChoice, "_STAY_SECONDS", 60), self.assertLogs("kho") as logs:
            self.assertEqual(client.as_("secret").principal(), "b")
        self.assertEqual(logs.output, [f"INFO:kho:changed from node {first} to {second}: the node answered KHO-5001"])
