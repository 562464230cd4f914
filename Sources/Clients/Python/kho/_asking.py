"""Sends a request until there is an answer."""

from __future__ import annotations

import hashlib
from collections.abc import Callable

from ._answers import LAPSES, decode_description, decode_lapse, decoded
from ._attempt import Attempt, Route
from ._cluster import Cluster
from ._connection import Connection
from ._errors import (
    ELSEWHERE,
    FINAL,
    LATER,
    LOADING,
    LOW_SPACE,
    NEVER,
    SAME_SEQUENCE,
    THROTTLED,
    UNAUTHENTICATED,
    UNKNOWN_HANDLE,
    Denied,
    Invalid,
    KhoError,
    Lost,
    TimedOut,
    Unavailable,
    Violation,
    utf8,
)
from ._frames import DESCRIBE, DESCRIPTION
from ._known import Answer, Known
from ._requests import bytes16, encode_preamble


class Asker:
    """What all calls of one system share: its token, the retries, and the descriptions of its datasets."""

    def __init__(self, cluster: Cluster, token: bytes, context: tuple[bytes, bytes, bytes] = (b"", b"", b"")) -> None:
        self._cluster = cluster
        self._token = token
        self._digest = hashlib.sha256(token).digest()
        self._context = context

    def _seconds(self, deadline: float | None) -> float:
        return self._cluster.settings.deadline if deadline is None else deadline

    def _attempt(self, deadline: float | None) -> Attempt:
        return Attempt(self._seconds(deadline))

    def _ask(
        self,
        opcode: int,
        body: bytes | Callable[[], bytes],
        expected: int,
        attempt: Attempt,
        writes: bool = False,
    ) -> bytes:
        """Sends a request until there is an answer. `body`: without the handle; a function makes it for each
        attempt."""

        def send(route: Route) -> bytes:
            whole = route.handle + (body() if callable(body) else body)
            return route.connection.call(opcode, whole, expected, attempt.until)

        return self._retry(attempt, send, writes=writes)

    def _bound(self, attempt: Attempt) -> Route:
        return self._retry(attempt, lambda route: route)

    def _retry(
        self,
        attempt: Attempt,
        step: Callable[[Route], Answer],
        *,
        writes: bool = False,
        binds: bool = True,
        resume: Route | None = None,
    ) -> Answer:
        """Connects, binds the token and takes the step, until that succeeds or the call must end. Every request goes
        through here. `resume` is the route of the first attempt; each later one has a new `Route`."""
        route = resume
        while True:
            self._cluster.replace_outdated(attempt)
            connection = None
            try:
                connection = route.connection if route else self._cluster.connection(attempt.until)
                if route is None:
                    bound = connection.bind(self._token, self._digest, attempt.until) if binds else (b"", "")
                    route = Route(connection, *bound)
                return step(route)
            except Violation as error:
                attempt.uncertain |= writes and route is not None
                attempt.fail(KhoError(str(error), error.number))
            except (Lost, TimedOut) as error:
                attempt.uncertain |= writes and route is not None and error.sent
                if isinstance(error, TimedOut) or connection is None:
                    lookups = [] if connection else self._cluster.lookup_faults()
                    attempt.fail(Unavailable("; ".join(["no answer before the deadline", *lookups, *attempt.earlier])))
                self._cluster.leave(connection, str(error))
                attempt.wait(Unavailable(f"{connection.address}: {error}"))
            except KhoError as error:
                if writes and route is not None:
                    is_open = attempt.uncertain and error.number not in FINAL
                    attempt.uncertain = is_open or error._retry == SAME_SEQUENCE
                if not (self._recover(error, connection, route) if connection else error._retry != NEVER):
                    attempt.fail(error)
                attempt.wait(error, error._retry_after)
            route = None

    def _recover(self, error: KhoError, connection: Connection, route: Route | None) -> bool:
        """Drops the handle or the connection that an ERROR is about. Whether another attempt may succeed."""
        cluster = self._cluster
        if error.number in (UNKNOWN_HANDLE, UNAUTHENTICATED):
            # Another thread may have bound the token again.
            if route is not None and connection.bound.get(self._digest) == (route.handle, route.principal):
                connection.bound.pop(self._digest, None)
            if error.number == UNKNOWN_HANDLE:
                # The handle has ended, with its token or before. BIND tells which.
                return True
            if " was revoked" in error.args[0]:
                # Its successor may be on the disk. A refused token is no reason to leave the connection.
                if cluster.reload() is not connection.identity:
                    cluster.leave(connection, "the client's certificate was revoked")
                    return True
                error.args = (error.args[0] + cluster.fault,)
        is_of_node = error._retry == LATER and error.number not in (THROTTLED, LOADING, LOW_SPACE)
        if error._retry == ELSEWHERE or is_of_node and cluster.choice.may_leave(connection.address, connection.opened):
            cluster.leave(connection, f"the node answered KHO-{error.number}")
        return error._retry != NEVER

    # Datasets

    def _describe(
        self, code: str, max_age: float | None, attempt: Attempt, refusal: KhoError | None = None
    ) -> Known | str:
        """The dataset as the caller sees it, or why it sees none. The node logs a refusal for an unknown field."""
        name = utf8(code, 200, "a dataset's code")
        if not name:
            raise Invalid("a dataset's code has at least one byte")
        body = encode_preamble(0, max_age, None, self._context) + bytes16(name) + bytes(4)
        if refusal is not None and refusal._missing[0] == code:
            body += bytes(2) + bytes16(refusal._missing[1].encode(errors="replace")[:200])
        answer = self._ask(DESCRIBE, body, DESCRIPTION, attempt)
        info, datasets, _ = decoded(decode_description, answer)
        principal = self._bound(attempt).principal
        if not datasets:
            self._cluster.datasets.pop((principal, code), None)
            if lapse := decode_lapse(answer):
                return f"the caller's agreement for dataset {code!r} {LAPSES[lapse]}"
            return (
                f"there is no dataset {code!r}, or the caller sees nothing of it; "
                "describe() lists the datasets that it sees"
            )
        known = Known(datasets[0], info.policy)
        self._cluster.remember(principal, code, known)
        return known

    def _known(self, code: str, max_age: float | None, attempt: Attempt) -> Known:
        """The dataset as it was described last."""
        return self._cluster.datasets.get((self._bound(attempt).principal, code)) or self._newest(
            code, max_age, attempt
        )

    def _newest(self, code: str, max_age: float | None, attempt: Attempt, refusal: KhoError | None = None) -> Known:
        known = self._describe(code, max_age, attempt, refusal)
        if isinstance(known, str):
            raise Denied(f"the caller has no right to do this: {known}")
        return known
