"""Which node to ask."""

from __future__ import annotations

import itertools
import time
from collections.abc import Iterable

from ._dialling import is_address


class NodeChoice:
    """Which node a client tries next, and how soon it leaves a silent one: "Choosing a node" in the protocol."""

    _MEMORY_SECONDS = 60
    _RETURN_SECONDS = 300
    _STAY_SECONDS = 0.5

    def __init__(self, given: list[str]) -> None:
        self._given = given
        #: Those that were given, then those that nodes have named.
        self.addresses = list(given)
        self._failed_until: dict[str, float] = {}
        self._moves, self._moves_until, self._return_at = 0, 0.0, 0.0

    def learn(self, named: Iterable[str]) -> None:
        self.addresses = self._given + [node for node in named if node not in self._given and is_address(node)]

    def order(self) -> list[str]:
        """Those that have failed lately come last."""
        now = time.monotonic()
        return sorted(self.addresses, key=lambda address: max(now, self._failed_until.get(address, 0)))

    def failed(self, address: str) -> None:
        now = time.monotonic()
        self._failed_until[address] = now + self._MEMORY_SECONDS
        if self._return_at <= now:
            self._return_at = now + self._RETURN_SECONDS

    def has_failed(self, address: str) -> bool:
        return time.monotonic() < self._failed_until.get(address, 0)

    def may_leave(self, current: str, opened: float) -> bool:
        """Whether to leave a node that cannot answer. If all others have failed too, as without a quorum, a new
        connection is kept for a while: otherwise each waiting call would cost a handshake."""
        has_stayed = time.monotonic() - opened >= self._STAY_SECONDS
        return any(each != current and (has_stayed or not self.has_failed(each)) for each in self.addresses)

    def overdue(self) -> float:
        """The seconds after which an answer, and then a PONG, is overdue. They double with each move, since the
        client's own link may be the slow part."""
        return 0.25 * (1 << min(self._moves, 8) if time.monotonic() < self._moves_until else 1)

    def left_silent_node(self) -> None:
        now = time.monotonic()
        self._moves, self._moves_until = self._moves + 1 if now < self._moves_until else 1, now + self._MEMORY_SECONDS

    def take_preferred(self, current: str) -> list[str]:
        """The addresses that were given before this one, if it is time to try them again."""
        if time.monotonic() < self._return_at:
            return []
        self._return_at = time.monotonic() + self._RETURN_SECONDS
        return list(itertools.takewhile(lambda address: address != current, self._given))
