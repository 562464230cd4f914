"""One storage node and one query node whose page cache and memory a script controls."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from rig.local_cluster import ROOT, WAIT_SECONDS_MAX, Failure, LocalCluster

NODES = {"n1": "storage", "q1": "query"}
SHAPES = ("64x1", "16x16")
# Of one node's disk: what a record takes until a size has shown it, and what the log takes at most.
RECORD_BYTES, LOG_BYTES = 850, 1 << 30
# Below this much page cache, a limited node would be killed rather than slowed down.
CACHE_BYTES_MIN = 16 << 20
Figures = dict[str, Any]


def size(count: float) -> str:
    return f"{count / 1e9:.1f} GB" if count >= 1e9 else f"{count / 1e6:.0f} MB"


def counter(file: Path, name: str) -> int:
    """The number after `name` in a file of /proc; 0 once the process has ended."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return next((int(line.split()[1]) for line in file.read_text().splitlines() if line.startswith(name)), 0)
    return 0


def files(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*") if path.is_file()]


def require_disk(folder: Path, needed: int, purpose: str) -> None:
    if (free := shutil.disk_usage(folder).free) < needed:
        raise Failure(f"{size(needed)} are needed for {purpose}, and {size(free)} are free; try: --folder ELSEWHERE")


@contextlib.contextmanager
def memory_cgroup() -> Iterator[tuple[list[str], Path]]:
    """Yields the words that run a command in a new cgroup, and the file that limits its memory and page cache."""
    own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    try:
        if "memory" in own:
            parent = Path("/sys/fs/cgroup/memory" + own["memory"])
            setting, swap = "memory.limit_in_bytes", "memory.swappiness"
        else:
            # In version 2, a cgroup with processes cannot limit its children.
            parent = Path("/sys/fs/cgroup" + own.get("", "/"))
            while "memory" not in (parent / "cgroup.subtree_control").read_text().split():
                parent = parent.parent
            setting, swap = "memory.max", "memory.swap.max"
        group = parent / f"kho-sizing-{os.getpid()}"
        group.mkdir()
    except OSError as error:
        raise Failure(f"no memory cgroup can be made ({error}); try it with sudo, outside a container") from None
    try:
        if (group / swap).exists():
            (group / swap).write_text("0")
        yield ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs")], group / setting
    finally:
        group.rmdir()


class Cluster(LocalCluster):
    """The nodes n1 and q1, and what is measured on them."""

    def __init__(self, programs: Path, folder: Path) -> None:
        super().__init__(programs, folder, voters=1)
        self.peak = dict.fromkeys(NODES, 0)

    def restart(self, how: signal.Signals) -> float:
        """Seconds from the start of both nodes, with nothing of their files cached, until a GET is answered."""
        self.stop(how, "q1", "n1")
        self.evict(*NODES)
        began = time.monotonic()
        for name in NODES:
            self.start(name)
        self.wait("q1", "/readyz")
        self.run(f"kho get bench-state load --context owner --timeout {WAIT_SECONDS_MAX}s")
        return round(time.monotonic() - began, 2)

    def evict(self, *names: str) -> None:
        """Drops the files of stopped nodes from the page cache."""
        for path in (path for name in names for path in files(self.folder / name)):
            with open(path, "rb") as file:
                os.fdatasync(file)
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    def state(self, name: str) -> list[Path]:
        return list((self.folder / name).rglob("data.mdb"))

    def cache(self, name: str, count: int, *within: str) -> None:
        """Reads the first `count` bytes of a node's state into the page cache."""
        command = [*within, "head", "-c", str(count), *map(str, self.state(name))]
        subprocess.run(command, stdout=subprocess.DEVNULL, check=True)

    def disk(self, name: str) -> Figures:
        """Allocated bytes, since a state's file is sparse."""
        state = sum(path.stat().st_blocks * 512 for path in self.state(name))
        return {"state": state, "log": sum(path.stat().st_blocks * 512 for path in files(self.folder / name)) - state}

    def memory(self) -> dict[str, int]:
        """Anonymous resident bytes of each running node."""
        return {n: counter(Path(f"/proc/{p.pid}/status"), "RssAnon:") * 1024 for n, p in self.running.copy().items()}

    def watch_memory(self, ended: threading.Event) -> None:
        while not ended.wait(0.05):
            self.peak |= {name: max(self.peak[name], count) for name, count in self.memory().items()}

    def gets(self, shape: str, warm_up: float, seconds: float) -> Figures:
        """One run of GETs. `diskBytesPerGet` counts what q1 read from the disk after the warm-up."""
        io, readings = Path(f"/proc/{self.running['q1'].pid}/io"), []
        ended = threading.Event()

        def watch() -> None:
            while not ended.wait(0.1):
                readings.append((time.time(), counter(io, "read_bytes:")))

        threading.Thread(target=watch, daemon=True).start()
        try:
            self.run(
                f"kho-bench run --endpoints {self.client} --shape {shape} --warm-up {warm_up} --seconds {seconds}",
                *("--out", "run", "--workload", str(ROOT / "Bench/Workloads/lgsp-lookup.toml")),
            )
        finally:
            ended.set()
        summary = json.loads((self.folder / "run/summary.json").read_text())
        shutil.rmtree(self.folder / "run")
        get, began = summary["operations"][0], summary["generators"][0]["beganAtMilliseconds"] / 1e3
        during = [reading for reading in readings if began <= reading[0] <= began + seconds]
        read_per_second = (during[-1][1] - during[0][1]) / (during[-1][0] - during[0][0])
        return {
            "perSecond": round(get["perSecond"]),
            "p99Milliseconds": round(get["service"].get("p99", get["service"]["max"]) / 1e6, 2),
            "diskBytesPerGet": round(read_per_second / max(1, get["perSecond"])),
            "warnings": summary["warnings"],
        }


def limited_gets(cluster: Cluster, limit: int, seconds: float) -> Figures:
    """GETs while q1 has `limit` bytes. A page counts for the cgroup that first reads it, hence the eviction."""
    own = cluster.memory()["q1"]
    if limit < own + CACHE_BYTES_MIN:
        raise Failure(f"q1 needs {size(own + CACHE_BYTES_MIN)} and may use {size(limit)}; try more --records")
    with memory_cgroup() as (within, setting):
        try:
            cluster.stop(signal.SIGTERM, "q1")
            cluster.evict("q1")
            cluster.start("q1", *within)
            cluster.wait("q1", "/readyz")
            # Only now: a start reads whole log files into memory, which a small limit has no room for.
            setting.write_text(str(limit))
            # GETs would take minutes to fill the cache. For uniform keys any part of the state is as good as another.
            cluster.cache("q1", limit, *within)
            return {shape: cluster.gets(shape, 2 * seconds, seconds) for shape in SHAPES}
        finally:
            cluster.stop(signal.SIGKILL, "q1")
