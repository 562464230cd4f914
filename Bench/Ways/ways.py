"""The ways in. Each makes calls one after the other, and says how many rows they had."""

import http.client
import itertools
import json
import resource
import subprocess
import time
import urllib.parse
from pathlib import Path
from typing import Protocol

import calls
from parcels import Feature
from rig.local_cluster import Failure, LocalCluster
from rig.local_postgres import PROGRAMS

SHEETS = itertools.count(3_000_000_000)


class Way(Protocol):
    def has(self, feature: Feature) -> bool: ...

    def call(self, feature: Feature, dataset: str, values: list[str]) -> int: ...

    def processor_seconds(self) -> float:
        """What the client or the gateway has used so far."""


def processor_seconds(pid: int) -> float:
    """Of all threads of a process; the number is that of `clock_getcpuclockid`."""
    return time.clock_gettime(~pid << 3 | 2)


class Library:
    """A program that stays, and makes the calls of each line of its input."""

    def __init__(self, command: list[str], is_peer: bool = False) -> None:
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
        self.is_peer = is_peer

    def has(self, feature: Feature) -> bool:
        return feature.has_peer or not self.is_peer

    def call(self, feature: Feature, dataset: str, values: list[str]) -> int:
        assert self.process.stdin and self.process.stdout
        words = [feature.call, dataset, feature.order, feature.limit, *map(feature.argument.format, values)]
        print(*words, sep="\t", file=self.process.stdin, flush=True)
        if not (answer := self.process.stdout.readline()):
            raise Failure(f"{self.process.args!r} has ended")
        return int(answer)

    def processor_seconds(self) -> float:
        return processor_seconds(self.process.pid)


class Commands:
    """A new process for each call. Its output goes to a file."""

    def __init__(self, cluster: LocalCluster) -> None:
        self.cluster = cluster

    def run(self, command: list[str], text: str = "") -> bytes:
        folder = self.cluster.folder
        with open(folder / "output", "wb") as out:
            done = subprocess.run(
                command,
                input=text.encode(),
                stdout=out,
                stderr=subprocess.PIPE,
                cwd=folder,
                env=self.cluster.environment,
            )
        if done.returncode != 0:
            raise Failure(f"{' '.join(command)} ended with status {done.returncode}:\n{done.stderr.decode()}")
        return (folder / "output").read_bytes()

    def processor_seconds(self) -> float:
        return float(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]))


def counted(output: bytes, column: int) -> int:
    """The sum of a column of CSV, after its header."""
    return sum(int(line.split(b",")[column]) for line in output.splitlines()[1:])


class Tool(Commands):
    def has(self, feature: Feature) -> bool:
        return True

    def call(self, feature: Feature, dataset: str, values: list[str]) -> int:
        return sum(self._call(feature, dataset, feature.argument.format(value)) for value in values)

    def _call(self, feature: Feature, dataset: str, argument: str) -> int:
        def kho(verb: str, *words: str, text: str = "") -> bytes:
            return self.run(["kho", verb, dataset, *words, "--context", "tax"], text)

        keys = argument.split(",")
        match feature.call:
            case "get":
                output = kho("get", argument, "-o", "csv")
            case "many":
                output = kho("scan", "--where", f"key IN ({', '.join(map(repr, keys))})", "-o", "csv")
            case "scan" if not argument:
                output = kho("export")
            case "scan":
                options = ["--order", feature.order] * bool(feature.order) + [f"--limit={feature.limit}"] * bool(
                    feature.limit
                )
                output = kho("scan", "--where", argument, *options, "-o", "csv")
            case "count":
                return counted(kho("count", "--where", argument, "-o", "csv"), -1)
            case "groups":
                return counted(kho("count", "--by", "commune", "-o", "csv"), -1)
            case "changes":
                (self.cluster.folder / "position").unlink(missing_ok=True)
                return kho("watch", "--position", "position", "--prefix", argument).count(b'"fields"')
            case "update":
                kho("update", argument, f"sheet={next(SHEETS)}")
                return 1
            case _:
                rows = "".join(f"{key},{next(SHEETS)}\n" for key in keys)
                kho("import", "-f", "-", "--format", "csv", text=f"key,sheet\n{rows}")
                return len(keys)
        return output.count(b"\n") - 1


class Psql(Commands):
    def __init__(self, cluster: LocalCluster, url: str) -> None:
        super().__init__(cluster)
        self.url = url

    def has(self, feature: Feature) -> bool:
        return feature.has_peer

    def call(self, feature: Feature, dataset: str, values: list[str]) -> int:
        rows = 0
        for argument in map(feature.argument.format, values):
            text, parameters = calls.statement(feature.call, dataset, feature.order, feature.limit, argument)
            text %= tuple(map(repr, parameters))
            text = text if argument or feature.call != "scan" else f"COPY {dataset} TO STDOUT CSV HEADER"
            output = self.run([str(PROGRAMS / "psql"), "-Xq", "--csv", self.url, "-c", text])
            rows += counted(output, 0) if feature.call in ("count", "groups") else output.count(b"\n") - 1
        return rows


