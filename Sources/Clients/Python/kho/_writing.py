"""Puts, updates, deletions and batches."""

from __future__ import annotations

import struct
import time
from collections.abc import Iterable, Mapping, Sequence

from ._answers import is_archived
from ._asking import Asker
from ._attempt import Attempt
from ._errors import CATALOGUE_CHANGED, SEQUENCE_TOO_OLD, SESSION_ENDED, Denied, Invalid, KhoError, Unavailable
from ._frames import BATCH, DELETE, PUT, STEWARD, STEWARD_REPLY, UPDATE, WRITTEN
from ._known import Known
from ._requests import bytes16, encode_preamble
from ._values import Condition, Delete, Erase, Put, Update, Value


class Writer(Asker):
    """The calls of a `Caller` that write."""

    def put(
        self,
        dataset: str,
        key: str,
        fields: Mapping[str, Value],
        *,
        condition: Condition = None,
        deadline: float | None = None,
    ) -> int:
        """Writes the whole record; a field that is not given has no value then. Returns the index of the change, the
        record's `index` from now on. `condition`: "absent", "present", or the `version` that the record must have."""
        return self._write(PUT, [Put(dataset, key, fields, condition)], deadline)

    def update(
        self,
        dataset: str,
        key: str,
        fields: Mapping[str, Value],
        *,
        condition: Condition = None,
        deadline: float | None = None,
    ) -> int:
        """Sets the given fields of a record that is there."""
        return self._write(UPDATE, [Update(dataset, key, fields, condition)], deadline)

    def delete(self, dataset: str, key: str, *, condition: Condition = None, deadline: float | None = None) -> int:
        """Removes the record; none there is no error."""
        return self._write(DELETE, [Delete(dataset, key, condition)], deadline)

    def erase(self, dataset: str, key: str, *, condition: Condition = None, deadline: float | None = None) -> int:
        """Removes the record so that no restoration from the archive and no undo brings it back.

        It needs the dataset's owner; otherwise nothing is deleted. None there is no error:
        `condition="present"` notices a wrong key. The archive has the erasure once `await_archive` returns true."""
        return self._write(DELETE, [Erase(dataset, key, condition)], deadline)

    def await_archive(self, dataset: str, index: int, *, timeout: float = 30) -> bool:
        """Waits until every node that archives has stored the erasure of this log index, and all earlier ones.

        False if no node archives, or if `timeout` seconds pass first, as while a member is silent or has the alarm
        ARCHIVE. A restoration may then bring the record back. It is refused where an erasure would be."""
        code = dataset.encode()
        named = bytes16(b"dataset") + struct.pack(">BI", 5, len(code)) + code
        body = bytes16(b"") + bytes16(b"erasure") + struct.pack(">BI", 7, 2) + named + bytes16(b"members") + b"\2"
        until = time.monotonic() + timeout
        while True:
            is_stored = is_archived(index, self._ask(STEWARD, body, STEWARD_REPLY, self._attempt(None)))
            if is_stored is not None or time.monotonic() >= until:
                return bool(is_stored)
            time.sleep(0.2)

    def batch(self, operations: Iterable[Put | Update | Delete], *, deadline: float | None = None) -> int:
        """Carries out up to 4,096 operations, all or none of them; no record twice."""
        return self._write(BATCH, list(operations), deadline)

    def _write(self, opcode: int, operations: Sequence[Put | Update | Delete], deadline: float | None) -> int:
        attempt = self._attempt(deadline)
        if not 0 < len(operations) <= 4096:
            raise Invalid("a batch has 1 to 4096 operations")
        codes = dict.fromkeys(each.dataset for each in operations)
        seen = {code: self._known(code, None, attempt) for code in codes}
        while True:
            try:
                return self._send(opcode, operations, seen, attempt)
            except KhoError as error:
                is_outdated = error.number in (CATALOGUE_CHANGED, SESSION_ENDED, SEQUENCE_TOO_OLD)
                if is_outdated:
                    again = Unavailable(error.args[0], error.number)
                    again.vietnamese = error.vietnamese
                    attempt.wait(again)
                elif not isinstance(error, (Denied, Invalid)):
                    raise
                # Nothing was written: after a lost attempt only a final refusal is not `OutcomeUnknown`.
                old, seen = seen, {code: self._newest(code, None, attempt, error) for code in codes}
                if not is_outdated and all(seen[code].is_like(old[code]) for code in codes):
                    raise

    def _send(
        self, opcode: int, operations: Sequence[Put | Update | Delete], seen: dict[str, Known], attempt: Attempt
    ) -> int:
        """Writes by these descriptions under a new number. The node refuses it if the catalogue has changed since."""
        body = b"".join([seen[each.dataset].encoded(each) for each in operations])
        described_at = min(known.policy for known in seen.values())
        session = self._cluster.session(self._bound(attempt).principal)
        number, sequence = session.begin(self, attempt)
        try:
            head = encode_preamble(context=self._context) + struct.pack(">QQH", number, sequence, len(operations))
            whole = head + body + described_at.to_bytes(8, "big")
            answer = self._ask(opcode, whole, WRITTEN, attempt, writes=True)
        except KhoError as error:
            if error.number in (SESSION_ENDED, SEQUENCE_TOO_OLD):
                session.over(number)
            if isinstance(error.field, int):
                error.field = seen[operations[error.operation or 0].dataset].names.get(error.field, error.field)
            if len(operations) == 1:
                error.operation = None
            raise
        finally:
            session.end(number, sequence)
        return int.from_bytes(answer[32:40], "big")
