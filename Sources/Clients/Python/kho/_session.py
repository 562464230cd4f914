"""The session that makes a repeated write take effect once."""

from __future__ import annotations

import threading
import time
from typing import TYPE_CHECKING

from ._answers import Body
from ._attempt import Attempt
from ._errors import Unavailable
from ._frames import OPEN_SESSION, SESSION

if TYPE_CHECKING:
    from ._asking import Asker


class Session:
    """Numbers the writes of a principal, so that each is applied once however often it is sent."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._number: int | None = None
        self._opening = False
        self._answers = 1
        self._next = 1
        #: Numbers under way, ascending.
        self._under_way: dict[int, None] = {}

    def begin(self, caller: Asker, attempt: Attempt) -> tuple[int, int]:
        """Session and number for a write. Waits while as many are under way as the cluster keeps answers of."""
        with self._changed:
            while True:
                if self._number is None and not self._opening:
                    self._open(caller, attempt)
                lowest = next(iter(self._under_way), self._next)
                if self._number is not None and self._next - lowest < self._answers:
                    self._next += 1
                    self._under_way[self._next - 1] = None
                    return self._number, self._next - 1
                if not self._changed.wait(max(0, attempt.until - time.monotonic())):
                    raise Unavailable("no answer before the deadline")

    def _open(self, caller: Asker, attempt: Attempt) -> None:
        self._opening = True
        self._changed.release()
        opened = None
        try:
            # One that was opened and whose answer was lost idles and ends by itself.
            body = Body(caller._ask(OPEN_SESSION, b"", SESSION, attempt))
            opened = body.number(8), body.number(4)
        finally:
            self._changed.acquire()
            self._opening = False
            if opened is not None:
                self._number, self._answers = opened
                self._next = 1
                self._under_way = {}
            self._changed.notify_all()

    def end(self, session: int, number: int) -> None:
        """The write is answered, or given up."""
        with self._changed:
            if session == self._number:
                self._under_way.pop(number, None)
                self._changed.notify_all()

    def over(self, session: int) -> None:
        """The cluster has ended the session: the next write opens another."""
        with self._changed:
            if session == self._number:
                self._number = None
