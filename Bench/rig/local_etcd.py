"""Three members of etcd on this machine, with their default settings."""

import base64
import contextlib
import http.client
import json
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from rig.local_cluster import PORTS, Failure


class LocalEtcd:
    """Members are numbered from 0, and asked by etcd's JSON gateway."""

    def __init__(self, program: Path, folder: Path) -> None:
        self.ports = [next(PORTS) for _ in range(3)]
        peers = [f"http://127.0.0.1:{next(PORTS)}" for _ in self.ports]
        cluster = ",".join(f"e{number}={url}" for number, url in enumerate(peers))
        self.members = []
        for number, peer in enumerate(peers):
            client = f"http://127.0.0.1:{self.ports[number]}"
            words = f"--name e{number} --initial-cluster {cluster} --listen-peer-urls {peer} "
            words += (
                f"--initial-advertise-peer-urls {peer} --listen-client-urls {client} --advertise-client-urls {client}"
            )
            self.members.append(subprocess.Popen([program, *words.split()], cwd=folder, stderr=subprocess.DEVNULL))

    def ask(self, member: int, path: str, **fields: bytes) -> Any:
        """Raises OSError unless the call succeeds within 10 s."""
        body = json.dumps({name: base64.b64encode(value).decode() for name, value in fields.items()})
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.ports[member], timeout=10)) as connection:
            connection.request("POST", f"/v3/{path}", body)
            answer = connection.getresponse()
            if answer.status != 200:
                raise OSError(f"etcd has answered {answer.status}")
            return json.load(answer)

    def leader(self) -> int:
        for _ in range(300):
            with contextlib.suppress(OSError, StopIteration):
                states = [self.ask(member, "maintenance/status") for member in range(3)]
                return next(n for n, state in enumerate(states) if state.get("leader") == state["header"]["member_id"])
            time.sleep(0.1)
        raise Failure("etcd has elected no leader")

    @contextlib.contextmanager
    def syncs(self, member: int, milliseconds: int) -> Iterator[None]:
        """By strace, since a Go program does not call the C library."""
        words = f"strace -fqq -o /dev/null -e trace=fsync,fdatasync -p {self.members[member].pid} -e"
        delay = f"inject=fsync,fdatasync:delay_enter={min(milliseconds, 600_000)}ms"
        with subprocess.Popen([*words.split(), delay]) as tracer:
            try:
                yield
                if tracer.poll() is not None:
                    raise Failure("strace cannot delay etcd; try: as root")
            finally:
                tracer.kill()

    def stop(self) -> None:
        for member in self.members:
            member.kill()
            member.wait()
