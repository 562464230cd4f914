"""The errors that programs see, and those by which the parts of the client tell each other of a failure."""

from __future__ import annotations

import re
import unicodedata
from typing import Final


class KhoError(Exception):
    """Why a call failed. Everything that the client raises on its own account is one."""

    #: The error's number, as in KHO-2003. What the client found itself has the number that a node would give.
    number: int
    #: Which operation of a batch it is about, from 0.
    operation: int | None = None
    #: The name of the field whose value breaks a rule or is taken, or its number if the caller sees no such field.
    field: str | int | None = None
    #: The number of that rule.
    rule: int | None = None
    #: The byte of `where` at which its fault is, from 0.
    position: int | None = None
    #: The text in Vietnamese, if there is one.
    vietnamese: str = ""

    def __init__(self, text: str, number: int | None = None) -> None:
        super().__init__(text)
        self.number = number if number is not None else self._number
        self._retry = NEVER
        self._retry_after = 0.0

    _number = 1008
    _near = ""
    #: The dataset's code and the field that its description lacks, if that is the cause.
    _missing = ("", "")

    def __str__(self) -> str:
        text = f"KHO-{self.number} {self.args[0]}"
        if self.rule is not None:
            text += f": {self.field}: {_RULES.get(self.rule, f'rule {self.rule}')}"
        elif self.field is not None:
            text += f": {self.field}"
        if self.operation is not None:
            text += f" (operation {self.operation})"
        if self.position is not None:
            title, colon, reason = text.partition(": ")
            text = f"{title}, at byte {self.position}{self._near}{colon}{reason}"
        return text

    def _cite(self, where: str) -> None:
        """Adds the piece of the filter that is refused. A node does not repeat it, so that its answer is the same for a
        hidden field and an unknown one."""
        if self.position is None:
            return
        rest = utf8(where, 8192, "a condition")[self.position :].decode(errors="replace")
        piece = _PIECE.match(rest[:64])
        if piece:
            self._near = f', near "{piece[0]}"'


# The first token of a filter's rest: a text in quotation marks, a run of symbols or a word.
_PIECE: Final = re.compile(r"'[^'\x00-\x1f]*'?|[=<>!(),]+|[^\x00- '=<>!(),]+")


class Unauthenticated(KhoError):
    """The cluster refuses or does not know the certificate, or does not take the token: either may have expired."""

    _number = 2001


class Denied(KhoError):
    """The caller has no right to do this, or there is no such dataset. With the number 2005 sharing is paused."""

    _number = 2003


class NotFound(KhoError):
    """There is no record to update."""

    _number = 2004


class Conflict(KhoError):
    """The record is not in the state that `condition` asks for: read again, decide again."""

    _number = 3001


class Invalid(KhoError, ValueError):
    """The call cannot be carried out as it is: a value, a name or a condition is wrong, or something is too large.
    With the number 3009 no index serves the order; with 3010 another record has a value that must be unique;
    with 3015 the agreement requires a case number: see `stating`."""

    _number = 3005


class Unavailable(KhoError):
    """No node could do it before the deadline. Nothing was written. The same call may be made again; with the
    number 4002, an agreement's daily limit, or 4004, too many noes of `match` about one key, only after midnight in
    Vietnam."""

    _number = 5001


class OutcomeUnknown(KhoError):
    """A write was sent, and nobody can say whether it took effect: look at the record before writing again."""

    _number = 5005


NEVER, LATER, ELSEWHERE, SAME_SEQUENCE = range(4)
CLASSES: Final[dict[int, type[KhoError]]] = {
    2: Unauthenticated,
    3: Denied,
    4: NotFound,
    5: Conflict,
    6: Invalid,
    7: Invalid,
    8: Unavailable,
    9: Unavailable,
    10: Unavailable,
    11: Unavailable,
}
_RULES: Final = {
    1: "the dataset has no such field",
    2: "the field is given twice",
    3: "the value is of another kind than the field",
    4: "the decimal has another number of places than the field",
    5: "the field must have a value",
    6: "the value is longer than the field allows",
    7: "the text is not in Unicode normalisation form C, or has characters newer than Unicode 15.0",
    8: "the value is outside its kind's range",
    9: "the value is not a code of the field's code list",
    11: "a withheld or masked value cannot be stored",
}
_BAD_FRAME, BAD_CHECKSUM, FRAME_TOO_LARGE, UNSUPPORTED_VERSION = 1001, 1002, 1003, 1004
UNSUPPORTED_FLAG, UNKNOWN_OPCODE, OUT_OF_ORDER, BAD_BODY = 1005, 1006, 1007, 1008
UNAUTHENTICATED, UNKNOWN_HANDLE, INVALID_TOKEN, TOO_LARGE, THROTTLED = 2001, 2002, 3004, 3006, 4001
UNSUPPORTED = 1010
CATALOGUE_CHANGED, LOADING, LOW_SPACE, SESSION_ENDED, SEQUENCE_TOO_OLD = 3011, 4003, 5006, 6001, 6002
#: They answer the write itself, whichever attempt they come to.
FINAL: Final = frozenset((3001, 2004, 3002, 3005, 3010, CATALOGUE_CHANGED))


class Violation(Exception):
    """The node breaks the protocol; `number` is the error that says how."""

    def __init__(self, number: int) -> None:
        super().__init__(f"the node breaks the protocol (KHO-{number})")
        self.number = number


class Lost(Exception):
    """A connection ended, or takes no more requests. `sent`: the request may have been carried out."""

    def __init__(self, text: str, sent: bool, error: KhoError | None = None) -> None:
        super().__init__(text)
        self.sent = sent
        self.error = error


class TimedOut(Exception):
    def __init__(self, sent: bool) -> None:
        super().__init__("no answer before the deadline")
        self.sent = sent


def utf8(text: str, most: int, what: str) -> bytes:
    """The text in normalisation form C, as keys and values must be."""
    if not isinstance(text, str):
        raise Invalid(f"{what} must be a text, not {type(text).__name__}")
    try:
        data = (text if text.isascii() else unicodedata.normalize("NFC", text)).encode()
    except UnicodeEncodeError:
        raise Invalid(f"{what} has half a character (a lone surrogate)") from None
    if len(data) > most:
        raise Invalid(f"{what} has {len(data)} bytes; at most {most} are possible")
    return data
