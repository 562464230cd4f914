"""What a copy needs of a database."""

import abc
import builtins
import contextlib
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import kho

from .messages import Exit, Failure, Transient, Violation

Row = Sequence[Any]


class Database(abc.ABC):
    """A connection in autocommit mode. Names enter statements by `quoted`, and values as parameters only."""

    #: The mark of a parameter.
    parameter: str
    #: The statement that begins a transaction which writes.
    begin: str
    #: The operator "differs", under which NULL equals NULL.
    differs: str
    #: An expression for the list `{}` with a parameter appended.
    appended: str
    #: The condition that the list `{}` has a parameter.
    listed: str
    #: Another remedy than dropping a constraint, as the end of a sentence in both languages.
    remedy: tuple[str, str] = ("", "")
    #: The DB-API module, and its connection.
    driver: Any
    connection: Any

    @abc.abstractmethod
    def type(self, kind: str, scale: int = 0) -> str:
        """The type of a column for one of Kho's kinds."""

    @abc.abstractmethod
    def holds(self, value: kho.Value) -> bool:
        """Whether the database can store the value."""

    @abc.abstractmethod
    def stored(self, value: kho.Value) -> object:
        """The value as a parameter."""

    @abc.abstractmethod
    def columns(self, table: str) -> list[str]:
        """The names of the columns of a table or view; empty if there is none."""

    @abc.abstractmethod
    def emptiable(self, table: str) -> list[str]:
        """The columns that can be NULL for a moment, without another table taking that value over."""

    @abc.abstractmethod
    def notices_deletions(self, table: str) -> bool:
        """Whether a foreign key or a trigger may act when a row is deleted."""

    @abc.abstractmethod
    def readers(self, table: str) -> list[str]:
        """The roles besides its owner that were granted all columns of a table."""

    @abc.abstractmethod
    def lock(self, name: str) -> bool:
        """Takes a lock until `close` or the end of the process. False if another one holds it for over 2 s."""

    @abc.abstractmethod
    def create_shared(self, statement: str) -> None:
        """Runs a CREATE … IF NOT EXISTS that others may run at the same moment."""

    @abc.abstractmethod
    def make_private(self, table: str) -> None:
        """Leaves a new table to its owner alone."""

    @abc.abstractmethod
    def scrub(self) -> None:
        """Removes deleted values from the database's files, as far as that disturbs no reader."""

    @abc.abstractmethod
    def is_transient(self, error: Any) -> bool:
        """Whether an error of the driver may go away by itself."""

    @abc.abstractmethod
    def is_read_only(self, error: Any) -> bool:
        """Whether an error of the driver says that the database takes no writes at present."""

    def close(self) -> None:
        self.connection.close()

    def quoted(self, name: str) -> str:
        """A name for a statement."""
        return '"' + name.replace('"', '""') + '"'

    def parameters(self, count: int) -> str:
        """So many marks, with commas."""
        return ", ".join([self.parameter] * count)

    def run(self, statement: str, values: Row = ()) -> list[Row]:
        """Runs a statement, and returns its rows."""
        with self.failures():
            cursor = self.connection.execute(statement, values)
            return list(cursor) if cursor.description else []

    def run_each(self, statement: str, rows: Sequence[Row]) -> None:
        """Runs a statement once for each row of parameters."""
        with self.failures():
            self.connection.cursor().executemany(statement, rows)

    def alter(self, table: str, change: str) -> None:
        """Runs an ALTER TABLE within a transaction."""
        self.run(f"ALTER TABLE {self.quoted(table)} {change}")

    def drop_column(self, table: str, column: str) -> bool:
        """False if a view or the like needs the column. The transaction goes on then."""
        return self.attempt(lambda: self.alter(table, f"DROP COLUMN {self.quoted(column)}"), Failure)

    def attempt(self, work: Callable[[], object], refusal: builtins.type[Failure] = Violation) -> bool:
        """False if the database refuses the work in this way. It is undone then, and the transaction goes on."""
        self.run("SAVEPOINT attempt")
        is_done = True
        try:
            work()
        except Transient:
            raise
        except refusal:
            self.run("ROLLBACK TO attempt")
            is_done = False
        self.run("RELEASE attempt")
        return is_done

    @contextlib.contextmanager
    def transaction(self) -> Iterator[None]:
        self.run(self.begin)
        try:
            yield
            self.run("COMMIT")
        except BaseException:
            with contextlib.suppress(Failure):
                self.run("ROLLBACK")
            raise

    @contextlib.contextmanager
    def failures(self) -> Iterator[None]:
        """Raises the driver's errors as `Failure`."""
        try:
            yield
        except self.driver.Error as error:
            # PostgreSQL's further lines quote rows, which do not belong in a log.
            reason = str(error).partition("\n")[0]
            texts = f"the database reports: {reason}", f"cơ sở dữ liệu báo lỗi: {reason}"
            if self.is_transient(error):
                raise Transient(Exit.UNAVAILABLE, *texts) from None
            if self.is_read_only(error):
                raise Transient(Exit.DATABASE, *texts) from None
            if isinstance(error, self.driver.IntegrityError):
                raise Violation(
                    Exit.DATABASE,
                    f"{texts[0]}; the copy cannot go on until you drop that index or constraint{self.remedy[0]}",
                    f"{texts[1]}; bản sao chỉ tiếp tục được sau khi xóa chỉ mục hoặc ràng buộc đó{self.remedy[1]}",
                ) from None
            raise Failure(Exit.DATABASE, *texts) from None
