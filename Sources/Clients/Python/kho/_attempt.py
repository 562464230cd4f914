"""A call's way through its attempts."""

from __future__ import annotations

import random
import time
from typing import NamedTuple, NoReturn

from ._connection import Connection
from ._errors import LATER, KhoError, OutcomeUnknown


class Route(NamedTuple):
    """What one attempt is sent by: a connection, the caller's handle on it, and whom that stands for."""

    connection: Connection
    handle: bytes
    principal: str


class Attempt:
    """One call's way through its attempts."""

    def __init__(self, seconds: float) -> None:
        self.until = time.monotonic() + seconds
        #: An attempt was sent of which it is not known whether it took effect.
        self.uncertain = False
        #: For the message of a timeout: what a node has said of the attempt before.
        self.earlier: list[str] = []
        self._pause = 0.01

    def wait(self, error: KhoError, at_least: float = 0) -> None:
        """Waits before the next attempt, longer each time, with chance in it; raises what the call ends with if the
        deadline would pass."""
        pause = max(at_least, self._pause * random.uniform(0.5, 1))
        self._pause = min(self._pause * 2, 1)
        if time.monotonic() + pause >= self.until:
            self.fail(error)
        self.earlier = [f"earlier: {error}"] if error._retry == LATER else []
        time.sleep(pause)

    def fail(self, error: KhoError) -> NoReturn:
        """Raises the error, unless something may have been written."""
        if self.uncertain and not isinstance(error, OutcomeUnknown):
            raise OutcomeUnknown(
                "it is not known whether the write took effect; look at the record before writing again"
            ) from error
        raise error

    def succeeded(self, seconds: float) -> None:
        """An answer came: the next trouble begins with short waits again."""
        self.until = time.monotonic() + seconds
        self.earlier = []
        self._pause = 0.01
