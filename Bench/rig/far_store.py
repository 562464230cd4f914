"""SeaweedFS as the S3 store of a second site, and the package's transport that fills it."""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from rig.local_cluster import PORTS, ROOT, Failure


class FarStore:
    """An S3 store on loopback, which rclone knows as `far:` in `environment`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        installed = subprocess.run([ROOT / "Tests/Support/install-s3"], stdout=subprocess.PIPE, text=True)
        if installed.returncode != 0:
            raise Failure("rclone or SeaweedFS cannot be installed")
        self.weed = installed.stdout.strip()
        self.ports = {
            f"{s}.{p}": next(PORTS) for s in ("master", "volume", "filer", "s3") for p in ("port", "port.grpc")
        }
        remote = {"TYPE": "s3", "PROVIDER": "SeaweedFS", "ENDPOINT": f"http://127.0.0.1:{self.ports['s3.port']}"}
        remote |= {"ACCESS_KEY_ID": "kho", "SECRET_ACCESS_KEY": os.urandom(16).hex()}
        # No setting of the user may lead rclone to another store.
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "RCLONE_CONFIG": os.devnull}
        self.environment |= {f"RCLONE_CONFIG_FAR_{name}": value for name, value in remote.items()}
        self.environment |= {f"AWS_{name}": remote[name] for name in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY")}
        self.server: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        self.folder.mkdir(exist_ok=True)
        command = [self.weed, "server", "-s3", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1"]
        command += [
            "-master.telemetry=false",
            "-s3.port.iceberg=0",
            "-volume.max=32",
            "-master.volumeSizeLimitMB=1024",
            *(f"-{s}={p}" for s, p in self.ports.items()),
        ]
        with open(self.folder / "log", "ab") as log:
            self.server = subprocess.Popen(command, cwd=self.folder, env=self.environment, stdout=log, stderr=log)
        deadline = time.monotonic() + 120
        while self.server.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(Failure):
                self.rclone("copy", "--ignore-times", "--low-level-retries=1", __file__, "far:kho/probe")
                return
            time.sleep(1)
        raise Failure(f"SeaweedFS did not start:\n{(self.folder / 'log').read_text()[-1000:]}")

    def stop(self, how: signal.Signals) -> None:
        if self.server:
            self.server.send_signal(how)
            self.server.wait()

    def rclone(self, *words: str) -> None:
        done = subprocess.run(["rclone", *words], env=self.environment, capture_output=True, text=True)
        if done.returncode != 0:
            raise Failure(f"rclone {' '.join(words)} ended with status {done.returncode}:\n{done.stderr}")

    @contextlib.contextmanager
    def transport(self, site: Path, programs: Path) -> Iterator[int]:
        """Sends `site/archive` as the unit kho-archive does. Yields the number of the transport's process group."""
        settings = {"KHO_ARCHIVE_FOLDER": str(site / "archive"), "KHO_ARCHIVE_TO": f"far:kho/{site.name}"}
        settings["PATH"] = f"{programs}:{self.environment['PATH']}"
        command = [str(ROOT / "Cluster/Packages/kho-archive"), "send"]
        with open(site / "transport.log", "ab") as log:
            sender = subprocess.Popen(command, env=self.environment | settings, stderr=log, process_group=0)
        try:
            yield sender.pid
        finally:
            os.killpg(sender.pid, signal.SIGKILL)
            sender.wait()

    def fetch(self, site: Path) -> None:
        """Copies what the store has of a site to `site/fetched`."""
        self.rclone("copy", f"far:kho/{site.name}", str(site / "fetched"))
