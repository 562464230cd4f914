"""Three voters and two query nodes whose disks, links and processes a script makes slow."""

import asyncio
import contextlib
import functools
import signal
import subprocess
import threading
import time
from pathlib import Path

from rig.local_cluster import PORTS, ROOT, LocalCluster

FOREVER = 10**9
Link = tuple[str, str]


class Relay:
    """Carries the bytes between nodes on a thread of its own. A cut link keeps its bytes, as TCP would."""

    def __init__(self, peers: dict[str, int]) -> None:
        self.peers = peers
        self.ports = {(source, target): next(PORTS) for source in peers for target in peers if source != target}
        # The milliseconds of each direction.
        self.delays: dict[Link, int] = {}
        self.connections: set[object] = set()
        threading.Thread(target=asyncio.run, args=(self.listen(),), daemon=True).start()

    async def listen(self) -> None:
        for link, port in self.ports.items():
            await asyncio.start_server(functools.partial(self.connect, link), "127.0.0.1", port)
        await asyncio.Event().wait()

    async def connect(self, link: Link, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections.add(asyncio.current_task())
        with contextlib.suppress(OSError), contextlib.closing(writer):
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", self.peers[link[1]])
            await asyncio.gather(self.carry(link, reader, far_writer), self.carry(link[::-1], far_reader, writer))
        self.connections.discard(asyncio.current_task())

    async def carry(self, link: Link, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        queue: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(4096)

        async def take() -> None:
            with contextlib.suppress(OSError):
                while data := await reader.read(1 << 16):
                    await queue.put((time.monotonic(), data))
            await queue.put((time.monotonic(), b""))

        async def give() -> None:
            while True:
                came, data = await queue.get()
                while (left := came + self.delays.get(link, 0) / 1000 - time.monotonic()) > 0:
                    await asyncio.sleep(min(left, 0.05))
                if not data:
                    return writer.close()
                if not writer.is_closing():
                    writer.write(data)

        await asyncio.gather(take(), give())


class SlowCluster(LocalCluster):
    """Each fault lasts until `heal`."""

    def __init__(self, programs: Path, folder: Path) -> None:
        super().__init__(programs, folder, voters=3, query_nodes=2)
        self.relay = Relay({name: int(self.listen[name]["peer"].split(":")[1]) for name in self.names})
        for name, port in self.relay.peers.items():
            self.tables[name] = f'[advertise]\npeer = "{name}.kho.test:{port}"'
        self.healed = threading.Event()
        self.run("clang -shared -fPIC -O1 -o slow.so", str(ROOT / "Tests/Cluster/Faults/Preload/slow.c"))

    def start(self, name: str, *within: str) -> None:
        pairs = [f",{self.relay.peers[to]}={port}" for (source, to), port in self.relay.ports.items() if source == name]
        variables = [f"LD_PRELOAD={self.folder}/slow.so", f"SLOW_SYNCS={self.folder}/{name}.syncs"]
        variables.append(f"SLOW_NAMES={self.folder}/names")
        super().start(name, *within, "env", *variables, "SLOW_PORTS=" + "".join(pairs))

    def health(self) -> str:
        """The checks that fail."""
        command = ["kho", "cluster", "health", "-o", "csv", "--timeout", "4s"]
        done = subprocess.run(command, cwd=self.folder, env=self.environment, capture_output=True, text=True)
        return "\n".join(line for line in done.stdout.splitlines() if ",false," in line[:20])

    def syncs(self, name: str, milliseconds: int) -> None:
        (self.folder / "next.syncs").write_text(str(milliseconds))
        (self.folder / "next.syncs").rename(self.folder / f"{name}.syncs")

    def lookups(self, milliseconds: int) -> None:
        (self.folder / "next.names").write_text(str(milliseconds))
        (self.folder / "next.names").rename(self.folder / "names")

    def restart(self, name: str, lookup_milliseconds: int) -> None:
        """Makes every node's lookups slow, kills this node, and returns when it is back in the cluster."""
        self.lookups(lookup_milliseconds)
        self.stop(signal.SIGKILL, name)
        self.start(name)
        self.wait(name, "/readyz")

    def links(self, name: str, out: int, back: int) -> None:
        for other in self.names:
            self.relay.delays[name, other], self.relay.delays[other, name] = out, back

    def freeze(self, name: str) -> None:
        self.running[name].send_signal(signal.SIGSTOP)

    def stutter(self, name: str) -> None:
        """Stops the node for 300 ms of each second."""
        healed, node = self.healed, self.running[name]

        def repeat() -> None:
            while not healed.is_set():
                node.send_signal(signal.SIGSTOP)
                healed.wait(0.3)
                node.send_signal(signal.SIGCONT)
                healed.wait(0.7)

        threading.Thread(target=repeat, daemon=True).start()

    def heal(self) -> None:
        self.healed.set()
        self.healed = threading.Event()
        self.relay.delays.clear()
        self.lookups(0)
        for name, node in self.running.items():
            self.syncs(name, 0)
            node.send_signal(signal.SIGCONT)
