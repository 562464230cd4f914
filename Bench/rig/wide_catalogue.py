"""The catalogue of an invented province, in several sizes. The same size gives the same files."""

import datetime
import json
import random
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

Object = dict[str, object]
REGISTERS = 20
# The fields that every register begins with, and that a commune's agreement gives.
PERSONAL = ["so_dinh_danh", "ho_va_ten", "noi_thuong_tru", "gioi_tinh", "dan_toc", "chu_ho", "nghe_nghiep", "ghi_chu"]


@dataclass(frozen=True)
class Size:
    departments: int
    communes: int
    #: Consumers of each agency, beside its steward.
    systems: int
    datasets: int
    #: Agreements of each year between any two agencies, beside those of the communes on the registers.
    others: int
    years: int


SIZES = {
    "usual": Size(departments=20, communes=130, systems=3, datasets=300, others=400, years=1),
    "young": Size(departments=20, communes=130, systems=12, datasets=1_000, others=1_400, years=1),
    "old": Size(departments=20, communes=130, systems=12, datasets=1_000, others=1_400, years=5),
    "tenfold": Size(departments=200, communes=1_300, systems=3, datasets=3_000, others=4_000, years=1),
    "limits": Size(departments=4_497, communes=500, systems=3, datasets=5_000, others=10_000, years=5),
}


def fields(names: list[str], kind: str, sensitivity: str) -> list[Object]:
    return [{"name": name, "title": f"Cột {name}", "kind": kind, "sensitivity": sensitivity} for name in names]


def figures(count: int) -> list[str]:
    return [f"chi_tieu_{number:03}" for number in range(count)]


class Province:
    """Each commune has an agreement for its own rows of each register, and gets a new one every year."""

    def __init__(self, size: Size) -> None:
        self.size = size
        self.departments = [f"so-{number}" for number in range(size.departments)]
        self.communes = [f"xa-{number}" for number in range(size.communes)]

    def parties(self) -> Iterator[Object]:
        for agency in self.departments + self.communes:
            yield {"kind": "agency", "code": agency, "name": f"Cơ quan mẫu {agency}"}
            yield {"kind": "principal", "agency": agency, "code": "dau-moi", "steward": True}
            for number in range(self.size.systems):
                yield {"kind": "principal", "agency": agency, "code": f"he-{number}", "attributes": {"xa": agency}}

    def datasets(self) -> Iterator[Object]:
        """The first department owns a quarter. Every tenth register and every fiftieth table has 200 fields."""
        for number in range(self.size.datasets):
            dataset: Object = {"kind": "dataset", "code": f"so-lieu-{number}", "class": "sharedOnRequest"}
            dataset["owner"] = self.departments[0 if number % 4 == 0 else number % len(self.departments)]
            dataset |= {"listed": True, "about": {"description": f"Dữ liệu mẫu số {number}, dùng chung trong tỉnh."}}
            first = fields(["ma_xa"], "string", "public")
            if number < REGISTERS:
                first += fields(PERSONAL, "string", "personal")
                dataset |= {"person": "so_dinh_danh", "changes": True, "indexes": [{"fields": ["so_dinh_danh"]}]}
            is_wide = number % (10 if number < REGISTERS else 50) == 9
            yield dataset | {"fields": first + fields(figures(190 if is_wide else 11), "int64", "internal")}

    def agreements(self, year: int) -> Iterator[Object]:
        terms: list[Object] = [
            {"dataset": f"so-lieu-{number}", "consumerAgency": commune, "fields": ["ma_xa", *PERSONAL]}
            | {"where": "ma_xa = $principal.xa", "recordsADay": 5_000}
            for number in range(REGISTERS)
            for commune in self.communes
        ]
        chance = random.Random(1)
        for _ in range(self.size.others):
            dataset = f"so-lieu-{chance.randrange(REGISTERS, self.size.datasets)}"
            terms.append(
                {"dataset": dataset, "consumer": f"{chance.choice(self.communes)}/he-0", "fields": figures(11)}
            )
        for number, own in enumerate(terms):
            yield own | {
                "kind": "agreement",
                "code": f"tt-{year}-{number}",
                "actions": ["get", "scan", "count"],
                "purpose": f"Khai thác dữ liệu để giải quyết thủ tục hành chính và tổng hợp báo cáo năm {year}",
                "reference": f"{number}/CV-MAU ngày 15/12/{year - 1}",
                "from": f"{year}-01-01",
                "until": f"{year}-12-31",
            }

    def write(self, folder: Path) -> list[str]:
        """Writes the files for `kho apply`, and returns their names."""
        last = datetime.date.today().year
        files = {"parties.yaml": self.parties(), "datasets.yaml": self.datasets()}
        files |= {f"{year}.yaml": self.agreements(year) for year in range(last - self.size.years + 1, last + 1)}
        for name, objects in files.items():
            (folder / name).write_text("".join(f"- {json.dumps(each, ensure_ascii=False)}\n" for each in objects))
        return list(files)
