"""New, empty databases, as the readers of a copy see them."""

import atexit
import datetime
import decimal
import functools
import json
import sqlite3

from cluster import folder
from rig.local_postgres import LocalPostgres


class Reader:
    def run(self, statement: str) -> list[dict]:
        cursor = self.connection.execute(statement)
        names = [each[0] for each in cursor.description or ()]
        return [dict(zip(names, row, strict=True)) for row in cursor] if names else []


class SQLiteReader(Reader):
    snapshot = "BEGIN"
    decoders = {
        "decimal": decimal.Decimal,
        "date": datetime.date.fromisoformat,
        "timestamp": datetime.datetime.fromisoformat,
        "list": json.loads,
    }

    def __init__(self, name: str) -> None:
        self.path = folder() / f"{name}.db"
        self.url = f"sqlite:///{self.path}"

    @functools.cached_property
    def connection(self) -> sqlite3.Connection:
        return sqlite3.connect(self.path, isolation_level=None, timeout=60)

    def tables(self) -> set[str]:
        return {row["name"] for row in self.run("SELECT name FROM sqlite_schema WHERE type = 'table'")}


class PostgreSQLReader(Reader):
    snapshot = "BEGIN ISOLATION LEVEL REPEATABLE READ"
    decoders = {}

    def __init__(self, name: str, options: str = "") -> None:
        import psycopg

        with psycopg.connect(f"{server()}/postgres", autocommit=True) as connection:
            connection.execute(f"CREATE DATABASE {name} {options}")
        self.url = f"{server()}/{name}"
        self.connection = psycopg.connect(self.url, autocommit=True, prepare_threshold=None)

    def tables(self) -> set[str]:
        return {row["tablename"] for row in self.run("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")}


@functools.cache
def server() -> str:
    """Starts Debian's PostgreSQL on a socket in a private folder, and returns its URL."""
    data = folder()
    postgres = LocalPostgres(data, host=str(data))
    atexit.register(postgres.stop)
    postgres.start({"fsync": "off", "timezone": "UTC"})
    return postgres.url
