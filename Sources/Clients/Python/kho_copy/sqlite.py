"""SQLite, by Python's own module."""

import contextlib
import datetime
import decimal
import errno
import json
import os
import pathlib
import sqlite3
from typing import Any

import kho

from .database import Database
from .messages import Exit, Failure, Transient, report

#: How long a statement waits for another writer.
BUSY_SECONDS = 60
JSON = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"))


class SQLite(Database):
    """A database file. A new one is private to its owner and in WAL mode, so that readers never wait."""

    parameter = "?"
    begin = "BEGIN IMMEDIATE"
    differs = "IS NOT"
    appended = "json_insert({}, '$[#]', ?)"
    listed = "? IN (SELECT value FROM json_each({}))"
    driver = sqlite3

    def __init__(self, path: str) -> None:
        if sqlite3.sqlite_version_info < (3, 35):
            raise Failure(
                Exit.CONFIGURATION,
                f"this Python has SQLite {sqlite3.sqlite_version}; use one with 3.35 or later",
                f"Python này có SQLite {sqlite3.sqlite_version}; hãy dùng bản có SQLite 3.35 trở lên",
            )
        self._path = os.path.realpath(path)
        self._lock: sqlite3.Connection | None = None
        self._has_warned = False
        try:
            os.close(os.open(self._path, os.O_RDWR | os.O_CREAT, 0o600))
        except OSError as error:
            reason = f"{self._path}: {error.strerror}"
            kind = Transient if error.errno == errno.EROFS else Failure
            raise kind(Exit.DATABASE, f"cannot open {reason}", f"không mở được {reason}") from None
        with self.failures():
            self.connection = sqlite3.connect(self._path, timeout=BUSY_SECONDS, isolation_level=None)
        if self.run("PRAGMA page_count")[0][0] == 0:
            self.run("PRAGMA journal_mode = WAL")
        self.run("PRAGMA secure_delete = ON")
        self._share_log()

    def close(self) -> None:
        # A reader that may not write cannot create the log's files, or creates them so that kho-copy cannot write.
        # The last connection deletes them unless it is read-only.
        with contextlib.ExitStack() as last:
            with contextlib.suppress(Failure, sqlite3.Error):
                if self._share_log():
                    self.scrub()
                    reader = sqlite3.connect(f"{pathlib.Path(self._path).as_uri()}?mode=ro", uri=True)
                    last.callback(reader.close)
                    reader.execute("PRAGMA schema_version").fetchall()
            super().close()
        if self._lock is not None:
            self._lock.close()

    def type(self, kind: str, scale: int = 0) -> str:
        # NUMERIC would round a decimal to 15 digits.
        exact = "TEXT" if scale else "INTEGER"
        types = {"bool": "INTEGER", "int64": "INTEGER", "double": "REAL", "decimal": exact, "bytes": "BLOB"}
        return types.get(kind, "TEXT")

    def holds(self, value: kho.Value) -> bool:
        return True

    def stored(self, value: kho.Value) -> object:
        if isinstance(value, list):
            return JSON.encode(value) if value else "[]"
        if isinstance(value, datetime.datetime):
            return value.replace(tzinfo=None).isoformat(timespec="milliseconds") + "Z"
        if isinstance(value, datetime.date):
            return value.isoformat()
        return format(value, "f") if isinstance(value, decimal.Decimal) else value

    def columns(self, table: str) -> list[str]:
        return [row[0] for row in self.run("SELECT name FROM pragma_table_info(?)", [table])]

    def emptiable(self, table: str) -> list[str]:
        # This connection enforces no foreign keys.
        return [row[0] for row in self.run('SELECT name FROM pragma_table_info(?) WHERE NOT "notnull"', [table])]

    def notices_deletions(self, table: str) -> bool:
        condition = "type = 'trigger' AND tbl_name = ? COLLATE NOCASE"
        return bool(self.run(f"SELECT 1 FROM sqlite_schema WHERE {condition}", [table]))

    def readers(self, table: str) -> list[str]:
        return []

    def drop_column(self, table: str, column: str) -> bool:
        # SQLite would drop a column that a view names in quotation marks. The view then shows the name as a text.
        uses = set()

        def note(action: int, *names: str | None) -> int:
            uses.add((action, *names[:2]))
            return sqlite3.SQLITE_OK

        views = self.run("SELECT name FROM sqlite_schema WHERE type = 'view'")
        self.connection.set_authorizer(note)
        for (view,) in views:
            # A view may need an extension that only its readers load.
            with contextlib.suppress(Failure):
                self.run(f"SELECT * FROM {self.quoted(view)} LIMIT 0")
        self.connection.set_authorizer(None)
        return (sqlite3.SQLITE_READ, table, column) not in uses and super().drop_column(table, column)

    def lock(self, name: str) -> bool:
        # An empty database serves as the lock file, since SQLite's locks work on every system.
        with self.failures():
            self._lock = sqlite3.connect(f"{self._path}-{name}.lock", timeout=2, isolation_level=None)
            try:
                self._lock.executescript("PRAGMA journal_mode = OFF; BEGIN EXCLUSIVE")
            except sqlite3.Error as error:
                if self.is_transient(error):
                    return False
                raise
        return True

    def create_shared(self, statement: str) -> None:
        self.run(statement)

    def make_private(self, table: str) -> None:
        """Only the file has permissions."""

    def scrub(self) -> None:
        self.run("PRAGMA busy_timeout = 0")
        self.run("PRAGMA wal_checkpoint(TRUNCATE)")
        self.run(f"PRAGMA busy_timeout = {BUSY_SECONDS * 1000}")
        self._share_log()

    def is_transient(self, error: Any) -> bool:
        return getattr(error, "sqlite_errorcode", 0) & 0xFF == sqlite3.SQLITE_BUSY

    def is_read_only(self, error: Any) -> bool:
        return getattr(error, "sqlite_errorcode", 0) & 0xFF == sqlite3.SQLITE_READONLY

    def _share_log(self) -> bool:
        """Gives the log's files the group and mode of the database. Returns whether other users can read them."""
        if os.name != "posix" or self.run("PRAGMA journal_mode")[0][0] != "wal":
            return False
        try:
            status = os.stat(self._path)
            mode = status.st_mode & 0o777
            for path in (f"{self._path}-wal", f"{self._path}-shm"):
                try:
                    if os.stat(path).st_gid != status.st_gid:
                        os.chown(path, -1, status.st_gid)
                except PermissionError:
                    # The file keeps a group that may have no right to the database.
                    if mode & 0o040 and not mode & 0o004:
                        self._warn_of_group(status.st_gid)
                        mode &= ~0o070
                os.chmod(path, mode)
        except OSError:
            return False
        return bool(mode & 0o044)

    def _warn_of_group(self, group: int) -> None:
        if not self._has_warned:
            report(
                f"the group {group} cannot read the log of {self._path}; add the user of kho-copy to that group",
                f"nhóm {group} không đọc được nhật ký của {self._path}; hãy thêm người dùng chạy kho-copy vào nhóm đó",
            )
        self._has_warned = True
