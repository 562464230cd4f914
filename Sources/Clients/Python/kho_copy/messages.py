"""Messages in English or Vietnamese, failures and exit statuses."""

import enum
import os
import sys

import kho


class Exit(enum.IntEnum):
    """Exit statuses. Those from 64 on are of sysexits.h, as in `kho`."""

    FAILURE = 1
    REVOKED = 3
    USAGE = 64
    UNAVAILABLE = 69
    DATABASE = 74
    LATER = 75
    DENIED = 77
    CONFIGURATION = 78
    INTERRUPTED = 130


class Failure(Exception):
    """Ends the command with a message and an exit status."""

    def __init__(self, status: Exit, english: str, vietnamese: str) -> None:
        super().__init__(localized(english, vietnamese))
        self.status = status


class Transient(Failure):
    """A failure after which `--follow` tries again."""


class Violation(Failure):
    """An index or a constraint of the user's refuses rows."""


def localized(english: str, vietnamese: str) -> str:
    """The text in the language of KHO_LANG or of the locale."""
    languages = filter(None, map(os.environ.get, ("KHO_LANG", "LC_ALL", "LC_MESSAGES", "LANG")))
    return vietnamese if next(languages, "").lower().startswith("vi") else english


def wordings(error: kho.KhoError) -> tuple[str, str]:
    """An error of the client in both languages. Its details exist in English only."""
    return str(error), f"{error.vietnamese} ({error})" if error.vietnamese else str(error)


def report(english: str, vietnamese: str = "") -> None:
    """Writes one line to standard error. Names come from others, so control characters are escaped."""
    line = " ".join(localized(english, vietnamese or english).split())
    print("kho-copy:", "".join(each if each.isprintable() else ascii(each)[1:-1] for each in line), file=sys.stderr)
