"""PostgreSQL on this machine, for benchmarks and tests in Python."""

import os
import shutil
import subprocess
from pathlib import Path

from rig.local_cluster import PORTS, Failure

PROGRAMS = Path(os.environ.get("KHO_POSTGRES", "/usr/lib/postgresql/15/bin")).resolve()


def require_postgres() -> None:
    if not (PROGRAMS / "initdb").exists():
        raise Failure(f"{PROGRAMS} has no PostgreSQL; try: apt-get install postgresql-15, or set KHO_POSTGRES")


class LocalPostgres:
    """A server in `folder`/primary, and optionally a standby. The user `postgres` needs no password."""

    def __init__(self, folder: Path, host: str = "127.0.0.1") -> None:
        """A directory as `host` gets a socket, and then nothing listens on the network."""
        require_postgres()
        self.folder, self.host, self.port = folder, host, next(PORTS)
        self.url = f"postgresql://postgres@{host.replace('/', '%2F')}:{self.port}"
        # No variable of the user may lead a command to another server.
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "PGCLIENTENCODING": "UTF8"}
        self.environment |= {"PGHOST": host, "PGPORT": str(self.port), "PGUSER": "postgres"}
        # The server refuses to run as root.
        self.as_owner = []
        if os.getuid() == 0:
            shutil.chown(folder, "postgres")
            self.as_owner = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]

    def run(self, words: str, *more: str, check: bool = True) -> str:
        """Runs one of PostgreSQL's programs, and returns its output."""
        name, *options = words.split()
        command = [*self.as_owner, str(PROGRAMS / name), *options, *more]
        done = subprocess.run(command, cwd=self.folder, env=self.environment, capture_output=True, text=True)
        if check and done.returncode != 0:
            raise Failure(f"{' '.join(command)} ended with status {done.returncode}:\n{done.stderr}")
        return done.stdout

    def sql(self, *statements: str) -> str:
        return self.run("psql -XqAtv ON_ERROR_STOP=1 postgres", *(f"-c{statement}" for statement in statements))

    def start(self, settings: dict[str, str]) -> None:
        self.run("initdb --no-sync -A trust -U postgres -E UTF8 --locale=C -k primary")
        listen = {"unix_socket_directories": "", "listen_addresses": ""}
        listen["unix_socket_directories" if self.host.startswith("/") else "listen_addresses"] = self.host
        with open(self.folder / "primary/postgresql.conf", "a") as file:
            file.writelines(f"{name} = '{value}'\n" for name, value in (listen | settings).items())
        self.run("pg_ctl -D primary -l primary.log -w start")

    def start_standby(self) -> None:
        self.run("pg_basebackup -R -c fast -D standby")
        self.run(f"pg_ctl -D standby -l standby.log -w start -o -p{next(PORTS)}")

    def stop(self) -> None:
        for copy in ("standby", "primary"):
            self.run(f"pg_ctl -D {copy} -m immediate stop", check=False)
