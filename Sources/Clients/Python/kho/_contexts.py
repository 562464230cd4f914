"""The settings of a context of `kho`."""

from __future__ import annotations

import os
import tomllib
from typing import Any, Final

from ._errors import Invalid

_SYSTEM_FILE: Final = "/etc/kho/kho.toml"
_CLIENT_PORT: Final = 7400
_VARIABLES: Final = {"endpoints": "KHO_ENDPOINTS", "certificate": "KHO_CERT", "key": "KHO_KEY", "ca": "KHO_CA"}


def context(name: str | None = None) -> dict[str, Any]:
    """The addresses and certificates of a context of `kho`, as arguments: `kho.Client(**kho.context("owner"))`.

    Without a name, the context is that of KHO_CONTEXT or the current one. Each setting comes from the first of these
    that has it: KHO_ENDPOINTS, KHO_CERT, KHO_KEY and KHO_CA; the context; the top of its file; /etc/kho/kho.toml.
    Raises `Invalid` for an unknown context, a wrong file or a missing setting.
    """
    found: dict[str, Any] = {}
    for source, layer in _layers(name):
        if "key" not in found and ("key" in layer) != ("certificate" in layer):
            raise _misconfigured(
                f"{source}: a certificate and its key belong together; give both",
                f"{source}: chứng thư và khóa của nó phải đi cùng nhau; hãy nêu cả hai",
            )
        found = layer | found
    for setting, variable in _VARIABLES.items():
        if setting not in found:
            raise _misconfigured(
                f"no {setting} configured; set {variable}, or run kho context add",
                f"chưa cấu hình {setting}; hãy đặt {variable} hoặc chạy kho context add",
            )
    nodes = [each if ":" in each.rpartition("]")[2] else f"{each}:{_CLIENT_PORT}" for each in found["endpoints"]]
    return {"nodes": nodes, "certificate": found["certificate"], "key": found["key"], "authority": found["ca"]}


def _chosen_context(name: str | None) -> tuple[str | None, str, dict[str, Any]]:
    """The name of the context that applies, if any, and the path and settings of the file of contexts."""
    folder = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    path = os.environ.get("KHO_CONTEXT_FILE") or f"{folder}/kho/contexts.toml"
    file = _read_settings(path)
    if name is None:
        name = os.environ.get("KHO_CONTEXT") or file.get("current")
    return name, path, file


def _layers(name: str | None) -> list[tuple[str, dict[str, Any]]]:
    """Sources and their settings, the strongest first."""
    variables: dict[str, Any] = {key: os.environ[each] for key, each in _VARIABLES.items() if os.environ.get(each)}
    if "endpoints" in variables:
        variables["endpoints"] = variables["endpoints"].replace(",", " ").split()
    layers = [("KHO_CERT, KHO_KEY", variables)]
    name, path, file = _chosen_context(name)
    if name is not None:
        chosen = file.get("contexts", {}).get(name)
        if not isinstance(chosen, dict):
            raise _misconfigured(
                f'there is no context "{name}" in {path}; see kho context list',
                f'không có ngữ cảnh "{name}" trong {path}; xem kho context list',
            )
        layers.append(_layer(chosen, path))
    return [*layers, _layer(file, path), _layer(_read_settings(_SYSTEM_FILE), _SYSTEM_FILE)]


def _read_settings(path: str) -> dict[str, Any]:
    if not os.path.exists(path):
        return {}
    try:
        with open(path, encoding="utf-8-sig") as file:
            table = tomllib.loads(file.read())
    except (OSError, ValueError) as error:
        raise _misconfigured(f"cannot read {path}: {error}", f"không đọc được {path}: {error}") from None
    _check_settings(table, path)
    return table


def _check_settings(table: dict[str, Any], path: str) -> None:
    """Refuses unknown settings: after a misspelt one, a weaker layer would choose the cluster or the caller."""
    types: dict[str, type] = {"endpoints": list, "admin_endpoints": list, "contexts": dict}
    types |= dict.fromkeys(("current", "certificate", "key", "ca"), str)
    for name, value in table.items():
        is_mixed = isinstance(value, list) and not all(isinstance(each, str) for each in value)
        if type(value) is not types.get(name) or is_mixed:
            raise _misconfigured(
                f"{path}: {name} is unknown, or has a value of the wrong type",
                f"{path}: không có thiết lập {name}, hoặc giá trị của nó sai kiểu",
            )


def _layer(table: dict[str, Any], path: str) -> tuple[str, dict[str, Any]]:
    """Relative paths begin at the file's folder, unless they exist only in the working directory."""
    _check_settings(table, path)
    layer = {name: table[name] for name in _VARIABLES if name in table}
    for name in layer.keys() - {"endpoints"}:
        beside = os.path.join(os.path.dirname(path), layer[name])
        if os.path.exists(beside) or not os.path.exists(layer[name]):
            layer[name] = beside
    return path, layer


def _misconfigured(english: str, vietnamese: str) -> Invalid:
    error = Invalid(english)
    error.vietnamese = vietnamese
    return error
