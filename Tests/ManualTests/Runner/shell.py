"""The reader's shell, which runs one command at a time and keeps its variables and directory between them."""

import contextlib
import select
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
COMMAND_SECONDS_MAX = 240


class ShellError(Exception):
    """The shell has ended or hangs, so no further command can run."""


@dataclass
class Result:
    output: str
    status: int
    # The status of the last command that failed inside a list, loop or function, or 0.
    inner_status: int


class Shell:
    """Talks to serve.sh, which reads the path of a script and answers with its statuses."""

    def __init__(self, process: subprocess.Popen[bytes], scratch: Path) -> None:
        self.process = process
        self.scratch = scratch
        self.count = 0

    def run(self, command: str) -> Result:
        # Each command has its own output file, because a process in the background goes on writing to it.
        self.count += 1
        script = self.scratch / f"step-{self.count}"
        script.write_text(command + "\n", encoding="utf-8")
        output_file = script.with_suffix(".out")
        output_file.touch()
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.write(f"{script}\n".encode())
        has_answered = select.select([self.process.stdout], [], [], COMMAND_SECONDS_MAX)[0]
        output = output_file.read_text(encoding="utf-8", errors="replace")
        if not has_answered:
            raise ShellError(f"{output}the command still runs after {COMMAND_SECONDS_MAX} s")
        statuses = self.process.stdout.readline().split()
        if len(statuses) != 2:
            raise ShellError(f"{output}the shell has ended")
        return Result(output, *map(int, statuses))


@contextlib.contextmanager
def open_shell(programs: Path) -> Iterator[Shell]:
    """Starts a shell in namespaces of its own. Its processes and files are gone afterwards."""
    tests = ROOT / "Tests/ManualTests"
    with tempfile.TemporaryDirectory(prefix="kho-manual-", ignore_cleanup_errors=True) as scratch:
        # setpriv ends the namespaces if this process is killed.
        words = ["setpriv", "--pdeathsig", "KILL", ROOT / "Tests/Support/namespaces"]
        words += [tests / "session", ROOT, programs, scratch, tests / "Runner/serve.sh"]
        with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
            try:
                yield Shell(process, Path(scratch))
            finally:
                process.stdin.close()
                try:
                    process.wait(10)
                except subprocess.TimeoutExpired:
                    process.kill()
