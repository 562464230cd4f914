"""Gets, matches, scans, counts and changes."""

from __future__ import annotations

import contextlib
import functools
import importlib
import math
import struct
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Final

from ._answers import (
    Batch,
    Info,
    decode_changes,
    decode_counted,
    decode_description,
    decode_found,
    decode_lapse,
    decode_matched,
    decoded,
)
from ._asking import Asker
from ._attempt import Attempt, Route
from ._connection import Request
from ._errors import BAD_BODY, INVALID_TOKEN, Denied, Invalid, KhoError, utf8
from ._frames import (
    CHANGES,
    COUNT,
    COUNTED,
    DESCRIBE,
    DESCRIPTION,
    GET,
    MATCH,
    MATCHED,
    MULTIGET,
    RECORD,
    RECORDS,
    SCAN,
    SCAN_BATCH,
    WATCH,
)
from ._known import Answer, Known
from ._records import DTYPES, decode_record, pandas_series, question_text
from ._requests import (
    bytes16,
    checked_texts,
    encode_column,
    encode_key,
    encode_match,
    encode_preamble,
    encode_selection,
    encode_watch,
)
from ._values import WITHHELD, Change, Changes, Dataset, Hidden, MatchAnswer, Record, Value

#: The records of a count, and those of each group.
_Tally = tuple[int, dict[Any, int]]


class _Reading:
    """One call's reads of a dataset. An answer is never read by names that have moved, and a refusal is never reported
    by a description that is out of date."""

    def __init__(self, caller: Asker, code: str, max_age: float | None, attempt: Attempt) -> None:
        self._describe = functools.partial(caller._newest, code, max_age, attempt)
        self.known = caller._known(code, max_age, attempt)

    def ask(self, asking: Callable[[Known], tuple[Answer, Info]]) -> Answer:
        """Asks with the description that is at hand, and again if rights or fields have changed since."""
        while True:
            try:
                answer, info = asking(self.known)
            except (Denied, Invalid) as error:
                if not self.has_changed(error):
                    raise
            else:
                # A pause, a term or a lost history changes the fields without another policy index.
                begins = isinstance(answer, Changes) and answer.begins
                is_current = not self.has_changed() if begins else self.holds_for(info)
                if is_current:
                    return answer

    def holds_for(self, info: Info) -> bool:
        """Whether the description by which an answer was asked for is that of the answer."""
        # A pause begins and ends without another policy index.
        return (info.policy == self.known.policy and not self.known.dataset.has_pause) or not self.has_changed()

    def has_changed(self, refusal: KhoError | None = None) -> bool:
        """Describes the dataset again."""
        old, self.known = self.known, self._describe(refusal)
        return not self.known.is_like(old)


class _ScanStream:
    """The SCAN that a scan has in flight. Another is begun after a last batch, a failure or `close`."""

    def __init__(self, caller: Asker, attempt: Attempt, order: bytes) -> None:
        self._caller = caller
        self._attempt = attempt
        self._order = order
        self._open: tuple[Route, Request] | None = None

    def next(self, body: Callable[[], bytes]) -> Batch:
        """The next batch. `body` makes a SCAN that continues after the last one, without handle and order."""
        resume = self._open[0] if self._open else None
        return self._caller._retry(self._attempt, lambda route: self._receive(route, body), resume=resume)

    def _receive(self, route: Route, body: Callable[[], bytes]) -> Batch:
        connection, until = route.connection, self._attempt.until
        if self._open is None or self._open[0] is not route:
            self._open = route, connection.begin(SCAN, route.handle + body() + self._order, until)
        batch: Batch = connection.next(self._open[1], SCAN_BATCH, until)
        if batch.progress == 0:
            connection.grant(self._open[1], until)
        else:
            self._open = None
        return batch

    def close(self) -> None:
        """Cancels the request, if it is still in flight."""
        if self._open is not None:
            route, request = self._open
            self._open = None
            route.connection.abandon(request)


