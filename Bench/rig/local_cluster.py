"""A cluster of real nodes on this machine, for benchmarks and tests in Python."""

import contextlib
import http.client
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WAIT_SECONDS_MAX = 600


class Failure(Exception):
    """Why a script cannot go on, and what to do about it."""


def say(text: str) -> None:
    print(f"{time.strftime('%T')} {text}", file=sys.stderr, flush=True)


def tls(name: str) -> str:
    return f"--cert certificates/{name}.crt --cert-key certificates/{name}.key --ca certificates/ca.crt"


def free_ports() -> Iterator[int]:
    """Below the ports of outgoing connections, one of which could otherwise take that of a stopped node."""
    for port in range(20_000 + os.getpid() % 1_000 * 10, 32_000):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        yield port


PORTS = free_ports()


class LocalCluster:
    """The storage nodes n1, n2, … and the query nodes q1, q2, … in `folder`, and the commands of their users."""

    def __init__(self, programs: Path, folder: Path, voters: int, standbys: int = 0, query_nodes: int = 1) -> None:
        self.folder = folder
        storage = [f"n{number + 1}" for number in range(voters + standbys)]
        self.voters, self.standbys = storage[:voters], storage[voters:]
        self.query_nodes = [f"q{number + 1}" for number in range(query_nodes)]
        self.names = storage + self.query_nodes
        # Further tables of a node's configuration.
        self.tables: dict[str, str] = {}
        # No context or variable of the user may lead a command to another cluster.
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("KHO_")}
        self.environment |= {"PATH": f"{programs}:{os.environ['PATH']}", "KHO_CONTEXT_FILE": f"{folder}/contexts.toml"}
        self.environment["KHO_LANG"] = "en"
        self.listen = {n: {s: f"127.0.0.1:{next(PORTS)}" for s in ("peer", "admin", "metrics")} for n in self.names}
        for name in self.query_nodes:
            self.listen[name]["client"] = f"127.0.0.1:{next(PORTS)}"
        self.client = self.addresses("client", self.query_nodes)
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def addresses(self, service: str, names: list[str]) -> str:
        return ",".join(self.listen[name][service] for name in names)

    def run(self, words: str, *more: str, text: str = "", status: int = 0) -> str:
        """Runs a command with `text` as its input, and returns its output if it ends with this status."""
        command = [*words.split(), *more]
        done = subprocess.run(
            command, input=text, cwd=self.folder, env=self.environment, capture_output=True, text=True
        )
        if done.returncode != status:
            raise Failure(f"{' '.join(command)} ended with status {done.returncode}:\n{done.stdout}{done.stderr}")
        return done.stdout

    def add_context(self, name: str, role: str, agency: str, system: str) -> None:
        self.run(f"kho cert client --role {role} --agency {agency} --system {system} --name {name}")
        voters = self.addresses("admin", self.voters)
        self.run(f"kho context add {name} --endpoints {self.client} --admin-endpoints {voters} {tls(name)}")

    def form(self) -> None:
        """Starts the nodes of an empty cluster, whose administrator has the context `admin`."""
        self.run("kho cert ca --cluster bench")
        self.add_context("admin", "administrator", "operations", "admin")
        self.run("kho node backup-key backup.key")
        for name in self.names:
            role = "query" if name in self.query_nodes else "storage"
            self.run(f"kho cert node --name {name} --host 127.0.0.1")
            lines = [f'role = "{role}"', f'name = "{name}"', f'data = "{name}/data"', "[listen]"]
            lines += [f'{service} = "{address}"' for service, address in self.listen[name].items()]
            lines += ["[tls]", f'certificate = "certificates/{name}.crt"', f'key = "certificates/{name}.key"']
            lines += ['ca = "certificates/ca.crt"', "[backup]", 'key = "backup.key"', self.tables.get(name, "")]
            (self.folder / f"{name}.toml").write_text("\n".join(lines))
            self.start(name)
            self.wait(name, "/livez")
        voters, others = self.addresses("admin", self.voters), self.addresses("admin", self.query_nodes)
        self.run(f"kho init --nodes {voters} --query {others}")
        for name in self.standbys:
            self.run(f"kho member add --learner {self.listen[name]['admin']}")

    def form_for_bench(self) -> None:
        """A cluster with read leases and the datasets of kho-bench, whose owner has the context `owner`."""
        self.form()
        self.run("kho cluster configure --read-mode lease")
        self.run("kho-bench prepare --out bench")
        self.run("sh bench/administrator.sh certificates")
        self.run(f"kho context add owner --endpoints {self.client} {tls('bench-owner')}")

    def start(self, name: str, *within: str) -> None:
        with open(self.folder / f"{name}.log", "ab") as log:
            command = [*within, "khod", "--config", f"{name}.toml"]
            self.running[name] = subprocess.Popen(command, cwd=self.folder, env=self.environment, stderr=log)

    def stop(self, how: signal.Signals, *names: str) -> None:
        for name in names:
            if node := self.running.get(name):
                node.send_signal(how)
                node.wait()
                del self.running[name]

    def wait(self, name: str, probe: str) -> None:
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while time.monotonic() < deadline and all(node.poll() is None for node in self.running.values()):
            connection = http.client.HTTPConnection(self.listen[name]["metrics"], timeout=5)
            with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(connection):
                connection.request("GET", probe)
                if connection.getresponse().status == 200:
                    return
            time.sleep(0.02)
        ends = [
            f"{n}, status {p.poll()}:\n{(self.folder / f'{n}.log').read_text()[-600:]}" for n, p in self.running.items()
        ]
        raise Failure(f"{name} did not start\n" + "\n".join(ends))
