"""A client of Kho, a shared data repository, over the protocol KHO/1.

    import kho

    with kho.Client(["10.1.0.21:7400"], certificate="system.crt", key="system.key", authority="ca.crt") as client:
        record = client.get("ho-kinh-doanh", "2400000017")
        print(record["name"], record["owner"] is kho.WITHHELD)

It needs only Python 3.11 and its standard library. Calls block; any number of threads share one client, whose
requests travel over one connection. A read is repeated at another node when its own fails. A write is repeated under
the same number, so that the cluster applies it once. The logger `kho` reports each change of node, and slow or failed
lookups of names, at the level INFO.
"""

from ._client import Caller, Client, DatasetCalls
from ._contexts import context
from ._errors import Conflict, Denied, Invalid, KhoError, NotFound, OutcomeUnknown, Unauthenticated, Unavailable
from ._values import (
    MASKED,
    WITHHELD,
    Action,
    Change,
    Changes,
    Dataset,
    Delete,
    Erase,
    Field,
    Hidden,
    MatchAnswer,
    Put,
    Record,
    Sensitivity,
    Sharing,
    Update,
    Value,
    quote,
)
from ._version import __version__ as __version__

__all__ = [
    "Action",
    "Caller",
    "Change",
    "Changes",
    "Client",
    "Conflict",
    "Dataset",
    "DatasetCalls",
    "Delete",
    "Denied",
    "Erase",
    "Field",
    "Hidden",
    "Invalid",
    "KhoError",
    "MASKED",
    "MatchAnswer",
    "NotFound",
    "OutcomeUnknown",
    "Put",
    "Record",
    "Sensitivity",
    "Sharing",
    "Unauthenticated",
    "Unavailable",
    "Update",
    "Value",
    "WITHHELD",
    "context",
    "quote",
]

# A traceback shows the name by which a program catches the error.
for _error in (KhoError, *KhoError.__subclasses__()):
    _error.__module__ = __name__
