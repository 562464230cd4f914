"""Reads a dataset into a target, by its changes or by scans, and decides what an error of the cluster means."""

import itertools
import time
from collections.abc import Iterator
from dataclasses import dataclass

import kho

from .columns import described
from .credentials import Credentials
from .messages import Exit, Failure, Transient, Violation, report, wordings
from .target import Target

DENIED, PAUSED, INVALID_TOKEN, NO_CHANGES, LIMIT_REACHED = 2003, 2005, 3004, 3008, 4002
#: The longest wait that a node allows.
WAIT_SECONDS = 25
#: The most rows of an answer. A node also bounds its bytes.
CHANGES_ROWS = 4096
#: The records of a scan in one transaction. Each may have 1 MiB.
SCAN_ROWS = 256
#: Between two scans, the description is read this often, to notice other fields or a lost right.
POLL_SECONDS = 10


@dataclass
class Options:
    """The command line; `kho-copy --help` explains the members."""

    dataset: str
    url: str
    table: str
    context: str | None
    token_file: str | None
    follow: bool
    interval: int
    keep_when_revoked: bool
    delete_when_revoked: bool
    anew: bool
    purpose: str
    case: str


class Copier:
    """Works until the copy is whole, or with `--follow` until something fails."""

    def __init__(self, credentials: Credentials, target: Target, options: Options) -> None:
        self._credentials = credentials
        #: Of the current connection.
        self._client: kho.Client
        self._target = target
        self._progress = target.progress
        self._options = options
        #: The scans in a row that have begun without becoming whole.
        self._open_scans = 0
        #: Whether an answer has been stored.
        self.has_advanced = False

    def run(self) -> None:
        """Raises `Failure` for every error of the cluster or the database."""
        try:
            # An answer that cannot be stored would count against a daily limit at each try.
            self._target.check_writable()
            self._run()
        except Failure:
            self._target.mark_stale()
            raise

    @property
    def _caller(self) -> kho.Caller:
        token = self._credentials.token
        return (self._client.as_(token) if token else self._client).stating(self._options.purpose, self._options.case)

    def _run(self) -> None:
        try:
            try:
                self._copy()
            except _NoRight:
                # A refusal may delete rows, so a new connection must confirm it: the right may be back already.
                self._copy()
        except _NoRight as refusal:
            raise self._refused(*refusal.args) from None
        except kho.KhoError as error:
            self._target.mark("stale")
            if isinstance(error, kho.Unavailable):
                raise Transient(Exit.UNAVAILABLE, *wordings(error)) from None
            is_unknown = isinstance(error, kho.Unauthenticated)
            raise Failure(Exit.DENIED if is_unknown else Exit.FAILURE, *wordings(error)) from None

    def _copy(self) -> None:
        """Goes on with the next token when one expires. A scan cannot be resumed, so it is repeated, but only once."""
        self._credentials.renew()
        while True:
            try:
                return self._copy_on_one_client()
            except Violation:
                # A value that moves during a scan may be in two of its records.
                if self._open_scans != 1:
                    raise
            except kho.Unauthenticated:
                if not self._credentials.renew():
                    raise
                if self._open_scans > 1:
                    raise Failure(
                        Exit.DENIED,
                        "a scan takes longer than a token lasts; ask for longer tokens or the right to watch",
                        "một lần quét lâu hơn thời hạn của token; hãy đề nghị token dài hạn hơn hoặc quyền watch",
                    ) from None

    def _copy_on_one_client(self) -> None:
        with self._credentials.client() as self._client:
            self._origin()
            try:
                for answer in self._answers():
                    self._store(answer)
                    if answer.whole and not self._options.follow:
                        return
            except kho.KhoError as error:
                if error.number in (PAUSED, LIMIT_REACHED):
                    raise Transient(Exit.LATER, *self._stall(error)) from None
                if error.number != DENIED:
                    raise
                raise _NoRight(*self._origin(), self._caller.lapse(self._options.dataset) == "suspended") from None

    def _stall(self, error: kho.KhoError) -> tuple[str, str]:
        """A pause or a limit may last for days. Removes what is known to be withdrawn; the texts warn of the rest."""
        self._target.mark("paused" if error.number == PAUSED else "stale")
        datasets = self._caller.describe(self._options.dataset)
        if datasets and self._gave_copy(*self._origin()):
            self._target.narrow(datasets[0])
        (english, vietnamese), name = wordings(error), self._progress.name
        if self._progress.records:
            english += f"; until it is whole, {name} may keep rows and values that were erased or withdrawn"
            vietnamese += f"; cho đến khi đầy đủ, {name} có thể còn các dòng và giá trị đã bị xóa hoặc thu hồi"
        return english, vietnamese

    def _answers(self) -> Iterator[kho.Changes]:
        """Never ends. KHO-2003 comes out of it only if the caller may not even scan."""
        while True:
            if _can_follow(self._describe()):
                yield from self._changes()
            dataset = self._describe()
            yield from self._scan(dataset)
            self._await_next_scan(dataset)

    def _await_next_scan(self, dataset: kho.Dataset) -> None:
        """Waits through outages too: a new attempt would scan at once, and that counts against a daily limit."""
        due, is_down = time.monotonic() + self._options.interval, False
        scanned = described(dataset), dataset.actions, dataset.number, self._progress.clusters[-1]
        while (left := due - time.monotonic()) > 0:
            time.sleep(min(left, POLL_SECONDS))
            try:
                if self._credentials.renew():
                    self._origin()
                now, cluster = self._describe(), self._caller.cluster()[1]
            except kho.Unavailable as error:
                if not is_down:
                    report(f"{error}; trying again", f"{wordings(error)[1]}; đang thử lại")
                is_down = True
                continue
            if is_down:
                report("the cluster answers again", "cụm đã trả lời trở lại")
            is_down = False
            if _can_follow(now) or (described(now), now.actions, now.number, cluster) != scanned:
                return

    def _changes(self) -> Iterator[kho.Changes]:
        """Ends when the dataset can no longer be followed."""
        position = b"" if self._options.anew else bytes.fromhex(self._progress.position)
        wait = 0
        self._open_scans = 0
        while True:
            try:
                answer = self._caller.changes(self._options.dataset, position, wait, rows=CHANGES_ROWS)
            except kho.KhoError as error:
                if error.number in (DENIED, NO_CHANGES):
                    return
                if error.number == INVALID_TOKEN:
                    raise self._other_cluster() from None
                raise
            assert answer.dataset is not None
            self._check_pause(answer.dataset)
            if answer.begins or described(answer.dataset) == self._target.expected:
                yield answer
                position, wait = bytes.fromhex(self._progress.position), WAIT_SECONDS if answer.whole else 0
            else:
                # A node begins no new copy for some changes of the columns, such as another name of the key.
                position = b""

    def _scan(self, dataset: kho.Dataset) -> Iterator[kho.Changes]:
        """One scan, as the answers of a new copy without positions."""
        code, names = dataset.code, [each.name for each in dataset.fields]
        records, cluster = self._caller.scan(code), self._caller.cluster()
        begins, whole = True, False
        self._open_scans += 1
        while not whole:
            try:
                part = list(itertools.islice(records, SCAN_ROWS))
            except kho.Unavailable as error:
                if error.number != LIMIT_REACHED:
                    raise
                # Trying again would use up each day's limit on the same records.
                english, vietnamese = self._stall(error)
                raise Failure(
                    Exit.LATER,
                    f"{english}; a scan cannot be resumed, so ask the owner for a higher limit or the right to watch",
                    f"{vietnamese}; không thể quét tiếp, hãy đề nghị nâng giới hạn hoặc cấp quyền watch",
                ) from None
            whole = len(part) < SCAN_ROWS
            now, answering = self._describe(), self._caller.cluster()
            is_same = (now.number, described(now), answering) == (dataset.number, described(dataset), cluster)
            if not is_same or any(list(each) != names for each in part):
                raise Transient(
                    Exit.LATER, f"{code} was redefined during the scan", f"{code} đã được định nghĩa lại trong khi quét"
                )
            if begins:
                lack = "watch" if dataset.keeps_changes else "changes: true"
                report(
                    f'without "{lack}", each update reads all of {code}',
                    f'vì không có "{lack}", mỗi lần cập nhật phải đọc toàn bộ {code}',
                )
            yield kho.Changes(begins, [kho.Change(each.key, each) for each in part], whole, b"", 0, dataset=dataset)
            begins = False
        self._open_scans = 0

    def _describe(self) -> kho.Dataset:
        datasets = self._caller.describe(self._options.dataset)
        if not datasets:
            raise kho.Denied("the caller sees no such dataset")
        self._check_pause(datasets[0])
        return datasets[0]

    def _check_pause(self, dataset: kho.Dataset) -> None:
        """A node would go on by the caller's other rights, and the table would lose columns for the pause's days."""
        if self._options.anew or self._progress.incoming == described(dataset):
            return
        held = {each.number for each in self._progress.columns if each.is_shown}
        lost = held - {each.number for each in described(dataset)}
        ends = {field.number: until for field, until in dataset.paused_fields}
        # A field that is lost for another reason must leave the table now.
        if lost and lost <= ends.keys() and self._target.shows(lost):
            error = kho.Denied(f"sharing is paused: until {max(ends[each] for each in lost)}", PAUSED)
            error.vietnamese = "việc chia sẻ đang tạm ngừng"
            raise error

    def _store(self, answer: kho.Changes) -> None:
        assert answer.dataset is not None
        progress, name = self._progress, self._progress.name
        progress.principal, cluster = self._origin()
        # After a failover between the answer and this call, only the next answer is of the new cluster.
        if answer.begins:
            if progress.clusters and progress.clusters[-1] != cluster:
                report(f"the cluster has a new id, {cluster}", f"cụm có mã định danh mới: {cluster}")
            progress.clusters = [each for each in progress.clusters if each != cluster] + [cluster]
            report(f"a new copy of {progress.dataset} begins", f"bắt đầu bản sao mới của {progress.dataset}")
        is_news = answer.begins or progress.state != "whole" or not self.has_advanced
        self._target.apply(answer, answer.dataset)
        self.has_advanced, self._options.anew = True, False
        if answer.whole and is_news:
            report(f"{name} is whole; records: {progress.records}", f"{name} đã đầy đủ; số bản ghi: {progress.records}")

    def _origin(self) -> tuple[str, str]:
        """The principal and the cluster's id. Refuses a wrong context, which would replace or empty the table."""
        progress = self._progress
        name, cluster = self._caller.cluster()
        principal = f"{name}/{self._caller.principal()}"
        if not self._options.anew:
            if progress.principal not in ("", principal):
                raise Failure(
                    Exit.CONFIGURATION,
                    f"{progress.name} is the copy of {progress.principal}, not of {principal}; "
                    "check --context, or replace its rows with --anew",
                    f"{progress.name} là bản sao của {progress.principal}, không phải của {principal}; "
                    "hãy kiểm tra --context hoặc thay các dòng bằng --anew",
                )
            if cluster in progress.clusters[:-1]:
                raise self._other_cluster()
        return principal, cluster

    def _gave_copy(self, principal: str, cluster: str) -> bool:
        return self._progress.principal == principal and self._progress.clusters[-1:] == [cluster]

    def _other_cluster(self) -> Failure:
        name = self._progress.name
        return Failure(
            Exit.CONFIGURATION,
            f"{name} is a copy from another cluster; check --context, or replace its rows with --anew",
            f"{name} là bản sao từ một cụm khác; hãy kiểm tra --context hoặc thay các dòng bằng --anew",
        )

    def _refused(self, principal: str, cluster: str, is_suspended: bool) -> Failure:
        """The right is gone only if the cluster that gave the copy refuses the principal that got it."""
        code, name = self._options.dataset, self._progress.name
        if not self._gave_copy(principal, cluster):
            self._target.mark("stale")
            if principal.split("/")[1] == "gateway":
                return Failure(
                    Exit.DENIED,
                    "KHO-2003 a gateway has no right to records; give a system's token with --token-file",
                    "KHO-2003 cổng kết nối không có quyền đọc bản ghi; hãy nêu token của hệ thống bằng --token-file",
                )
            context = self._credentials.context
            english, vietnamese = (f" (context {context})", f" (ngữ cảnh {context})") if context else ("", "")
            return Failure(
                Exit.DENIED,
                f"KHO-2003 the cluster {cluster} has no dataset {code} that {principal}{english} may scan; "
                "check the code and --context",
                f"KHO-2003 cụm {cluster} không có tập dữ liệu {code} mà {principal}{vietnamese} được quét; "
                "hãy kiểm tra mã và --context",
            )
        options = self._options
        self._target.revoke(options.delete_when_revoked or not (is_suspended or options.keep_when_revoked))
        english, vietnamese = f"KHO-2003 the right to copy {code} is gone", f"KHO-2003 không còn quyền sao chép {code}"
        if not self._progress.records:
            return Failure(Exit.REVOKED, f"{english}; {name} is empty now", f"{vietnamese}; {name} hiện đã trống")
        return Failure(Exit.REVOKED, f"{english}; stop using {name}", f"{vietnamese}; hãy ngừng dùng {name}")


class _NoRight(Exception):
    """A scan is refused, and no pause is the reason. The arguments are those of `Copier._refused`."""


def _can_follow(dataset: kho.Dataset) -> bool:
    return dataset.keeps_changes and (kho.Action.WATCH | kho.Action.SCAN) in dataset.actions