class Reader(Asker):
    """The calls of a `Caller` that read."""

    def describe(
        self, dataset: str | None = None, *, max_age: float | None = None, deadline: float | None = None
    ) -> list[Dataset]:
        """The datasets of which the caller sees something, or the one of this code: a list of it, or an empty one."""
        attempt = self._attempt(deadline)
        if dataset is not None:
            known = self._describe(dataset, max_age, attempt)
            return [known.dataset] if isinstance(known, Known) else []
        datasets: list[Dataset] = []
        while True:
            after = datasets[-1].number if datasets else 0
            body = encode_preamble(0, max_age, None, self._context) + b"\0\0" + after.to_bytes(4, "big")
            _, part, more = decoded(decode_description, self._ask(DESCRIBE, body, DESCRIPTION, attempt))
            datasets += part
            if not more or not part:
                return datasets

    def get(
        self,
        dataset: str,
        key: str,
        *,
        fields: Iterable[str] | None = None,
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> Record | None:
        """The record of this key; None if there is none, or the caller may not see it."""
        return self._records(dataset, [key], fields, max_age, deadline)[0]

    def get_many(
        self,
        dataset: str,
        keys: Iterable[str],
        *,
        fields: Iterable[str] | None = None,
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> list[Record | None]:
        """The records of any number of keys, in their order. Up to 1,024 that fit a frame are of one moment."""
        return self._records(dataset, checked_texts(keys, "keys"), fields, max_age, deadline)

    def _records(
        self, code: str, keys: list[str], fields: Iterable[str] | None, max_age: float | None, deadline: float | None
    ) -> list[Record | None]:
        attempt = self._attempt(deadline)
        encoded = [encode_key(key) for key in keys]
        wanted = None if fields is None else checked_texts(fields, "fields")
        records: list[Record | None] = []

        def ask(known: Known) -> tuple[list[Record | None], Info]:
            head = encode_preamble(known.dataset.number, max_age, known.numbers(wanted), self._context)
            part = encoded[len(records) : len(records) + 1024]
            if len(keys) == 1:
                data, place, count = self._ask(GET, head + part[0], RECORD, attempt), 32, 1
            else:
                data = self._ask(MULTIGET, head + len(part).to_bytes(2, "big") + b"".join(part), RECORDS, attempt)
                place, count = 34, int.from_bytes(data[32:34], "big")
                if not 0 < count <= len(part):
                    raise KhoError("a node answered with another number of records", BAD_BODY)
            info, read = decoded(Info.decoded, data), []
            nothing = known.blank(wanted)
            for key in part[:count]:
                found, place = decoded(decode_found, data, place)
                record = None if found is None else decoded(decode_record, key[2:], data, *found, known.names, nothing)
                if record is not None:
                    record.disclosure = info.disclosure
                read.append(record)
            return read, info

        reading = _Reading(self, code, max_age, attempt)
        while len(records) < len(encoded):
            records += reading.ask(ask)
        return records

    def match(self, dataset: str, key: str, values: Mapping[str, Value], *, deadline: float | None = None) -> bool:
        """Whether the record has these values. A hidden or absent record gives False too.

        The caller needs the action `match`, and gives exactly the fields of its agreement; the owner gives any. Texts
        are compared without regard to case, spacing and the place of a tone mark."""
        return self.match_answer(dataset, key, values, deadline=deadline).is_yes

    def match_answer(
        self, dataset: str, key: str, values: Mapping[str, Value], *, deadline: float | None = None
    ) -> MatchAnswer:
        """`match`, with the id under which the disclosure log has the question."""
        question = encode_match(key, [(name, question_text(value)) for name, value in values.items()])
        attempt = self._attempt(deadline)
        reading = _Reading(self, dataset, None, attempt)
        # An answered question is never repeated: the node resolves the names, and counts each no.
        while True:
            head = encode_preamble(reading.known.dataset.number, context=self._context)
            try:
                answer: MatchAnswer = decoded(decode_matched, self._ask(MATCH, head + question, MATCHED, attempt))
                return answer
            except Denied as error:
                if not reading.has_changed(error):
                    raise

    def count(
        self,
        dataset: str,
        *,
        prefix: str = "",
        start: str = "",
        stop: str | None = None,
        where: str = "",
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> int:
        """How many records there are for the caller: whose key begins with `prefix`, is at least `start` and below
        `stop`, and for which `where` is true, a condition as in SQL: `"district = '220' AND capital > 0"`.
        `quote` puts a value into a condition."""
        return self._count(dataset, encode_selection(prefix, start, stop, where), where, b"", max_age, deadline)[0]

    def lapse(self, dataset: str, *, deadline: float | None = None) -> str | None:
        """Why the caller no longer sees a dataset: its agreement is "suspended", "revoked", "expired" or "ended".
        None if it sees the dataset, if it has no such agreement, or if there is no such dataset."""
        body = (
            encode_preamble(0, None, None, self._context) + bytes16(utf8(dataset, 200, "a dataset's code")) + bytes(4)
        )
        answer = self._ask(DESCRIBE, body, DESCRIPTION, self._attempt(deadline))
        return None if decoded(decode_description, answer)[1] else decode_lapse(answer)

    def count_by(
        self,
        dataset: str,
        field: str,
        *,
        prefix: str = "",
        start: str = "",
        stop: str | None = None,
        where: str = "",
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> dict[Any, int]:
        """`count` for each value of a field: a bool, or one with a code list that the caller sees. The values ascend,
        None first. Records that withhold the field come last, under the key `WITHHELD`. With the right
        to scan, any string, int64 or date that is not personal will do too, up to 1,000 values."""
        group = encode_column(field)
        if not group:
            raise Invalid("name the field to count by")
        total, sums = self._count(
            dataset, encode_selection(prefix, start, stop, where), where, group, max_age, deadline
        )
        groups = dict(sorted(sums.items(), key=lambda each: (each[0] is not None, each[0])))
        # A node puts those records in no group.
        if (rest := total - sum(sums.values())) > 0:
            groups[WITHHELD] = rest
        return groups

    def _count(
        self, code: str, selection: bytes, where: str, group: bytes, max_age: float | None, deadline: float | None
    ) -> _Tally:
        """Adds up the steps of a count."""
        attempt = self._attempt(deadline)

        def ask(known: Known) -> tuple[_Tally, Info]:
            head = encode_preamble(known.dataset.number, max_age, None, self._context) + selection
            sums: dict[Any, int] = {}
            token, total = b"", 0
            while True:
                try:
                    answer = self._ask(COUNT, head + bytes16(token) + group, COUNTED, attempt)
                except Invalid as error:
                    if error.number != INVALID_TOKEN or not token:
                        error._cite(where)
                        raise
                    # What the caller may see has changed.
                    token, total, sums = b"", 0, {}
                    continue
                info, records, token, groups = decode_counted(answer, bool(group))
                total += records
                for value, count in groups:
                    sums[value] = sums.get(value, 0) + count
                if not token:
                    return (total, sums), info
                attempt.succeeded(self._seconds(deadline))

        tally: _Tally = decoded(_Reading(self, code, max_age, attempt).ask, ask)
        return tally

    def scan(
        self,
        dataset: str,
        *,
        prefix: str = "",
        start: str = "",
        stop: str | None = None,
        where: str = "",
        order: str = "",
        limit: int | None = None,
        fields: Iterable[str] | None = None,
        max_age: float | None = None,
        deadline: float | None = None,
    ) -> Iterator[Record]:
        """The records that `count` counts, in the order of their keys, as they are asked for. Goes on at another node
        when its own fails, and by the new names and rights when the catalogue changes.

        `order` is one column in place of the key, as `"licence_date DESC"` or `"vi(owner)"` for the Vietnamese
        alphabet. Over 100,000 records need an index: see `Dataset.orders`. None is lowest, and records that withhold
        the field come last. Such a scan fails with the number 3004 if the dataset's fields or the caller's rights
        change after its first record."""
        if limit is not None and not 0 <= limit < 1 << 32:
            raise Invalid("a limit is a number from 0 to 4294967295")
        whole = encode_selection(prefix, start, stop, where)

        def selection(at: bytes | None) -> bytes:
            return whole if at is None else encode_selection(prefix, start, stop, where, at)

        wanted = None if fields is None else checked_texts(fields, "fields")
        return self._scan(dataset, selection, where, encode_column(order), limit, wanted, max_age, deadline)

    def dataframe(self, dataset: str, *, fields: Iterable[str] | None = None, **options: Any) -> Any:
        """A `scan` with these options as a `pandas.DataFrame`, whose index has the keys.

        The columns' types come from the fields, so codes stay texts and integers stay exact beside a gap. A column with
        a withheld value holds objects, among them `WITHHELD`: as a gap it would erase the value when written back."""
        try:
            pandas = importlib.import_module("pandas")
        except ImportError as error:
            error.add_note("dataframe() needs pandas 2 or later: pip install pandas")
            raise
        wanted = None if fields is None else checked_texts(fields, "fields")

        def describe() -> Known:
            return self._newest(dataset, options.get("max_age"), self._attempt(options.get("deadline")))

        known, keys = describe(), []
        columns: dict[str, list[Value]] = {name: [] for name in (known.fields if wanted is None else wanted)}
        changed = Invalid("the dataset's fields changed during the scan: begin it again", INVALID_TOKEN)
        for record in self.scan(dataset, fields=wanted, **options):
            if record.keys() != columns.keys():
                raise changed
            keys.append(record.key)
            for name, value in record.items():
                columns[name].append(value)
        if not describe().is_like(known):
            raise changed
        index, series = pandas.Index(keys, dtype="string", name=known.dataset.key_name), {}
        for name, values in columns.items():
            dtype = object if Hidden in map(type, values) else DTYPES.get(known.named(name).kind, object)
            series[name] = pandas_series(pandas, values, dtype).set_axis(index)
        return pandas.DataFrame(series, index=index)

    def _scan(
        self,
        code: str,
        selection: Callable[[bytes | None], bytes],
        where: str,
        order: bytes,
        limit: int | None,
        wanted: list[str] | None,
        max_age: float | None,
        deadline: float | None,
    ) -> Iterator[Record]:
        attempt = self._attempt(deadline)
        left = limit
        # Where to go on: by the token of the last batch, which belongs to a selection that begins at `at`. When names
        # or rights have changed, a new selection begins at the last key that was returned.
        token, at, last = b"", None, None
        reading = _Reading(self, code, max_age, attempt)
        stream = _ScanStream(self, attempt, order)

        def body() -> bytes:
            head = encode_preamble(reading.known.dataset.number, max_age, reading.known.numbers(wanted), self._context)
            return head + selection(at) + struct.pack(">IHH", left or 0, 0, _SCAN_CREDIT_FIRST) + bytes16(token)

        with contextlib.closing(stream):
            while left != 0:
                try:
                    batch = stream.next(body)
                    nothing = reading.known.blank(wanted)
                except (Denied, Invalid) as error:
                    if not (reading.has_changed(error) or error.number == INVALID_TOKEN and token):
                        error._cite(where)
                        raise
                    batch = None
                if batch is None or not reading.holds_for(batch.info):
                    if order and last is not None:
                        # Under an order no key says where the scan is.
                        changed = "the dataset's fields or the caller's rights changed"
                        raise Invalid(f"{changed} during an ordered scan: begin it again", INVALID_TOKEN)
                    stream.close()
                    token, at = b"", last
                    continue
                for key, start, end in batch.rows if left is None else batch.rows[:left]:
                    if key == at:
                        continue
                    record = decoded(decode_record, key, batch.data, start, end, reading.known.names, nothing)
                    record.disclosure = batch.info.disclosure
                    if left is not None:
                        left -= 1
                    last = key
                    yield record
                if batch.progress == 1:
                    return
                token = batch.token
                attempt.succeeded(self._seconds(deadline))

    def changes(
        self,
        dataset: str,
        position: bytes | None,
        wait: float = 0,
        *,
        prefix: str = "",
        fields: Iterable[str] | None = None,
        from_now: bool = False,
        rows: int | None = None,
        deadline: float | None = None,
    ) -> Changes:
        """What has changed for the caller since `position`, which is that of the last answer. With None, or one that
        is no longer good, a new copy begins: with every record, or with `from_now` with later changes only.

        While there is nothing to tell, the call waits up to `wait` seconds, at most 25; `deadline` begins after that.
        An answer has at most `rows` rows, up to 4,096. A position holds for the same `prefix` and `fields` only.
        """
        if not 0 <= wait <= 25:
            raise Invalid("wait is 0 to 25 seconds: call again to wait longer")
        if rows is not None and not (isinstance(rows, int) and 0 < rows <= 4096):
            raise Invalid("rows is a number from 1 to 4096")
        if not isinstance(position, bytes | bytearray | memoryview | None):
            raise Invalid(f"a position is the bytes of an answer's position, or None, not {type(position).__name__}")
        since = bytes(position or b"")
        if len(since) > 1024:
            raise Invalid("this is not the position of an answer: pass None to begin a new copy", INVALID_TOKEN)
        wanted = None if fields is None else checked_texts(fields, "fields")
        wait_end = time.monotonic() + wait
        attempt = Attempt(wait + self._seconds(deadline))

        def ask(known: Known) -> tuple[Changes, Info]:
            head = encode_preamble(known.dataset.number, None, known.numbers(wanted), self._context)

            def body() -> bytes:
                left = math.ceil(1000 * min(wait, max(0, wait_end - time.monotonic())))
                return head + encode_watch(prefix, from_now, left, rows or 0, since)

            data = self._ask(WATCH, body, CHANGES, attempt)
            info, begins, found, whole, after = decode_changes(data)
            nothing = known.blank(wanted)
            told = []
            for key, place in found:
                record = None if place is None else decode_record(key.encode(), data, *place, known.names, nothing)
                if record is not None:
                    record.disclosure = info.disclosure
                told.append(Change(key, record))
            skipped = bool(begins and from_now and since)
            return Changes(begins, told, whole, after, info[0], skipped, known.dataset), info

        answer: Changes = decoded(_Reading(self, dataset, None, attempt).ask, ask)
        return answer


_SCAN_CREDIT_FIRST: Final = 2