class Gateway:
    """One connection to a `kho-http`, whose processor time counts."""

    def __init__(self, address: str, pid: int, token: str) -> None:
        self.address, self.pid = address, pid
        self.headers = {"Authorization": f"Bearer {token}", "Sec-Fetch-Site": "same-origin"}

    def call(self, feature: Feature, dataset: str, values: list[str]) -> int:
        self.connection = http.client.HTTPConnection(self.address)
        try:
            return sum(self._call(feature, dataset, value) for value in values)
        finally:
            self.connection.close()

    def _call(self, feature: Feature, dataset: str, value: str) -> int:
        raise NotImplementedError

    def ask(self, method: str, path: str, body: str = "", kind: str = "application/json") -> bytes:
        self.connection.request(method, path, body.encode() or None, self.headers | {"Content-Type": kind})
        response = self.connection.getresponse()
        answer = response.read()
        if response.status >= 300:
            raise Failure(f"{method} {path} has the status {response.status}:\n{answer.decode()[-2_000:]}")
        return answer

    def processor_seconds(self) -> float:
        return processor_seconds(self.pid)


class Api(Gateway):
    def has(self, feature: Feature) -> bool:
        return True

    def _call(self, feature: Feature, dataset: str, value: str) -> int:
        path, argument = f"/v1/datasets/{dataset}", feature.argument.format(value)
        keys = argument.split(",")
        match feature.call:
            case "get":
                return self.ask("GET", f"{path}/records/{argument}").count(b'"key"')
            case "many":
                return self.ask("POST", f"{path}/query", json.dumps({"keys": keys})).count(b'"key"')
            case "scan" if not argument:
                return self.ask("GET", f"{path}/records.csv").count(b"\n") - 1
            case "scan":
                query = {"where": argument, "limit": feature.limit or 1_000}
                query |= {"order": feature.order} if feature.order else {}
                return self.ask("POST", f"{path}/query", json.dumps(query)).count(b'"key"')
            case "count" | "groups":
                query = {"where": argument} if argument else {"by": "commune"}
                return int(json.loads(self.ask("POST", f"{path}/count", json.dumps(query)))["count"])
            case "changes":
                answers = [json.loads(self.ask("GET", f"{path}/changes?prefix={argument}"))]
                while not answers[-1]["whole"]:
                    since = answers[-1]["since"]
                    answers.append(json.loads(self.ask("GET", f"{path}/changes?prefix={argument}&since={since}")))
                return sum(len(each["changes"]) for each in answers)
            case "update":
                self.ask("PATCH", f"{path}/records/{argument}", json.dumps({"fields": {"sheet": next(SHEETS)}}))
            case _:
                operations = [{"patch": key, "dataset": dataset, "fields": {"sheet": next(SHEETS)}} for key in keys]
                self.ask("POST", "/v1/batch", json.dumps({"operations": operations}))
        return len(keys)


class Pages(Gateway):
    def has(self, feature: Feature) -> bool:
        return bool(feature.page)

    def _call(self, feature: Feature, dataset: str, value: str) -> int:
        page, _, query = feature.page.format(urllib.parse.quote(value)).partition("?")
        form = urllib.parse.urlencode({"purpose": "measuring", "query": f"?{query}"})
        answer = self.ask("POST", f"/en/catalogue/{dataset}/{page}", form, "application/x-www-form-urlencoded")
        if page == "record":
            return value.encode() in answer
        return answer.count(b"\n") - 1 if page.endswith(".csv") else answer.count(b'value="?key=')


def libraries(cluster: LocalCluster, programs: Path, python: Path, url: str, names: list[str]) -> dict[str, Library]:
    """Starts the programs of those libraries that are named."""
    here, arguments = Path(__file__).resolve().parent, [cluster.client, str(cluster.folder / "certificates")]
    if "Java" in names:
        cluster.run(f"{here.parents[1]}/Sources/Clients/Java/build --classes java")
    commands = {
        "Swift": [str(programs / "kho-calls"), *arguments],
        "Python": [str(python), "-B", str(here / "calls.py"), *arguments],
        "Java": ["java", "-cp", str(cluster.folder / "java/kho.jar"), str(here / "Calls.java"), *arguments],
        ".NET": [str(here / "DotNet/run"), *arguments],
        "psycopg": [str(python), "-B", str(here / "calls.py"), url],
    }
    return {name: Library(commands[name], is_peer=name == "psycopg") for name in names if name in commands}
