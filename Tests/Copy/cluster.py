"""A cluster of real nodes in a temporary folder, which ends with the tests."""

import atexit
import json
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable

from kho import Client
from rig.local_cluster import Failure, LocalCluster


def folder() -> pathlib.Path:
    path = tempfile.mkdtemp(prefix="kho-copy-")
    atexit.register(shutil.rmtree, path)
    return pathlib.Path(path)


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "the condition did not hold within 120 s"
        time.sleep(0.02)


def kill(process: subprocess.Popen) -> None:
    process.kill()
    process.wait()


class Cluster(LocalCluster):
    """The storage node n1 and the query nodes q1 and q2, with the contexts admin, owner and reader."""

    def __init__(self) -> None:
        super().__init__(pathlib.Path(shutil.which("kho")).parent, folder(), voters=1, query_nodes=2)
        self.tables = dict.fromkeys(self.names, '[storage]\nsegment_size = "16 MiB"')
        atexit.register(self.kill)
        self.form()
        for name in ("owner", "reader"):
            self.add_context(name, "consumer", name, "main")
            self.apply({"kind": "agency", "code": name}, {"kind": "principal", "agency": name, "code": "main"})

    def kho(self, words: str, text: str = "", check: bool = True) -> bool:
        """Runs kho with a text as its input. Returns whether it succeeded."""
        try:
            self.run(f"kho {words}", text=text)
        except Failure:
            if check:
                raise
            return False
        return True

    def apply(self, *objects: dict) -> None:
        self.kho("apply --yes -f -", "".join(f"---\n{json.dumps(each)}\n" for each in objects))

    def connect(self, name: str) -> Client:
        files = self.folder / "certificates"
        identity = {"certificate": files / f"{name}.crt", "key": files / f"{name}.key", "authority": files / "ca.crt"}
        return Client(self.client.split(","), deadline=60, **identity)

    def revive(self, *names: str) -> None:
        """Starts these nodes, or all, and waits until they listen."""
        for name in names or self.names:
            self.start(name)
        for name in names or self.names:
            self.wait(name, "/livez")

    def kill(self, *names: str) -> None:
        """Kills these nodes, or all."""
        self.stop(signal.SIGKILL, *(names or self.names))
