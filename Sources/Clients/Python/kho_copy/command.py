"""The command line, and the retries of `--follow`."""

import argparse
import contextlib
import re
import sys
import time
from typing import NoReturn

import kho

from .columns import NAME_BYTES_MAX, is_name
from .copier import Copier, Options
from .credentials import Credentials
from .database import Database
from .messages import Exit, Failure, Transient, localized, report
from .postgresql import PostgreSQL
from .sqlite import SQLite
from .target import Target

#: The wait after a transient failure doubles from the first of these to the second.
RETRY_SECONDS_MIN, RETRY_SECONDS_MAX = 0.25, 30.0


def main() -> int:
    """Runs kho-copy, and returns its exit status."""
    try:
        _run(_options())
    except Failure as failure:
        report(str(failure))
        return failure.status
    except KeyboardInterrupt:
        return Exit.INTERRUPTED
    return 0


def _run(options: Options) -> None:
    credentials = Credentials(options.context, options.token_file)
    has_started, seconds, reported = False, RETRY_SECONDS_MIN, ""
    while True:
        copier = None
        try:
            # Each attempt reads its progress again: a commit whose answer was lost may have taken effect.
            with contextlib.closing(_open(options.url)) as database:
                target = Target(database, options.table, options.dataset)
                copier, has_started = Copier(credentials, target, options), True
                return copier.run()
        except Transient as failure:
            # At the start, a wrong password or a second kho-copy is likelier than an outage. Read-only is neither.
            if not options.follow or not (has_started or failure.status == Exit.DATABASE):
                raise
            if copier is not None and copier.has_advanced:
                seconds, reported = RETRY_SECONDS_MIN, ""
            if str(failure) != reported:
                report(f"{failure}; trying again", f"{failure}; đang thử lại")
            time.sleep(seconds)
            seconds, reported = min(2 * seconds, RETRY_SECONDS_MAX), str(failure)


def _open(url: str) -> Database:
    if match := re.fullmatch(r"sqlite:///(?!:memory:)([^?]+)", url):
        return SQLite(match[1])
    if url.startswith(("postgresql://", "postgres://")):
        return PostgreSQL(url)
    forms = "sqlite:///copy.db, sqlite:////srv/copy.db, postgresql://USER@HOST/DATABASE"
    raise Failure(
        Exit.USAGE, f"the URL must have one of these forms: {forms}", f"URL phải có một trong các dạng: {forms}"
    )


class _Parser(argparse.ArgumentParser):
    def add(self, name: str, english: str, vietnamese: str, value: str = "") -> None:
        """Adds an argument; an option if it begins with dashes, and a flag if that has no `value`."""
        if value:
            self.add_argument(name, metavar=value, help=localized(english, vietnamese))
        else:
            self.add_argument(name, action="store_true", help=localized(english, vietnamese))

    def error(self, message: str) -> NoReturn:
        self.print_usage(sys.stderr)
        raise Failure(Exit.USAGE, message, message)


def _parser() -> _Parser:
    parser = _Parser(
        prog="kho-copy",
        allow_abbrev=False,
        description=localized(
            "Copy a dataset of Kho to a table of SQLite or PostgreSQL, or bring that table up to date.",
            "Sao chép một tập dữ liệu của Kho vào một bảng SQLite hoặc PostgreSQL, hoặc cập nhật bảng đó.",
        ),
        epilog=localized(
            "Exit status: 0 the copy is whole, 1 failure, 3 the right is gone, 64 wrong usage, 69 no answer, "
            "74 database error, 75 try again, 77 permission denied, 78 wrong configuration.",
            "Mã thoát: 0 bản sao đầy đủ, 1 thất bại, 3 không còn quyền, 64 dùng sai, 69 không có trả lời, "
            "74 lỗi cơ sở dữ liệu, 75 hãy thử lại, 77 không có quyền, 78 cấu hình sai.",
        ),
    )
    add, urls = parser.add, "sqlite:///FILE, postgresql://USER@HOST/DATABASE"
    add("dataset", "dataset code", "mã tập dữ liệu", "DATASET")
    add("url", urls, urls, "URL")
    add("--context", "context of kho (default: the current one)", "ngữ cảnh của kho (mặc định: hiện tại)", "NAME")
    add(
        "--token-file",
        "with a gateway's certificate, the token of the system that copies",
        "với chứng thư của cổng kết nối, token của hệ thống cần sao chép",
        "FILE",
    )
    add("--table", "table (default: the code, with _ for - and .)", "bảng (mặc định: mã, thay - và . bằng _)", "NAME")
    add("--follow", "keep going, also through outages and pauses", "chạy tiếp, kể cả khi có sự cố hay tạm ngừng")
    add(
        "--interval",
        "with --follow, the time between scans if changes cannot be followed (default: a day)",
        "với --follow, thời gian giữa hai lần quét nếu không theo dõi được thay đổi (mặc định: một ngày)",
        "SECONDS",
    )
    add("--keep-when-revoked", "keep the rows when the right is gone", "giữ các dòng khi không còn quyền")
    add("--delete-when-revoked", "empty the table during a suspension too", "xóa mọi dòng cả khi bị đình chỉ")
    add("--anew", "copy again, also for another caller or cluster", "sao chép lại, kể cả với bên gọi hay cụm khác")
    add("--purpose", "purpose, for the disclosure log", "mục đích, để ghi vào nhật ký khai thác", "TEXT")
    add("--case", "case number, for the disclosure log", "số hồ sơ, để ghi vào nhật ký khai thác", "NUMBER")
    parser.add_argument("--version", action="version", version=kho.__version__)
    parser.set_defaults(interval="86400", purpose="", case="")
    return parser


def _options() -> Options:
    given = _parser().parse_args()
    if not re.fullmatch(r"[a-z0-9._-]{1,200}", given.dataset):
        raise Failure(
            Exit.USAGE,
            "the first argument must be a dataset's code, of a-z, digits, '-', '_' and '.'",
            "đối số đầu tiên phải là mã tập dữ liệu, gồm a-z, chữ số, '-', '_' và '.'",
        )
    if not re.fullmatch(r"[1-9][0-9]{0,7}", given.interval):
        raise Failure(Exit.USAGE, "--interval is 1 to 99999999 seconds", "--interval là từ 1 đến 99999999 giây")
    if given.keep_when_revoked and given.delete_when_revoked:
        options = "--keep-when-revoked, --delete-when-revoked"
        raise Failure(Exit.USAGE, f"give only one of {options}", f"chỉ nêu một trong hai: {options}")
    given.interval = int(given.interval)
    if given.table is None:
        given.table = re.sub("[-.]", "_", given.dataset)
    if not is_name(given.table) or given.table.lower().startswith(("kho_copies", "kho_incoming_", "sqlite_")):
        raise Failure(
            Exit.USAGE,
            f'a table cannot be named "{given.table}"; give --table another name of 1 to {NAME_BYTES_MAX} bytes',
            f'không thể đặt tên bảng là "{given.table}"; hãy nêu tên khác từ 1 đến {NAME_BYTES_MAX} byte bằng --table',
        )
    return Options(**vars(given))
