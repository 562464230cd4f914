"""PostgreSQL, by psycopg."""

import importlib
import itertools
import time
from typing import Any

import kho

from .database import Database
from .messages import Exit, Failure, report

TYPES = {
    "bool": "boolean",
    "int64": "bigint",
    "double": "double precision",
    "date": "date",
    "timestamp": "timestamptz",
    "bytes": "bytea",
    "list": "text[]",
}
#: SQLSTATEs of a lost connection, a deadlock, too many connections, timeouts of an idle transaction and of a lock,
#: and a server that stops.
TRANSIENT = ("08", "40", "53300", "25P03", "55P03", "57P")
#: New readers queue behind a waiting ALTER TABLE, so it waits only this long. Autovacuum gives way after 1 s.
ALTER_WAIT_SECONDS = 2
#: The time for those readers, before the next try.
ALTER_RETRY_SECONDS = 5


class PostgreSQL(Database):
    """A session that sees the first schema of its search path only, so that no other schema's table is changed."""

    parameter = "%s"
    begin = "BEGIN"
    differs = "IS DISTINCT FROM"
    appended = "array_append({}, %s::text)"
    listed = "%s::text = ANY({})"
    remedy = (
        "; if values only move between records, a DEFERRABLE constraint can replace it",
        "; nếu giá trị chỉ chuyển giữa các bản ghi, có thể thay bằng một ràng buộc DEFERRABLE",
    )

    def __init__(self, url: str) -> None:
        try:
            self.driver = importlib.import_module("psycopg")
        except ImportError:
            raise Failure(
                Exit.CONFIGURATION,
                "PostgreSQL needs psycopg: pip install 'psycopg[binary]'",
                "PostgreSQL cần psycopg: pip install 'psycopg[binary]'",
            ) from None
        with self.failures():
            try:
                self.connection = self.driver.connect(
                    url, autocommit=True, client_encoding="UTF8", fallback_application_name="kho-copy"
                )
            except (self.driver.ProgrammingError, UnicodeError):
                # The driver's message may quote the password.
                raise Failure(
                    Exit.USAGE,
                    "the URL is not valid; write postgresql://USER@HOST:PORT/DATABASE",
                    "URL không hợp lệ; hãy viết postgresql://USER@HOST:PORT/DATABASE",
                ) from None
        # psycopg would prepare a statement for each combination of types and NULLs in a row, and the server would keep
        # thousands of them until the answer's last row.
        self.connection.prepare_threshold = None
        # psycopg reads times in no other style.
        self.run("SET DateStyle = ISO")
        encoding = self.run("SHOW server_encoding")[0][0]
        if encoding not in ("UTF8", "SQL_ASCII"):
            raise Failure(
                Exit.CONFIGURATION,
                f"the database has the encoding {encoding}; use one with UTF8",
                f"cơ sở dữ liệu dùng bảng mã {encoding}; hãy dùng cơ sở dữ liệu có bảng mã UTF8",
            )
        self.run("SELECT set_config('search_path', quote_ident(current_schema()), false)")

    def quoted(self, name: str) -> str:
        # psycopg finds its marks within quotation marks too.
        return super().quoted(name).replace("%", "%%")

    def type(self, kind: str, scale: int = 0) -> str:
        return f"numeric(19, {scale})" if kind == "decimal" else TYPES.get(kind, "text")

    def holds(self, value: kho.Value) -> bool:
        if isinstance(value, list):
            return all(map(self.holds, value))
        return not isinstance(value, str) or "\0" not in value

    def stored(self, value: kho.Value) -> object:
        return value

    def columns(self, table: str) -> list[str]:
        condition = "attrelid = to_regclass(quote_ident(%s)) AND attnum > 0 AND NOT attisdropped"
        return [row[0] for row in self.run(f"SELECT attname FROM pg_attribute WHERE {condition}", [table])]

    def emptiable(self, table: str) -> list[str]:
        cascades = (
            "SELECT FROM pg_constraint WHERE confrelid = attrelid AND attnum = ANY(confkey) AND confupdtype = 'c'"
        )
        condition = f"attrelid = to_regclass(quote_ident(%s)) AND NOT attnotnull AND NOT EXISTS ({cascades})"
        return [row[0] for row in self.run(f"SELECT attname FROM pg_attribute WHERE {condition}", [table])]

    def notices_deletions(self, table: str) -> bool:
        # A foreign key has triggers too. 8 is TRIGGER_TYPE_DELETE of pg_trigger.h.
        condition = "tgrelid = to_regclass(quote_ident(%s)) AND tgtype & 8 <> 0"
        return bool(self.run(f"SELECT 1 FROM pg_trigger WHERE {condition}", [table]))

    def readers(self, table: str) -> list[str]:
        roles = self.run(
            "SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END "
            "FROM pg_class, aclexplode(relacl) "
            "WHERE oid = to_regclass(quote_ident(%s)) AND grantee <> relowner AND privilege_type = 'SELECT' ORDER BY 1",
            [table],
        )
        return [each[0] for each in roles]

    def lock(self, name: str) -> bool:
        statement = "SELECT pg_try_advisory_lock(hashtextextended(concat(current_schema(), %s::text), 0))"
        for _ in range(20):
            if self.run(statement, [name])[0][0]:
                return True
            time.sleep(0.1)
        return False

    def alter(self, table: str, change: str) -> None:
        for attempt in itertools.count():
            if self._lock_table(table):
                break
            if attempt == 0:
                report(
                    f"the columns of {table} must change; waiting for other sessions to end their transactions on it",
                    f"cần thay đổi các cột của {table}; đang chờ các phiên khác kết thúc giao dịch trên bảng này",
                )
            time.sleep(ALTER_RETRY_SECONDS)
        super().alter(table, change)

    def _lock_table(self, table: str) -> bool:
        self.run("SAVEPOINT locking")
        self.run(f"SET LOCAL lock_timeout = '{ALTER_WAIT_SECONDS}s'")
        is_locked = True
        with self.failures():
            try:
                self.connection.execute(f"LOCK TABLE {self.quoted(table)}", ())
            except self.driver.errors.LockNotAvailable:
                is_locked = False
        self.run("SET LOCAL lock_timeout = DEFAULT" if is_locked else "ROLLBACK TO locking")
        self.run("RELEASE locking")
        return is_locked

    def create_shared(self, statement: str) -> None:
        with self.transaction():
            self.run("SELECT pg_advisory_xact_lock(hashtextextended('kho-copy', 0))")
            self.run(statement)

    def make_private(self, table: str) -> None:
        roles = self.run(
            "SELECT DISTINCT pg_get_userbyid(grantee) FROM pg_class, aclexplode(relacl) "
            "WHERE oid = to_regclass(quote_ident(%s)) AND grantee NOT IN (0, relowner)",
            [table],
        )
        names = ["PUBLIC", *(self.quoted(each[0]) for each in roles)]
        self.run(f"REVOKE ALL ON {self.quoted(table)} FROM {', '.join(names)}")

    def scrub(self) -> None:
        """Only VACUUM FULL would, and that locks readers out."""

    def is_transient(self, error: Any) -> bool:
        if error.sqlstate is None:
            return isinstance(error, self.driver.OperationalError)
        return bool(error.sqlstate.startswith(TRANSIENT))

    def is_read_only(self, error: Any) -> bool:
        return isinstance(error, self.driver.errors.ReadOnlySqlTransaction)
