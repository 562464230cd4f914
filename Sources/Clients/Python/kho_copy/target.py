"""A copy in a database: its table, the new copy beside it, and its progress."""

import contextlib
import dataclasses
import datetime
import hashlib

import kho

from .columns import UNSTORED, Column, described, successors
from .database import Database
from .messages import Exit, Failure, Transient, Violation, report
from .progress import TABLE, Progress, State
from .table import Table


class Target:
    """Holds the copy's lock. Each change is one transaction; after a failed one the object must not be used.

    A `Violation` from `apply` is the exception: it leaves the progress as it was.
    """

    def __init__(self, database: Database, name: str, dataset: str) -> None:
        self._database = database
        digest = hashlib.sha256(name.encode()).hexdigest()[:16]
        self._incoming_name = f"kho_incoming_{digest}"
        if not database.lock(digest):
            raise Transient(
                Exit.LATER, f"another kho-copy is writing to {name}", f"một kho-copy khác đang ghi vào {name}"
            )
        self.progress = Progress.load(database, name) or Progress(name, dataset)
        self._check_tables(dataset)
        #: Whether the next whole copy may have unstored values that this run has not reported.
        self._may_lack_values = True

    @property
    def expected(self) -> list[Column]:
        """The columns of an answer that continues from the position."""
        return self.progress.incoming or [each for each in self.progress.columns if each.is_shown]

    def check_writable(self) -> None:
        """Raises `Transient` while the database is read-only."""
        self._database.run(f"UPDATE {TABLE} SET state = state WHERE 1 = 0")

    def apply(self, answer: kho.Changes, dataset: kho.Dataset) -> None:
        """Stores rows and position together, or forgets the position if only a new copy can bring these rows."""
        before = dataclasses.replace(self.progress)
        try:
            self._apply(answer, dataset)
        except Violation:
            vars(self.progress).update(vars(before))
            if answer.whole or answer.begins or before.incoming:
                raise
            # Records are of different moments until the copy is whole: a later answer may free the value.
            self.progress.position = ""
            report(
                f"a constraint of {before.name} refuses a part of the changes, so they must arrive together",
                f"một ràng buộc của {before.name} từ chối một phần các thay đổi, nên chúng phải được ghi cùng lúc",
            )

    def _apply(self, answer: kho.Changes, dataset: kho.Dataset) -> None:
        """A new copy reaches the table in the transaction that makes it whole."""
        progress = self.progress
        with self._database.transaction():
            if answer.begins:
                progress.incoming = described(dataset)
                self._incoming.drop()
                self._incoming.create()
                self._database.make_private(self._incoming_name)
            if progress.incoming:
                self._may_lack_values |= not self._incoming.write(answer.rows)
                if answer.whole:
                    self._publish(self._numbering(dataset))
            else:
                progress.records -= self._table.count_keys(answer.rows)
                self._may_lack_values |= not self._table.write(answer.rows, spare=self._incoming_name)
                progress.records += self._table.count_keys(answer.rows)
            progress.position = answer.position.hex()
            if answer.whole or progress.state != "revoked":
                progress.state = "whole" if answer.whole else "copying"
            if answer.whole:
                progress.whole_at = self._database.stored(datetime.datetime.now(datetime.UTC))
            progress.save(self._database)
        if answer.whole:
            self._database.scrub()
            self._report_unstored()

    def mark(self, state: State) -> None:
        """Tells readers why the table is not being updated. Only a whole copy ends the state `revoked`."""
        if self.progress.principal and self.progress.state != "revoked":
            self.progress.state = state
            self.progress.save(self._database)

    def mark_stale(self) -> None:
        """Ends the state `whole` after a failure, if the database still takes that. Allowed after a failed change."""
        with contextlib.suppress(Failure):
            self.progress.mark_stale(self._database)

    def shows(self, numbers: set[int]) -> bool:
        """Whether a row of the table shows one of these fields."""
        table = self._table
        return any(table.shows(name) for name, each in table.columns.items() if each.number in numbers)

    def narrow(self, dataset: kho.Dataset) -> None:
        """Removes the values of fields that are neither described nor paused, ahead of a new copy."""
        progress, table = self.progress, self._table
        paused = [Column(each.number, each.name, each.kind, each.scale) for each, _ in dataset.paused_fields]
        same_numbers = self._numbering(dataset) == progress.numbering
        kept = successors(table.columns, described(dataset) + paused, same_numbers) if table.columns else {}
        with self._database.transaction():
            if progress.incoming not in ([], described(dataset)):
                self._incoming.drop()
                progress.incoming, progress.position = [], ""
            for index, (name, column) in enumerate(table.columns.items()):
                if column.is_shown and name not in kept:
                    table.withhold(name)
                    progress.columns[index] = dataclasses.replace(column, is_shown=False)
                    report(
                        f"{name} is no longer shown; emptying it", f"{name} không còn được cung cấp; đang xóa giá trị"
                    )
            progress.save(self._database)
        self._database.scrub()

    def revoke(self, deletes: bool) -> None:
        """Discards an unfinished copy, and with `deletes` the table's rows."""
        progress = self.progress
        # First by itself: a foreign key of the user's may refuse the deletion.
        self.mark("revoked")
        with self._database.transaction():
            self._incoming.drop()
            progress.incoming, progress.position = [], ""
            if deletes and progress.columns:
                self._table.empty()
                progress.records = 0
            progress.save(self._database)
        self._database.scrub()

    @property
    def _table(self) -> Table:
        return Table(self._database, self.progress.name, self.progress.columns)

    @property
    def _incoming(self) -> Table:
        return Table(self._database, self._incoming_name, self.progress.incoming)

    def _numbering(self, dataset: kho.Dataset) -> str:
        return f"{self.progress.clusters[-1]}/{dataset.number}"

    def _check_tables(self, dataset: str) -> None:
        """Refuses a table that is not this copy, and forgets a position that no longer describes the tables."""
        progress, table, name = self.progress, self._table, self.progress.name
        if not table.exists():
            if progress.columns:
                with self._database.transaction():
                    self._incoming.drop()
                    progress.delete(self._database)
                self._database.scrub()
            if progress.columns or progress.dataset != dataset:
                self.progress = Progress(name, dataset)
        elif not progress.columns or progress.dataset != dataset:
            raise Failure(
                Exit.CONFIGURATION,
                f"the table {name} exists and is no copy of {dataset}; choose another name with --table",
                f"bảng {name} đã có và không phải là bản sao của {dataset}; hãy chọn tên khác bằng --table",
            )
        elif missing := ", ".join(table.missing_columns()):
            self.mark_stale()
            raise Failure(
                Exit.CONFIGURATION,
                f"the table {name} lacks the columns {missing}; drop it, or choose another name with --table",
                f"bảng {name} thiếu các cột {missing}; hãy xóa bảng hoặc chọn tên khác bằng --table",
            )
        elif not progress.incoming and table.count() != progress.records:
            report(
                f"another program has added or deleted rows of {name}",
                f"một chương trình khác đã thêm hoặc xóa dòng của {name}",
            )
            progress.position = ""
        if progress.incoming and not self._incoming.exists():
            progress.position = ""

    def _publish(self, numbering: str) -> None:
        progress, same_numbers = self.progress, numbering == self.progress.numbering
        shown = {name: each for name, each in self._table.columns.items() if each.is_shown}
        known = list(successors(shown, progress.incoming, same_numbers).values()) if shown else []
        if progress.columns:
            table = self._table.altered(progress.incoming, same_numbers)
        else:
            table = Table(self._database, progress.name, progress.incoming)
            table.create()
        table.mirror(self._incoming)
        self._incoming.drop()
        progress.columns, progress.incoming = list(table.columns.values()), []
        progress.numbering, progress.records = numbering, table.count()
        for name, column in table.columns.items():
            if not column.is_shown:
                report(
                    f"{column.field} is no longer shown; the column {name} is in use, so it stays without values",
                    f"{column.field} không còn được cung cấp; cột {name} đang được dùng nên được giữ lại và để trống",
                )
            elif name != column.field:
                report(f"{column.field} is in the column {name}", f"{column.field} nằm trong cột {name}")
        self._report_readers([name for name, each in table.columns.items() if each.is_shown and each not in known])

    def _report_readers(self, columns: list[str]) -> None:
        """A grant of the table, also by default privileges, covers columns that the grantor has never seen."""
        name, names = self.progress.name, ", ".join(columns)
        if columns and (roles := ", ".join(self._database.readers(name))):
            report(
                f"{roles} can read the new columns of {name}: {names}; grant single columns if that is too much",
                f"{roles} đọc được các cột mới của {name}: {names}; nếu quá rộng, hãy cấp quyền theo từng cột",
            )

    def _report_unstored(self) -> None:
        if self._may_lack_values and (count := self._table.count_unstored()):
            report(
                f"rows with a value that the database cannot hold (U+0000): {count}; see the column {UNSTORED}",
                f"số dòng có giá trị mà cơ sở dữ liệu không lưu được (U+0000): {count}; xem cột {UNSTORED}",
            )
        self._may_lack_values = False
