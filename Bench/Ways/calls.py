"""Makes calls with the Python client, or with psycopg: calls.py ADDRESS CERTIFICATES, or calls.py URL."""

import importlib
import itertools
import sys
from collections.abc import Callable
from pathlib import Path

Call = Callable[[str, str, str, int, str], int]
SHEETS = itertools.count(1)


def by_kho(address: str, files: str) -> Call:
    sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "Sources/Clients/Python"))
    kho = importlib.import_module("kho")
    client = kho.Client([address], certificate=f"{files}/tax.crt", key=f"{files}/tax.key", authority=f"{files}/ca.crt")

    def call(name: str, dataset: str, order: str, limit: int, argument: str) -> int:
        match name:
            case "get":
                return client.get(dataset, argument) is not None
            case "many":
                return sum(each is not None for each in client.get_many(dataset, argument.split(",")))
            case "scan":
                return sum(1 for _ in client.scan(dataset, where=argument, order=order, limit=limit or None))
            case "count":
                return int(client.count(dataset, where=argument))
            case "groups":
                return int(sum(client.count_by(dataset, "commune").values()))
            case "changes":
                answers = [client.changes(dataset, None, prefix=argument)]
                while not answers[-1].whole:
                    answers.append(client.changes(dataset, answers[-1].position, prefix=argument))
                return sum(len(each.rows) for each in answers)
        keys = argument.split(",")
        client.batch([kho.Update(dataset, key, {"sheet": next(SHEETS)}) for key in keys])
        return len(keys)

    return call


def statement(name: str, table: str, order: str, limit: int, argument: str) -> tuple[str, list[object]]:
    """The SQL of a call, with %s for its parameters."""
    condition, _, literal = argument.partition(" = '")
    where, values = (f"{condition} = %s", [literal[:-1]]) if literal else (condition or "true", [])
    match name:
        case "get":
            return f"SELECT * FROM {table} WHERE key = %s", [argument]
        case "many":
            return f"SELECT * FROM {table} WHERE key = ANY(%s)", [f"{{{argument}}}"]
        case "scan":
            rest = f"ORDER BY {order} LIMIT {limit}" if order else ""
            return f"SELECT * FROM {table} WHERE {where} {rest}", [*values]
        case "count":
            return f"SELECT count(*) FROM {table} WHERE {where}", [*values]
        case "groups":
            return f"SELECT count(*), commune FROM {table} GROUP BY commune", []
    return f"UPDATE {table} SET sheet = sheet + 1 WHERE key = ANY(%s) RETURNING 1", [f"{{{argument}}}"]


def by_psycopg(url: str) -> Call:
    psycopg = importlib.import_module("psycopg")
    # Its rows are dictionaries too.
    connection = psycopg.connect(url, autocommit=True, row_factory=psycopg.rows.dict_row)

    def call(name: str, table: str, order: str, limit: int, argument: str) -> int:
        rows = connection.execute(*statement(name, table, order, limit, argument), prepare=True).fetchall()
        return sum(row["count"] for row in rows) if name in ("count", "groups") else len(rows)

    return call


if __name__ == "__main__":
    make = by_kho(*sys.argv[1:]) if len(sys.argv) == 3 else by_psycopg(sys.argv[1])
    for line in sys.stdin:
        name, dataset, order, limit, *arguments = line.rstrip("\n").split("\t")
        print(sum(make(name, dataset, order, int(limit), each) for each in arguments), flush=True)
