"""A cluster of real nodes in a temporary folder, which ends with the tests."""

import atexit
import itertools
import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable

from kho import Client

_ports = itertools.count(int(os.environ["KHO_PORT"])) if "KHO_PORT" in os.environ else itertools.repeat(0)


def folder() -> pathlib.Path:
    path = tempfile.mkdtemp(prefix="kho-copy-")
    atexit.register(shutil.rmtree, path)
    return pathlib.Path(path)


def port() -> int:
    """A port that stays bound, so that only a server which asks for it gets it."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", next(_ports)))
    atexit.register(holder.close)
    return holder.getsockname()[1]


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "the condition did not hold within 120 s"
        time.sleep(0.02)


def kill(process: subprocess.Popen) -> None:
    process.kill()
    process.wait()


class Cluster:
    """The storage node n1 and the query nodes q1 and q2, with the contexts admin, owner and reader."""

    def __init__(self) -> None:
        self.folder = folder()
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("KHO_")}
        self.environment |= {"KHO_CONTEXT_FILE": str(self.folder / "contexts.toml"), "KHO_LANG": "en"}
        self.nodes: dict[str, subprocess.Popen] = {}
        self.admin = {name: f"127.0.0.1:{port()}" for name in ("n1", "q1", "q2")}
        self.endpoints = {name: f"127.0.0.1:{port()}" for name in ("q1", "q2")}
        atexit.register(self.stop)
        self.kho("cert ca --cluster test")
        self.kho("node backup-key backup.key")
        for name in self.admin:
            self._configure(name)
        self.start(*self.admin)
        for name, role in (("admin", "administrator"), ("owner", "consumer"), ("reader", "consumer")):
            self.kho(f"cert client --role {role} --agency {name} --system main --name {name}")
            self.kho(
                f"context add {name} --endpoints {','.join(self.endpoints.values())} --ca certificates/ca.crt "
                f"--admin-endpoints {self.admin['n1']} --cert certificates/{name}.crt --key certificates/{name}.key"
            )
        self.kho(f"init --nodes {self.admin['n1']} --query {self.admin['q1']},{self.admin['q2']}")
        for name in ("owner", "reader"):
            self.apply({"kind": "agency", "code": name}, {"kind": "principal", "agency": name, "code": "main"})

    def kho(self, words: str, text: str = "", check: bool = True) -> bool:
        """Runs kho with a text as its input. Returns whether it succeeded."""
        done = subprocess.run(
            ["kho", *words.split()], input=text, text=True, capture_output=True, cwd=self.folder, env=self.environment
        )
        assert done.returncode == 0 or not check, f"kho {words}: {done.stdout}{done.stderr}"
        return done.returncode == 0

    def apply(self, *objects: dict) -> None:
        self.kho("apply -f -", "".join(f"---\n{json.dumps(each)}\n" for each in objects))

    def client(self, name: str) -> Client:
        files = self.folder / "certificates"
        identity = {"certificate": files / f"{name}.crt", "key": files / f"{name}.key", "authority": files / "ca.crt"}
        return Client(self.endpoints.values(), deadline=60, **identity)

    def start(self, *names: str) -> None:
        for name in names:
            with (self.folder / f"{name}.log").open("w") as log:
                command = ["khod", "--config", f"{name}.toml"]
                self.nodes[name] = subprocess.Popen(command, stderr=log, cwd=self.folder, env=self.environment)
        until(lambda: all(map(self._is_ready, names)))

    def stop(self, *names: str) -> None:
        """Kills these nodes, or all."""
        for name in names or list(self.nodes):
            kill(self.nodes.pop(name))

    def _is_ready(self, name: str) -> bool:
        log = (self.folder / f"{name}.log").read_text()
        assert self.nodes[name].poll() is None, log
        return "] ready\n" in log

    def _configure(self, name: str) -> None:
        self.kho(f"cert node --name {name} --host 127.0.0.1")
        client = f'client = "{self.endpoints[name]}"' if name in self.endpoints else ""
        (self.folder / f"{name}.toml").write_text(f"""
            role = "{"query" if client else "storage"}"
            name = "{name}"
            data = "nodes/{name}/data"
            [listen]
            peer = "127.0.0.1:{port()}"
            metrics = "127.0.0.1:{port()}"
            admin = "{self.admin[name]}"
            {client}
            [tls]
            certificate = "certificates/{name}.crt"
            key = "certificates/{name}.key"
            ca = "certificates/ca.crt"
            [storage]
            segment_size = "16 MiB"
            [backup]
            key = "backup.key"
            """)
