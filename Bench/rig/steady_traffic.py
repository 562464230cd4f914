"""The lookups and writes of a working day, which go on at a steady rate beside a job.

Each store's own generator sends the lookups, with a higher priority where the user may give one: a real client has a
machine to itself. Latencies count from when a request was due.
"""

import contextlib
import csv
import dataclasses
import importlib
import json
import random
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from rig.local_cluster import ROOT, WAIT_SECONDS_MAX, Failure
from rig.local_postgres import PROGRAMS, LocalPostgres

WRITES_PER_SECOND, CONNECT_SECONDS = 10, 3
NICE = ["nice", "-n", "-10"]
LOOKUP = """\\set row 2 * random(0, {last})
\\set number :row * ((:row * 738219470 + 387420489) % 1000000000) % 1000000000
with found as (select * from register where citizen = '024' || lpad(:number, 9, '0')),
    logged as (insert into audit select now(), id, citizen from found)
select found.*, set_config('synchronous_commit', 'local', true) from found \\gset
"""
WRITE = "insert into cases (id, note) values (gen_random_uuid(), 'x')"


@dataclasses.dataclass
class Latencies:
    """In milliseconds. They are there when the traffic has ended."""

    #: Of "lookups" and of "writes".
    p99: dict[str, float] = dataclasses.field(default_factory=dict)
    #: The slowest lookup of each second.
    slowest: list[float] = dataclasses.field(default_factory=list)


def citizen(row: int) -> str:
    """A permutation that scatters the rows, and that pgbench can compute."""
    return f"024{row * (row * 738219470 + 387420489) % 10**9:09}"


def p99(values: list[float]) -> float:
    return sorted(values)[len(values) * 99 // 100] if values else float("nan")


@contextlib.contextmanager
def generator(command: list[str], folder: Path, environment: dict[str, str], end: signal.Signals) -> Iterator[None]:
    with open(folder / "generator.log", "ab") as log:
        process = subprocess.Popen(NICE + command, cwd=folder, env=environment, stdout=log, stderr=log)
    try:
        yield
    finally:
        has_ended = process.poll() is not None
        process.send_signal(end)
        process.wait()
    if has_ended or process.returncode not in (0, 130):
        raise Failure(f"the load has failed:\n{(folder / 'generator.log').read_text()[-800:]}")


@contextlib.contextmanager
def kho_writes(node: str, certificate: Path, latencies: Latencies) -> Iterator[None]:
    sys.path.insert(0, str(ROOT / "Sources/Clients/Python"))
    key, authority = certificate.with_suffix(".key"), certificate.with_name("ca.crt")
    client = importlib.import_module("kho").Client([node], certificate=certificate, key=key, authority=authority)
    ended = threading.Event()
    writes: list[Future[float]] = []

    def write(due: float) -> float:
        client.put("cases", str(due), {"note": "x"})
        return 1000 * (time.monotonic() - due)

    def repeat() -> None:
        while not ended.wait(random.expovariate(WRITES_PER_SECOND)):
            writes.append(pool.submit(write, time.monotonic()))

    with client, ThreadPoolExecutor(32) as pool:
        write(0)
        repeating = pool.submit(repeat)
        try:
            yield
        finally:
            ended.set()
            repeating.result()
    latencies.p99["writes"] = p99([each.result() for each in writes])


@contextlib.contextmanager
def on_kho(bench: Path, node: str, certificate: Path, folder: Path, rows: int, rate: int) -> Iterator[Latencies]:
    chosen = random.choices(range(0, rows, 2), k=20_000)
    (folder / "filters").write_text("".join(f"citizen = '{citizen(row)}'\n" for row in chosen))
    start = int(time.time() + CONNECT_SECONDS + 1)
    words = f"run --endpoints {node} --dataset register --filters filters --allow-logged-reads --purpose test"
    words += f" --shape open-{rate} --warm-up 0 --seconds {WAIT_SECONDS_MAX} --start-at {start} --out lookups"
    latencies = Latencies()
    with generator([str(bench), *words.split(), "--cert", str(certificate)], folder, {}, signal.SIGINT):
        time.sleep(start - time.time() - 0.1)
        with kho_writes(node, certificate, latencies):
            time.sleep(max(0, start - time.time()))
            yield latencies
    lookups = json.loads((folder / "lookups/summary.json").read_text())["operations"][0]
    seconds = csv.DictReader((folder / "lookups/series.csv").read_text().splitlines())
    latencies.slowest = [int(second["max"]) / 1e6 for second in seconds]
    shutil.rmtree(folder / "lookups")
    if lookups["errors"] or lookups["skipped"] or lookups["absent"]:
        raise Failure(f"lookups have failed: {lookups}")
    latencies.p99["lookups"] = lookups["response"].get("p99", lookups["response"]["max"]) / 1e6


@contextlib.contextmanager
def on_postgres(server: LocalPostgres, rows: int, rate: int) -> Iterator[Latencies]:
    loads = {"lookups": (LOOKUP.format(last=(rows - 1) // 2), rate, 16), "writes": (WRITE, WRITES_PER_SECOND, 4)}
    latencies = Latencies()
    with contextlib.ExitStack() as stack:
        for kind, (script, per_second, clients) in loads.items():
            (server.folder / f"{kind}.sql").write_text(script)
            words = f"-n -M prepared -f {kind}.sql -R {per_second} -c {clients} -T {WAIT_SECONDS_MAX}"
            command = [str(PROGRAMS / "pgbench"), *words.split(), "-l", f"--log-prefix={kind}.log"]
            stack.enter_context(generator(command, server.folder, server.environment, signal.SIGALRM))
        time.sleep(CONNECT_SECONDS)
        began = time.time()
        yield latencies
    for kind in loads:
        (log,) = server.folder.glob(f"{kind}.log.*")
        lines = [[int(word) for word in line.split()] for line in log.read_text().splitlines()]
        ended = [(second, line[2] / 1000) for line in lines if (second := line[4] + line[5] / 1e6 - began) >= 0]
        latencies.p99[kind] = p99([latency for _, latency in ended])
        for second, latency in ended if kind == "lookups" else []:
            latencies.slowest += [0.0] * (int(second) + 1 - len(latencies.slowest))
            latencies.slowest[int(second)] = max(latencies.slowest[int(second)], latency)
        log.unlink()
