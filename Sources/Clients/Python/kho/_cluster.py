"""The way to a cluster that the callers of a client share."""

from __future__ import annotations

import contextlib
import copy
import itertools
import math
import threading
import time
import weakref
from typing import Final

from ._attempt import Attempt
from ._connection import Connection, Settings
from ._dialling import LOG, Race, Resolver, certificate_refusal, failure_reason
from ._errors import LATER, NEVER, Invalid, KhoError, Lost, TimedOut, Unauthenticated, Unavailable, Violation
from ._identity import Identity
from ._known import Known
from ._node_choice import NodeChoice
from ._session import Session
from ._single_flight import SingleFlight

#: How often a client that is in use reads its certificate files.
_RELOAD_SECONDS: Final = 5


class Cluster:
    """The way to a cluster that all callers of a client share: one connection, kept and made anew, and the sessions of
    writes."""

    def __init__(self, nodes: list[str], identity: Identity, settings: Settings) -> None:
        self.settings = settings
        self._nodes = nodes
        self._identity = identity
        #: Why new certificate files are not used, as the end of a sentence; empty if there are none.
        self.fault = ""
        self._reload_at = time.monotonic() + _RELOAD_SECONDS
        self._closed = False
        self.forget()

    def forget(self) -> None:
        """Begins anew, as in a child of the process that made it."""
        self._guard = threading.Lock()
        self._dialling = SingleFlight()
        self._reloading = threading.Lock()
        self._current: Connection | None = None
        #: Those that were left too: a call may still wait on one.
        self._connections: weakref.WeakSet[Connection] = weakref.WeakSet()
        self.choice = NodeChoice(self._nodes)
        self._resolver = Resolver()
        #: The newest connection, until its successor is dialled.
        self._last: Connection | None = None
        #: The newest connection, until its successor is in use.
        self._newest: Connection | None = None
        self._searching = threading.Lock()
        #: Rounds in which no node could be connected, and what the last one found.
        self._rounds = 0
        self._failure: KhoError = Unavailable("no node answers")
        self._sessions: dict[str, Session] = {}
        #: By principal and code.
        self.datasets: dict[tuple[str, str], Known] = {}

    def close(self) -> None:
        with self._guard:
            self._closed = True
            connections, self._current, self._last = list(self._connections), None, None
            self._newest = None
        for connection in connections:
            connection.close()

    @property
    def has_others(self) -> bool:
        return len(self.choice.addresses) > 1

    def lookup_faults(self) -> list[str]:
        """A sentence for each name whose lookup has failed or is late."""
        return self._resolver.faults(self.choice.addresses)

    def connection(self, until: float) -> Connection:
        """The connection. If there is none, one thread tries every address once, and all share its outcome."""
        rounds = self._rounds
        while True:
            connection = self._current
            if connection is not None and connection.usable:
                return connection
            if self._closed:
                raise Invalid("the client is closed")
            if self._rounds != rounds:
                raise copy.copy(self._failure)
            if time.monotonic() >= until:
                raise TimedOut(False)
            with self._dialling.lead(until) as leads:
                if leads and self._current is connection and (dialled := self._dial(until)):
                    return dialled

    def reload(self) -> Identity:
        """Reads the certificate files, and uses them from now on if they are new and fit. What is in use."""
        with self._reloading:
            try:
                self._identity, self.fault = self._identity.successor(), ""
            except Invalid as error:
                self.fault = f"; new certificate files are not used: {error.args[0]}"
            return self._identity

    def replace_outdated(self, attempt: Attempt) -> None:
        """When it is time, reads the certificate files and connects again if they have changed. The old connection
        stays if that fails, since the node may not trust them yet; but not if an authority has gone, which may be the
        node's."""
        if time.monotonic() < self._reload_at:
            return
        with self._dialling.lead(0) as leads:
            if not leads:
                return
            self._reload_at = time.monotonic() + _RELOAD_SECONDS
            identity, old = self.reload(), self._current
            if old is None:
                return
            if not old.authorities <= identity.authorities():
                old.close("an authority is no longer trusted")
            elif old.identity is not identity:
                # The call keeps half of its time, and begins with the node that is known to answer.
                now = time.monotonic()
                if self._dial(now + min(self.settings.connect_timeout, (attempt.until - now) / 2), old) is not None:
                    old.leave()
                self._reload_at = time.monotonic() + _RELOAD_SECONDS
            elif preferred := self.choice.take_preferred(old.address):
                self.move(old, preferred)

    def move(self, old: Connection, preferred: list[str] | None = None, if_silent: bool = False) -> None:
        """Tries other nodes on a thread, so that no call waits for that."""
        # A process that can start no thread stays where it is.
        with contextlib.suppress(RuntimeError):
            threading.Thread(target=self._move, args=(old, preferred, if_silent), name="kho-move", daemon=True).start()

    def _move(self, old: Connection, preferred: list[str] | None, if_silent: bool) -> None:
        """Goes to the first node that is of the same cluster and well: an old site may not be fenced yet."""
        if if_silent and not self._searching.acquire(blocking=False):
            return
        why = "a preferred node answers again" if preferred else f"the node is {'silent' if if_silent else 'impaired'}"
        try:
            race = self._race([node for node in preferred or self.choice.order() if node != old.address])
            while self._current is old and (old.is_silent or not if_silent):
                new = self._greet_next(race, self._identity, math.inf)
                if new is None:
                    return
                is_fit = new.welcome.cluster_id == old.welcome.cluster_id and not new.welcome.impaired
                if not is_fit or if_silent and not old.is_silent or not self._use(new, why, instead_of=old):
                    new.close()
                    continue
                if preferred is None:
                    self.choice.failed(old.address)
                if not if_silent:
                    return old.leave()
                self.choice.left_silent_node()
                return old.close("the node stopped answering")
        finally:
            if if_silent:
                self._searching.release()

    def _race(self, nodes: list[str]) -> Race:
        return Race(nodes, self._resolver, self.settings.connect_timeout)

    def _greet_next(self, race: Race, identity: Identity, until: float) -> Connection | None:
        """The next winner of the race that answers HELLO. Nodes that fail, or that it overtakes, then come last."""
        known, connection, newest = len(race.failures), None, self._newest
        while connection is None and (winner := race.winner(identity.context, until)):
            target = winner.target
            now = time.monotonic()
            # Untried targets keep half of the time.
            share = now + max(1, (until - now) / 2) if any(map(race.is_untried, race.nodes)) else until
            try:
                connection = Connection(winner, identity, self.settings, min(winner.deadline, share, until))
                if target.is_remembered and newest and connection.welcome.cluster_id != newest.welcome.cluster_id:
                    connection.close()
                    raise Lost("its last known address belongs to another cluster", False)
            except (Lost, TimedOut, Violation, OSError) as error:
                race.fail(target, error)
                connection = None
        failed = [node for node, _ in race.failures[known:]]
        if connection is not None:
            overtaken = [node for node in race.nodes[: race.nodes.index(connection.address)] if race.is_untried(node)]
            failed = [node for node in failed + overtaken if node != connection.address]
        for node in failed:
            self.choice.failed(node)
        return connection

    def _use(self, connection: Connection, why: str, instead_of: Connection | None = None) -> bool:
        """Makes it the current connection. `why` is logged if it replaces one to another node that still works."""
        with self._guard:
            if self._closed or instead_of is not None and self._current is not instead_of:
                return False
            self.choice.learn(connection.welcome.query_nodes)
            if self.has_others:
                connection.cluster = weakref.ref(self)
            old = self._newest
            self._current = self._last = self._newest = connection
            self._connections.add(connection)
        if old is not None and old.address != connection.address:
            LOG.info("changed from node %s to %s: %s", old.address, connection.address, old.why_left or why)
        return True

    def _dial(self, until: float, working: Connection | None = None) -> Connection | None:
        """One round over all nodes. With `working`, its node comes first, and only its cluster is accepted."""
        identity, last = self.reload(), working or self._last
        if working is None and last is not None:
            self._last = None
            self.choice.failed(last.address)
        race = self._race(sorted(self.choice.order(), key=lambda node: working is None or node != working.address))
        # These nodes are tried before another cluster is accepted. One that sent the client away still works.
        first = [node for node in race.nodes if last and (last.was_sent_away or not self.choice.has_failed(node))]
        foreign = None
        while connection := self._greet_next(race, identity, until):
            if last is None or connection.welcome.cluster_id == last.welcome.cluster_id:
                break
            if working is None and foreign is None:
                foreign, race.nodes = connection, first
                until = (time.monotonic() + until) / 2
            else:
                connection.close()
        if connection and foreign:
            foreign.close()
        connection = connection or foreign
        if connection is None:
            self._failure = self._round_failure(race, identity)
            self._rounds += 1
        elif not self._use(connection, "the certificate files have changed"):
            connection.close()
            return None
        elif connection.welcome.impaired and self.has_others:
            self.move(connection)
        return connection

    def _round_failure(self, race: Race, identity: Identity) -> KhoError:
        """The error of a round without a connection. If all nodes refuse `identity`, the files are read again."""
        for _, error in reversed(race.failures):
            if isinstance(error, Lost) and error.error is not None and error.error._retry == NEVER:
                return error.error
        reasons = dict.fromkeys(f"{node}: {failure_reason(error)}" for node, error in race.failures)
        text = "; ".join([*reasons, *self.lookup_faults()])
        refusals = sum(certificate_refusal(error) is not None for _, error in race.failures)
        if 0 < refusals == race.reached and not race.is_cut_short and self.reload() is identity:
            return Unauthenticated(f"no node accepts the client's certificate: {text}{self.fault}")
        failure = Unavailable(f"no node answers: {text or 'timed out'}{self.fault}")
        failure._retry = LATER
        return failure

    def leave(self, connection: Connection, why: str = "the connection was left") -> None:
        """The next request goes to another connection; what is under way on this one is still answered."""
        connection.leave(why)
        with self._guard:
            if self._current is connection:
                self._current = None

    def session(self, principal: str) -> Session:
        with self._guard:
            return self._sessions.setdefault(principal, Session())

    def remember(self, principal: str, code: str, known: Known) -> None:
        with self._guard:
            if len(self.datasets) >= 4096:
                self.datasets = dict(itertools.islice(self.datasets.items(), 2048, None))
            self.datasets[principal, code] = known
