"""Writes vi/commands.md and vi/errors.md from the help of kho: vietnamese.py KHO VI.PO DOCS.

Commands and errors have the same anchors as in the English reference. The commands are kho's definitions, translated
by vi.po, because printing the help of each one takes half a minute.
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

NOTICE = "Trang này được tạo từ phần trợ giúp của `kho`. Bản dịch chưa được người bản ngữ kiểm tra."
# A command or an argument of `kho --experimental-dump-help`.
Definition = dict[str, Any]


def output(*command: str) -> str:
    environment = os.environ | {"KHO_LANG": "vi", "COLUMNS": "80", "NO_COLOR": "1"}
    return subprocess.check_output(command, env=environment, stdin=subprocess.DEVNULL, encoding="utf-8").strip()


def escaped(text: str) -> str:
    return re.sub(r"[\\<>*_#\[]", r"\\\g<0>", text)


def label(argument: Definition) -> str:
    names = [("--" if name["kind"] == "long" else "-") + name["name"] for name in argument.get("names", [])]
    value = "" if argument["kind"] == "flag" else f" <{argument['valueName']}>"
    return (", ".join(sorted(names, key=len)) + value).strip()


def arguments(command: Definition) -> list[Definition]:
    described = [argument for argument in command["arguments"] if "abstract" in argument]
    return [argument for argument in described if label(argument) not in ("--version", "-h, --help")]


class CommandsPage:
    def __init__(self, kho: str, po: str) -> None:
        self.kho = kho
        entries = re.findall(r'(?m)^msgid (".+")\nmsgstr (".*")', po.replace('"\n"', ""))
        self.texts: dict[str, str] = {json.loads(english): json.loads(vietnamese) for english, vietnamese in entries}
        self.examples = dict(part.split(":\n", 1) for part in output(kho, "help", "examples").split("\n\n"))
        self.root: Definition = json.loads(output(kho, "--experimental-dump-help"))["command"]
        status = next(command for command in self.root["subcommands"] if command["commandName"] == "status")
        self.common = [argument for argument in arguments(status) if "--watch" not in label(argument)]

    def text(self) -> str:
        common = "".join(self.row(argument, ["status"]) for argument in self.common)
        return f"# Các lệnh\n\n{NOTICE}\n\n## Tùy chọn chung\n\n{common}{self.sections(self.root, [])}"

    def description(self, definition: Definition) -> list[str]:
        texts = [definition[key] for key in ("abstract", "discussion") if key in definition]
        return [self.texts.get(line, line) for text in texts for line in self.texts.get(text, text).splitlines()]

    def row(self, argument: Definition, path: list[str]) -> str:
        text = " ".join(self.description(argument))
        if "allValues" in argument:
            text += f" (giá trị: {', '.join(argument['allValues'])})"
        if "defaultValue" in argument:
            text += f" (mặc định: {argument['defaultValue']})"
        if argument["abstract"] not in self.texts:
            # vi.po has a pattern for this text, which only kho can apply.
            printed = re.sub(r"\n {20,}", " ", output(self.kho, *path, "--help"))
            if found := re.search(rf"(?m)^  {re.escape(label(argument))} +(.*)", printed):
                text = found[1]
        return f"- `{label(argument)}`: {escaped(text)}\n"

    def sections(self, command: Definition, path: list[str]) -> str:
        """The sections of a command and of those below it."""
        name = " ".join(["kho", *path])
        children = [child for child in command.get("subcommands", []) if child["commandName"] != "help"]
        usage, rows, common = name, "", []
        for argument in arguments(command):
            word = label(argument).split(", ")[-1] + (" ..." if argument["isRepeating"] else "")
            if not argument["isOptional"]:
                usage += f" {word}"
            elif argument["kind"] == "positional":
                usage += f" [{word}]"
            if argument in self.common:
                common.append(f"`{word.split()[0]}`")
            else:
                rows += self.row(argument, path)
        parts = [f"{'###' if len(path) > 1 else '##'} {name}", f"`{usage}{' <subcommand>' if children else ''}`"]
        parts += [*map(escaped, self.description(command)), rows]
        if common:
            parts.append(f"[Tùy chọn chung](#tùy-chọn-chung): {', '.join(common)}.")
        if name in self.examples:
            parts += ["Ví dụ:", self.examples[name]]
        parts += [self.sections(child, [*path, child["commandName"]]) for child in children]
        return "\n\n".join(parts)


def errors_page(kho: str) -> str:
    page = f"# Các mã lỗi\n\n{NOTICE} Lệnh `kho help` kèm mã lỗi in ra cùng nội dung.\n"
    for group in output(kho, "help", "errors").split("\n\n"):
        page += f"\n## {group.splitlines()[0]}\n"
        for name in re.findall(r"(?m)^  (KHO-\d+)", group):
            # After its first line, the help is Markdown already.
            first, lists = escaped(output(kho, "help", name)).replace("\n    ", " ").split("\n", 1)
            meaning = first.removeprefix(f"{name}: ")
            page += f"\n### {name}\n\n{meaning[0].upper()}{meaning[1:]}.\n{lists}\n"
    return page


def main(kho: str, po: str, docs: str) -> None:
    Path(docs, "vi/commands.md").write_text(CommandsPage(kho, Path(po).read_text("utf-8")).text(), "utf-8")
    Path(docs, "vi/errors.md").write_text(errors_page(kho), "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
