"""The classes through which programs call."""

from __future__ import annotations

import functools
import os
import random
import sys
import weakref
from collections.abc import Iterable

from ._cluster import Cluster
from ._connection import Settings
from ._dialling import split_address
from ._errors import Invalid, utf8
from ._identity import Identity
from ._reading import Reader
from ._requests import encode_hello
from ._writing import Writer


class Caller(Reader, Writer):
    """Reads and writes for one system: `Client` for that of its certificate, `Client.as_` for others.

    Every call takes `deadline`, the seconds that it may last, retries included; of a scan or a count, each step.
    `fields` are names; without them a record has every field that the caller sees. `max_age` allows an answer from a
    node's own copy, so many seconds old at most; it has an effect for open datasets.
    """

    def stating(self, purpose: str = "", case: str = "", end_user: str = "") -> Caller:
        """The same caller, who says for what and for whom it asks. The log keeps the first 200 bytes of the purpose."""
        kept = utf8(purpose, sys.maxsize, "a purpose")[:200].decode(errors="ignore").encode()
        context = kept, utf8(case, 200, "a case"), utf8(end_user, 200, "an end user")
        return Caller(self._cluster, self._token, context)

    def dataset(self, code: str) -> DatasetCalls:
        """This caller's calls for one dataset. Asks no node."""
        return DatasetCalls(self, code)

    def principal(self, *, deadline: float | None = None) -> str:
        """Whom the cluster takes the caller for: `role/agency/system`."""
        return self._bound(self._attempt(deadline)).principal

    def cluster(self, *, deadline: float | None = None) -> tuple[str, str]:
        """The name and the id of the cluster that answers. A restored or recovered cluster has a new id."""
        welcome = self._retry(self._attempt(deadline), lambda route: route.connection.welcome, binds=False)
        return welcome.cluster, welcome.cluster_id.hex()


class DatasetCalls:
    """The calls of a `Caller` without their first argument: `client.dataset("xa").get("07600")`."""

    def __init__(self, caller: Caller, code: str) -> None:
        self.code = code
        self.get = functools.partial(caller.get, code)
        self.get_many = functools.partial(caller.get_many, code)
        self.match = functools.partial(caller.match, code)
        self.match_answer = functools.partial(caller.match_answer, code)
        self.count = functools.partial(caller.count, code)
        self.count_by = functools.partial(caller.count_by, code)
        self.scan = functools.partial(caller.scan, code)
        self.dataframe = functools.partial(caller.dataframe, code)
        self.changes = functools.partial(caller.changes, code)
        self.put = functools.partial(caller.put, code)
        self.update = functools.partial(caller.update, code)
        self.delete = functools.partial(caller.delete, code)
        self.erase = functools.partial(caller.erase, code)
        self.await_archive = functools.partial(caller.await_archive, code)


_clusters: weakref.WeakSet[Cluster] = weakref.WeakSet()


class Client(Caller):
    """A client of a cluster, which speaks for the system that its certificate names.

    `nodes` are addresses of query nodes, `host:port`; one is enough, since it names the others. `certificate`, `key`
    and `authority` are paths of PEM files. Connects with the first call. Made once and shared by all threads; after a
    fork the child has connections and sessions of its own. The files are read again before each connection, and every
    5 s while calls are made, so renewed ones need no restart. Files that do not fit together are not used.

    `deadline`: seconds that a call may last, retries included. `connect_timeout`: seconds for connecting to one node,
    after the lookup of its name. `silence`: a node that owes an answer and says nothing for so many seconds is asked
    for a sign of life, and left after as many more; sooner if another node answers. `spread`: prefer the nodes in a
    random order, so that many clients share them. Leave it off if they include another site.
    """

    def __init__(
        self,
        nodes: Iterable[str],
        *,
        certificate: str | os.PathLike[str],
        key: str | os.PathLike[str],
        authority: str | os.PathLike[str],
        deadline: float = 10,
        connect_timeout: float = 3,
        silence: float = 2,
        program: str = "kho.py",
        program_version: str = "1",
        spread: bool = False,
    ) -> None:
        addresses = [nodes] if isinstance(nodes, str) else list(nodes)
        if spread:
            random.SystemRandom().shuffle(addresses)
        if not addresses:
            raise Invalid("there must be the address of a node")
        for node in addresses:
            split_address(node)
        encode_hello(program, program_version)
        settings = Settings(deadline, connect_timeout, silence, program, program_version)
        cluster = Cluster(addresses, Identity(certificate, key, authority), settings)
        _clusters.add(cluster)
        super().__init__(cluster, b"")

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends the connection, and with it calls that are under way."""
        self._cluster.close()

    def as_(self, token: str | bytes) -> Caller:
        """Reads and writes for the system that a signed token names. For certificates of gateways, as that of LGSP."""
        data = token.encode("ascii", "replace") if isinstance(token, str) else bytes(token)
        # Without one the gateway would ask for itself.
        if not data or len(data) > 65535:
            raise Invalid("a token has at least one byte, and 65535 at most")
        return Caller(self._cluster, data)

    def anonymous(self) -> Caller:
        """Reads what is open to everybody. For certificates of gateways."""
        return Caller(self._cluster, b"anonymous")


def _after_fork() -> None:
    # Sessions above all: two processes that number writes of one session would get each other's answers, and write
    # nothing.
    for cluster in list(_clusters):
        cluster.forget()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
