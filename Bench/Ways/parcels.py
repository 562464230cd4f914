"""A register of land parcels, and the features that are timed on it."""

import csv
import dataclasses
import datetime
import random
from collections import Counter
from collections.abc import Callable
from pathlib import Path

#: Each field's kind in Kho, its type in PostgreSQL, and its sensitivity.
FIELDS = {
    "commune": ("string", "text", "public"),
    "holder_id": ("string", "text", "personal"),
    "holder": ("string", "text", "personal"),
    "address": ("string", "text", "personal"),
    "area": ("decimal", "numeric(18, 1)", "internal"),
    "land_use": ("string", "text", "internal"),
    "registered": ("date", "date", "internal"),
    "mortgaged": ("bool", "boolean", "internal"),
    "sheet": ("int64", "bigint", "internal"),
}
INDEXES = [["holder_id"], ["commune", "registered"]]
_FAMILY = "Nguyễn Trần Lê Phạm Hoàng Huỳnh Phan Vũ Đặng Bùi".split()
_MIDDLE = "Văn Thị Hữu Đức Minh Ngọc Thanh Xuân".split()
_GIVEN = "An Bình Cường Dũng Giang Hạnh Hùng Lan Mai Oanh Quỳnh Sơn Thảo Tuấn Yến".split()
_USES = ["Đất ở tại nông thôn", "Đất ở tại đô thị", "Đất trồng lúa", "Đất trồng cây lâu năm", "Đất rừng sản xuất"]


class Register:
    """Writes the parcels to a file, and keeps what the right answers follow from."""

    def __init__(self, code: str, rows: int, file: Path) -> None:
        self.code, self.rows, self.file = code, rows, file
        self.communes: Counter[str] = Counter()
        self.holders: Counter[str] = Counter()
        self.names: Counter[str] = Counter()
        self.large = 0
        draws = random.Random(rows)
        with open(file, "w", newline="", encoding="utf-8") as out:
            writer = csv.writer(out, lineterminator="\n")
            writer.writerow(["key", *FIELDS])
            for number in range(rows):
                commune, holder = f"x{draws.randrange(40):02}", f"024{draws.randrange(rows * 2 // 3):09}"
                name = " ".join(map(draws.choice, (_FAMILY, _MIDDLE, _GIVEN)))
                area, is_mortgaged = draws.randrange(400, 50_000) / 10, draws.random() < 0.2
                day = datetime.date(1995, 1, 1) + datetime.timedelta(draws.randrange(11_000))
                address = f"Số {draws.randrange(1, 400)}, thôn {draws.choice(_GIVEN)}, xã {commune}"
                values = [commune, holder, name, address, area, draws.choice(_USES), day, str(is_mortgaged).lower(), 0]
                writer.writerow([self.key(number), *values])
                self.communes[commune] += 1
                self.holders[holder] += 1
                self.names[name] += 1
                self.large += area > 4_990 and is_mortgaged
        self._listed = {"communes": list(self.communes), "holders": list(self.holders), "names": list(self.names)}

    @staticmethod
    def key(number: int) -> str:
        return f"T{number:09}"

    def keys(self, count: int, draws: random.Random) -> tuple[str, int]:
        return ",".join(map(self.key, draws.sample(range(self.rows), count))), count

    def value(self, among: str, draws: random.Random) -> tuple[str, int]:
        """One of the `communes`, `holders` or `names`, and the parcels that have it."""
        value = draws.choice(self._listed[among])
        return value, getattr(self, among)[value]


@dataclasses.dataclass(frozen=True)
class Feature:
    """One thing that users do."""

    title: str
    #: get, many, scan, count, groups, update, batch or changes.
    call: str
    #: Draws a call's value, and says how many rows it finds, before the limit.
    draw: Callable[[Register, random.Random], tuple[str, int]]
    #: The call's argument, with {} for the value.
    argument: str = "{}"
    order: str = ""
    limit: int = 0
    #: What follows the dataset's address in the pages; empty if they lack the feature.
    page: str = ""
    has_peer: bool = True


FEATURES = [
    Feature("a record by key", "get", lambda r, d: r.keys(1, d), page="record?key={}"),
    Feature("100 records by key", "many", lambda r, d: r.keys(100, d)),
    Feature("lookup", "scan", lambda r, d: r.value("holders", d), "holder_id = '{}'", page="records?eq.holder_id={}"),
    Feature(
        "50 rows, in an index's order",
        "scan",
        lambda r, d: r.value("communes", d),
        "commune = '{}'",
        order="registered DESC",
        limit=50,
        page="records?f.commune={}&sort=-registered",
    ),
    Feature(
        "50 rows, by words",
        "scan",
        lambda r, d: r.value("names", d),
        "holder CONTAINS WORDS '{}'",
        limit=50,
        page="records?words.holder={}",
        has_peer=False,
    ),
    Feature("filter without an index", "scan", lambda r, _: ("", r.large), "area > 4990 AND mortgaged = true"),
    Feature("all records", "scan", lambda r, _: ("", r.rows), page="records.csv?"),
    Feature("count by an index", "count", lambda r, d: r.value("communes", d), "commune = '{}'"),
    Feature("count by commune", "groups", lambda r, _: ("", r.rows)),
    Feature("update", "update", lambda r, d: r.keys(1, d)),
    Feature("100 updates", "batch", lambda r, d: r.keys(100, d)),
    Feature(
        "a feed's copy of 1,000",
        "changes",
        lambda r, d: (r.key(d.randrange(r.rows // 1_000) * 1_000)[:-3], 1_000),
        has_peer=False,
    ),
]
