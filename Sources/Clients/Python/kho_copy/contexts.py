"""Finds addresses and certificates as `kho` does: in variables, the context, its file, and /etc/kho/kho.toml."""

import os
import tomllib
from pathlib import Path
from typing import Any

import kho

from .messages import Exit, Failure, wordings

SYSTEM_FILE = Path("/etc/kho/kho.toml")
CLIENT_PORT = 7400
VARIABLES = {"endpoints": "KHO_ENDPOINTS", "certificate": "KHO_CERT", "key": "KHO_KEY", "ca": "KHO_CA"}

Settings = dict[str, Any]


def settings(context: str | None) -> Settings:
    """A value for each key of `VARIABLES`. Without a name, the context is that of KHO_CONTEXT or the current one."""
    found: Settings = {}
    for source, layer in _layers(context):
        if "key" not in found and ("key" in layer) != ("certificate" in layer):
            raise Failure(
                Exit.CONFIGURATION,
                f"{source}: a certificate and its key belong together; give both",
                f"{source}: chứng thư và khóa của nó phải đi cùng nhau; hãy nêu cả hai",
            )
        found = layer | found
    for name, variable in VARIABLES.items():
        if name not in found:
            raise Failure(
                Exit.CONFIGURATION,
                f"no {name} configured; set {variable}, or run kho context add",
                f"chưa cấu hình {name}; hãy đặt {variable} hoặc chạy kho context add",
            )
    found["endpoints"] = [
        each if ":" in each.rpartition("]")[2] else f"{each}:{CLIENT_PORT}" for each in found["endpoints"]
    ]
    return found


def client(found: Settings) -> kho.Client:
    """A client that has not connected yet."""
    try:
        return kho.Client(
            found["endpoints"],
            certificate=found["certificate"],
            key=found["key"],
            authority=found["ca"],
            program="kho-copy",
            program_version=kho.__version__,
        )
    except kho.Invalid as error:
        raise Failure(Exit.CONFIGURATION, *wordings(error)) from None


def _layers(context: str | None) -> list[tuple[str, Settings]]:
    """Sources and their settings, the strongest first."""
    variables: Settings = {name: os.environ[each] for name, each in VARIABLES.items() if os.environ.get(each)}
    if "endpoints" in variables:
        variables["endpoints"] = variables["endpoints"].replace(",", " ").split()
    layers = [("KHO_CERT, KHO_KEY", variables)]
    folder = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    path = Path(os.environ.get("KHO_CONTEXT_FILE") or f"{folder}/kho/contexts.toml")
    file = _read(path)
    name = (os.environ.get("KHO_CONTEXT") or file.get("current")) if context is None else context
    if name is not None:
        chosen = file.get("contexts", {}).get(name)
        if not isinstance(chosen, dict):
            raise Failure(
                Exit.CONFIGURATION,
                f'there is no context "{name}" in {path}; see kho context list',
                f'không có ngữ cảnh "{name}" trong {path}; xem kho context list',
            )
        layers.append(_layer(chosen, path))
    return [*layers, _layer(file, path), _layer(_read(SYSTEM_FILE), SYSTEM_FILE)]


def _read(path: Path) -> Settings:
    try:
        file = tomllib.loads(path.read_text("utf-8-sig")) if os.path.exists(path) else {}
    except (OSError, ValueError) as error:
        raise Failure(Exit.CONFIGURATION, f"cannot read {path}: {error}", f"không đọc được {path}: {error}") from None
    _check(file, path)
    return file


def _check(table: Settings, path: Path) -> None:
    """Refuses unknown settings: after a misspelt one, a weaker layer would choose the cluster or the caller."""
    types: dict[str, type] = {"endpoints": list, "admin_endpoints": list, "contexts": dict}
    types |= dict.fromkeys(("current", "certificate", "key", "ca"), str)
    for name, value in table.items():
        is_mixed = isinstance(value, list) and not all(isinstance(each, str) for each in value)
        if type(value) is not types.get(name) or is_mixed:
            raise Failure(
                Exit.CONFIGURATION,
                f"{path}: {name} is unknown, or has a value of the wrong type",
                f"{path}: không có thiết lập {name}, hoặc giá trị của nó sai kiểu",
            )


def _layer(table: Settings, path: Path) -> tuple[str, Settings]:
    """Relative paths begin at the file's folder, unless they exist only in the working directory."""
    _check(table, path)
    layer = {name: table[name] for name in VARIABLES if name in table}
    for name in layer.keys() - {"endpoints"}:
        beside = str(path.parent / layer[name])
        if os.path.exists(beside) or not os.path.exists(layer[name]):
            layer[name] = beside
    return str(path), layer
