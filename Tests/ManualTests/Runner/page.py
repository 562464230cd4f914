"""Turns the code blocks and test comments of a page into steps for a shell."""

import itertools
import re
import shlex
import subprocess
import textwrap
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field

BLOCK_OR_COMMENT = re.compile(
    r"^ *(?P<fence>`{3,})(?P<language>[^\n]*)\n(?P<code>.*?)^ *(?P=fence)|^ *<!-- test:(?P<comment>.*?)-->",
    re.MULTILINE | re.DOTALL,
)

# The lines of a block that are not read yet, each after its place, PATH:LINE.
Lines = deque[tuple[str, str]]


class PageError(Exception):
    """A page has a block or a test comment that cannot be run."""


@dataclass
class Options:
    """What the test comments before a block ask for."""

    skip: bool = False
    retry: bool = False
    any_numbers: bool = False
    statuses: set[int] = field(default_factory=lambda: {0})

    def add(self, comment: str, place: str) -> None:
        match comment.split():
            case ["skip,", _, *_]:
                self.skip = True
            case ["retry"]:
                self.retry = True
            case ["any", "numbers"]:
                self.any_numbers = True
            case ["status", number] if number.isdecimal():
                self.statuses.add(int(number))
            case _:
                raise PageError(f"{place}: unknown test comment: {comment}")


@dataclass
class Step:
    """A command, with the output to compare and the number of the error that it must fail with, if any."""

    place: str
    command: str
    options: Options = field(default_factory=Options)
    shown: str | None = None
    error: str | None = None


def read_steps(path: str, text: str) -> Iterator[Step]:
    options = Options()
    for found in BLOCK_OR_COMMENT.finditer(text):
        first_line = text.count("\n", 0, found.start()) + 1
        places = (f"{path}:{line}" for line in itertools.count(first_line))
        place = next(places)
        if found["fence"]:
            lines = deque(zip(places, textwrap.dedent(found["code"]).splitlines(), strict=False))
            if lines and not options.skip:
                yield from block_steps(found["language"], lines, options)
            options = Options()
        elif hidden := re.fullmatch(r"\s*run\s(.*)", found["comment"], re.DOTALL):
            yield Step(place, hidden[1].strip())
        else:
            options.add(found["comment"], place)


def block_steps(language: str, lines: Lines, options: Options) -> Iterator[Step]:
    place, first = lines[0]
    if language == "console":
        yield from console_steps(lines, options)
    elif language == "sh":
        yield from script_steps(lines, options)
    elif name := re.fullmatch(r"(?:#|//) ([\w-]+\.\w+)", first):
        content = "".join(f"{line}\n" for _, line in lines)
        yield Step(place, f"printf %s {shlex.quote(content)} > {name[1]}")


def console_steps(lines: Lines, options: Options) -> Iterator[Step]:
    while lines:
        place, first = lines.popleft()
        if not first.startswith("$ "):
            raise PageError(f"{place}: a console block must begin with `$ `")
        command = complete_command(first.removeprefix("$ "), lines, place)
        shown = ""
        while lines and not lines[0][1].startswith("$ "):
            shown += lines.popleft()[1] + "\n"
        error = re.search(r"error (KHO-\d+)", shown)
        yield Step(place, command, options, shown, error[1] if error else None)


def script_steps(lines: Lines, options: Options) -> Iterator[Step]:
    while lines:
        place, first = lines.popleft()
        if first.strip():
            command = complete_command(first, lines, place)
            error = re.search(r"#\s*(KHO-\d+)", command)
            yield Step(place, command, options, error=error[1] if error else None)


def complete_command(command: str, lines: Lines, place: str) -> str:
    """Takes lines until the command has no open quotation, loop, pipe or here-document."""
    while command.endswith("\\") or not is_valid(command):
        if not lines:
            raise PageError(f"{place}: bash cannot parse this command")
        command += "\n" + lines.popleft()[1]
    return command


def is_valid(command: str) -> bool:
    # An open here-document is only a warning, with status 0. The empty environment rules out warnings about locales.
    return not subprocess.run(["bash", "-n"], input=command.encode(), capture_output=True, env={}).stderr
