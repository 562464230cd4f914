"""A visitor asks the public pages and Datasette the same questions about the same 1,300 invented schools.

Both get them through their own forms and links. Kho's dataset has no index and no code list.
"""
# pip: datasette==0.65.7

import contextlib
import csv
import datetime
import random
import re
import sqlite3
import statistics
import time
import unicodedata
import urllib.request

from office.repository import day
from rig import Browser, Rig, check, wait_until
from selenium.webdriver.common.by import By
from selenium.webdriver.support.select import Select

# The name, title and kind of each column. The first is the key.
COLUMNS = [
    ("ma", "Mã trường", "string"),
    ("ten", "Tên trường", "string"),
    ("cap", "Cấp học", "string"),
    ("xa", "Xã", "string"),
    ("so_lop", "Số lớp", "int64"),
    ("thanh_lap", "Ngày thành lập", "date"),
    ("dien_tich", "Diện tích (ha)", "double"),
]
NAMES = [name for name, _, _ in COLUMNS]
SEARCHES = ["lan mai", "mai lan", "LAN", "tiểu học hoa sen", "hoa sen tan yen", "T0777", "M'gar", "se", "khong co"]
# The column, Datasette's operator, Kho's, and the value.
CONDITIONS = [
    ("cap", "exact", "eq", "Tiểu học"),
    ("xa", "not", "ne", "Tân Yên"),
    ("ten", "contains", "words", "Hoa Sen"),
    ("ten", "notlike", "notwords", "%Mầm non%"),
    ("ten", "startswith", "begins", "Trường THC"),
    ("ma", "startswith", "begins", "T012"),
    ("ma", "exact", "eq", "T0500"),
    ("ma", "gt", "gt", "T1290"),
    ("ma", "in", "in", "T0003, T1200, T9999"),
    ("so_lop", "gt", "gt", "25"),
    ("so_lop", "lte", "le", "9"),
    ("so_lop", "notin", "notin", "5, 6, 7"),
    ("dien_tich", "lt", "lt", "0.75"),
    ("thanh_lap", "gte", "ge", "2010-01-01"),
    ("thanh_lap", "date", "eq", "2001-09-05"),
    ("cap", "in", "in", "THCS, THPT"),
    ("so_lop", "isnull", "empty", ""),
    ("xa", "isblank", "empty", ""),
    ("xa", "notblank", "notempty", ""),
]
CLINICS = """
{kind: dataset, code: phong-kham, name: Phòng khám được cấp phép, owner: my-agency, class: open, key: ma, keyTitle: Mã,
  keySensitivity: public, fields: [{name: ten, title: Tên phòng khám, kind: string, sensitivity: public},
    {name: bac_si, title: Bác sĩ, kind: string, sensitivity: personal},
    {name: thue, title: Mã số thuế, kind: int64, sensitivity: public},
    {name: mo, title: Hoạt động từ, kind: int64, sensitivity: public},
    {name: von, title: Vốn đầu tư (đồng), kind: int64, sensitivity: public}]}
"""
CLINIC_ROWS = """ma,ten,bac_si,thue,mo,von
PK1,Phòng khám Hoa Sen,An,2400654321,2004,85000000
PK2,Phòng khám đa khoa và chẩn đoán hình ảnh Tân Yên,Bình,2400123456,2019,1250000000
PK3,Nha khoa Ánh Dương,Chi,,1998,640000000
"""


def schools() -> list[tuple[object, ...]]:
    """The rows. Every hundredth school is called Lan Mai."""
    dice = random.Random(1)
    names = ["Hoa Sen", "Hoa Mai", "Ngọc Lan", "Ánh Dương", "Đồng Tâm", "Bình Minh", "Sơn Ca", "Ước Mơ"]
    communes = ["Tân Yên", "Việt Yên", "Yên Thế", "Đồng Kỳ", "An Lạc", "Cư M’gar", "Bố Hạ", "Kép", "Nhã Nam", None]
    rows: list[tuple[object, ...]] = []
    for number in range(1, 1301):
        level = dice.choice(["Mầm non", "Tiểu học", "THCS", "THPT"])
        name = f"Trường {level} {dice.choice(names) if number % 100 else 'Lan Mai'} số {number}"
        classes = dice.randint(5, 30) if number % 50 else None
        founded = datetime.date(dice.randint(1995, 2020), 9, 5).isoformat()
        rows.append(
            (f"T{number:04}", name, level, dice.choice(communes), classes, founded, dice.randint(20, 400) / 100)
        )
    return rows


def alphabetical(text: str) -> tuple[list[int], list[int]]:
    """A key for the Vietnamese alphabet: the letters, then their tones."""
    order, tones = " ’0123456789aăâbcdđeêfghijklmnoôơpqrstuưvwxyz", "\u0300\u0309\u0303\u0301\u0323"
    parts = [unicodedata.normalize("NFD", letter) for letter in text.lower()]
    letters = [unicodedata.normalize("NFC", re.sub(f"[{tones}]", "", part)) for part in parts]
    return [order.index(letter) for letter in letters], [max(map(tones.find, part)) for part in parts]


class Site:
    """A table in the browser."""

    def __init__(self, browser: Browser, url: str) -> None:
        self.browser, self.url = browser, url

    def begin(self) -> None:
        self.browser.open(self.url)

    def click(self, selector: str) -> None:
        with self.browser.navigation():
            self.browser.find(selector).click()

    def enter(self, selector: str, text: str) -> None:
        with self.browser.navigation():
            self.browser.find(selector).send_keys(text + "\n")

    def choose(self, selector: str, value: str) -> None:
        Select(self.browser.find(selector)).select_by_value(value)


class Datasette(Site):
    def __init__(self, rig: Rig, browser: Browser) -> None:
        types = {"int64": "INTEGER", "double": "REAL"}
        columns = ", ".join(f"{name} {types.get(kind, 'TEXT')}" for name, _, kind in COLUMNS)
        with contextlib.closing(sqlite3.connect(rig.folder / "mo.db")) as database:
            database.execute(f"CREATE TABLE truong ({columns}, PRIMARY KEY (ma))")
            database.executemany("INSERT INTO truong VALUES (?, ?, ?, ?, ?, ?, ?)", schools())
            database.executescript(
                """CREATE VIRTUAL TABLE truong_fts USING FTS5
                    (ma, ten, cap, xa, tokenize='unicode61 remove_diacritics 2', content="truong");
                INSERT INTO truong_fts (truong_fts) VALUES ('rebuild')"""
            )
        port = rig.ports()
        # On a busy machine Datasette would otherwise leave counts out.
        limits = [word for part in ("sql", "facet") for word in ("--setting", f"{part}_time_limit_ms", "30000")]
        rig.serve("datasette", port, "datasette", "mo.db", "--port", str(port), *limits)
        super().__init__(browser, f"http://127.0.0.1:{port}/mo/truong")

    def search(self, words: str) -> None:
        self.enter("#_search", words)

    def narrow(self, column: str, operator: str, value: str) -> None:
        Select(self.browser.find("[name=_filter_column]")).select_by_visible_text(column)
        self.choose("[name=_filter_op]", operator + ("" if value else "__1"))
        self.enter("[name=_filter_value]", value)

    def sort(self, column: str, descends: bool) -> None:
        self.browser.open(f"{self.url}?_sort{'_desc' if descends else ''}={column}")

    def rows(self, column: str = "ma") -> tuple[int, list[str]]:
        """The number of selected rows, and a column of the first 100."""
        return int(self.browser.texts("h3")[0].split()[0].replace(",", "")), self.browser.texts(f"td.col-{column}")

    def counts(self, column: str) -> list[str]:
        here = self.browser.driver.current_url
        self.browser.open(f"{here}{'&' if '?' in here else '?'}_facet={column}")
        return sorted(self.browser.texts(".facet-info li"))


class Kho(Site):
    def __init__(self, rig: Rig, browser: Browser) -> None:
        self.root = f"http://127.0.0.1:{rig.start_kho()[0] + 7}"
        fields = ", ".join(
            f"{{name: {name}, title: {title}, kind: {kind}, sensitivity: public}}" for name, title, kind in COLUMNS[1:]
        )
        dataset = f"code: truong, name: Trường học, owner: my-agency, class: open, key: ma, keyTitle: {COLUMNS[0][1]}"
        rig.kho("apply", "-f", "-", stdin=f"{{kind: dataset, {dataset}, fields: [{fields}]}}")
        with (rig.folder / "truong.csv").open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([NAMES, *schools()])
        rig.kho("import", "truong", "-f", "truong.csv", "--context", "owner")
        super().__init__(browser, f"{self.root}/en/datasets/truong/records")

        def is_published() -> bool:
            self.begin()
            return browser.texts("#rows") == ["Records 1–50 of 1,300"]

        wait_until("the pages have the schools", is_published)

    def search(self, words: str) -> None:
        self.enter("#q", words)

    def narrow(self, column: str, operator: str, value: str) -> None:
        self.browser.find("summary").click()
        self.choose("#column", column)
        self.choose("#op", operator)
        self.enter("#value", value)

    def sort(self, column: str, descends: bool) -> None:
        heading = f"thead th:nth-child({NAMES.index(column) + 1})"
        for _ in range(2):
            if self.browser.find(heading).get_attribute("aria-sort") != ("descending" if descends else "ascending"):
                self.click(f"{heading} a")

    def rows(self, column: str = "ma") -> tuple[int, list[str]]:
        """The number of selected rows, and a column of the first 100, which are on two pages."""
        said, selector = self.browser.texts(".rows")[0], f"tbody tr > :nth-child({NAMES.index(column) + 1})"
        cells = self.browser.texts(selector)
        if self.browser.texts("nav.pager .button"):
            self.click("nav.pager .button")
            cells += self.browser.texts(selector)
        return 0 if said == "No record matches." else int(said.split(" of ")[1].replace(",", "")), cells

    def counts(self, column: str) -> list[str]:
        """The values with their counts, but for the empty one, which Datasette does not count."""
        link = f"aside a[href*='/values/{column}']"
        if self.browser.driver.find_elements(By.CSS_SELECTOR, link):
            self.click(link)
        bars = self.browser.texts(f".bars a[href*='f.{column}=']")
        return sorted(bar for bar in bars if not bar.startswith("(empty)"))


def compare_selections(kho: Kho, datasette: Datasette) -> None:
    def ask(site: Kho | Datasette, words: str, *conditions: tuple[str, str, str, str]) -> tuple[int, list[str]]:
        site.begin()
        if words:
            site.search(words)
        for column, theirs, ours, value in conditions:
            site.narrow(column, ours if site is kho else theirs, value)
        return site.rows()

    check("lan mai finds 13 schools", ask(kho, "lan mai")[0], 13)
    for words in SEARCHES:
        expected = ask(datasette, words)
        check(f"search {words}: {expected[0]}", ask(kho, words), expected)
    for condition in CONDITIONS:
        expected = ask(datasette, "", condition)
        check(f"{condition[0]} {condition[1]} {condition[3]}: {expected[0]}", ask(kho, "", condition), expected)
    between = ("so_lop", "gte", "ge", "10"), ("so_lop", "lt", "lt", "20")
    check("words and a range", ask(kho, "son ca", *between), ask(datasette, "son ca", *between))


def compare_orders(kho: Kho, datasette: Datasette) -> None:
    for index, column in enumerate(NAMES):
        for descends in False, True:
            datasette.sort(column, descends)
            total, expected = datasette.rows(column)
            if column in ("ten", "cap", "xa"):
                # Datasette sorts by bytes, and so puts Đồng Kỳ after Yên Thế.
                texts = [str(row[index] or "") for row in schools()]
                expected = sorted(texts, key=alphabetical, reverse=descends)[:100]
            kho.begin()
            kho.sort(column, descends)
            check(f"sort {'-' if descends else ''}{column}", kho.rows(column), (total, expected))


def compare_counts(kho: Kho, datasette: Datasette) -> None:
    def count(site: Kho | Datasette, words: str, column: str) -> list[str]:
        site.begin()
        site.search(words)
        return site.counts(column)

    questions = [(words, column) for column in ("cap", "xa", "so_lop", "thanh_lap") for words in ("", "hoa sen")]
    for words, column in [*questions, ("lan mai", "ten")]:
        expected = count(datasette, words, column)
        check(f"count {words or 'all'} by {column}: {len(expected)} values", count(kho, words, column), expected)


def audit(kho: Kho) -> None:
    browser, dataset = kho.browser, f"{kho.root}/datasets/truong"
    browser.open(dataset)
    browser.audit("dataset")
    kho.search("lan mai")
    kho.narrow("thanh_lap", "ge", "1/1/2000")
    kho.sort("xa", descends=False)
    check("the filters need no configuration", browser.texts("aside h3"), ["Cấp học", "Xã", "Đếm theo cột"])
    browser.audit("search")
    kho.narrow("so_lop", "gt", "mười")
    check("a refused value is kept", browser.find("#value").get_attribute("value"), "mười")
    browser.audit("refused")
    for name, path in ("values", "values/so_lop"), ("too-many", "values/ten"), ("widened", "records?in=ten&q=lan+mai"):
        browser.open(f"{dataset}/{path}")
        browser.audit(name)


def read_clinics(rig: Rig, kho: Kho) -> None:
    """Goes from the front page to a list with a private column, and sorts it on a phone."""
    browser, today = kho.browser, day(0)
    rig.kho("apply", "-f", "-", stdin=CLINICS)
    rig.kho("import", "phong-kham", "-f", "-", "--context", "owner", stdin=CLINIC_ROWS)
    rig.kho("dataset", "confirm", "phong-kham")
    for language, home, date, separator in ("vi", "", today, "."), ("en", "/en", "-".join(today.split("/")[::-1]), ","):

        def is_renewed(home: str = home) -> bool:
            browser.open(f"{kho.root}{home}/")
            return browser.texts(".renewed a") == ["Phòng khám được cấp phép"]

        wait_until("the front page has the confirmation", is_renewed)
        check("the front page has totals", browser.texts(".totals b")[0], str(len(browser.texts(".datasets li"))))
        browser.audit(f"{language}-front")
        kho.click(".renewed a")
        check("the list has the day of its confirmation", date in browser.texts("dd"))
        browser.audit(f"{language}-clinics")
        with browser.phone():
            for _ in range(2):
                kho.click("thead th:last-child a")
            amount = separator.join(["1", "250", "000", "000"])
            check(
                "only an amount has separators",
                browser.texts("tbody tr:first-child .number"),
                ["2400123456", "2019", amount],
            )
        browser.audit(f"{language}-cards")
        kho.narrow("von", "eq", amount)
        kho.search(amount)
        check("an amount is typed as it is shown", browser.texts("tbody th"), ["PK2"])
        kho.click("tbody a")
        browser.audit(f"{language}-clinic")
        # No month of this cluster has closed, so the site's page gets the content of the current month's file.
        rig.kho("report", "sharing", today[-4:], "-f", "sharing.html", "--language", language)
        browser.open((rig.folder / "sharing.html").as_uri())
        report = browser.find(".report").get_attribute("outerHTML")
        browser.audit(f"{language}-statistics-file")
        browser.open(f"{kho.root}{home}/")
        browser.driver.execute_script("document.querySelector('main').innerHTML = arguments[0]", report)
        check("statistics begin with their figures", len(browser.texts("h1 + .facts + .totals b")), 6)
        browser.audit(f"{language}-statistics")


def print_times(kho: Kho, datasette: Datasette) -> None:
    """Times a search that is sorted and counted by two columns. Each has another text, so its counts are not cached."""
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for site, query in (kho, "sort=ten&q="), (datasette, "_sort=ten&_facet=cap&_facet=xa&_search="):
        times = []
        for spaces in range(2, 23):
            began = time.perf_counter()
            with client.open(f"{site.url}?{query}lan{'+' * spaces}mai") as answer:
                answer.read()
            times.append((time.perf_counter() - began) * 1000)
        print(f"{type(site).__name__}: lan mai takes {statistics.median(times):.1f} ms, at most {max(times):.1f} ms")


def main() -> None:
    with Rig() as rig:
        browser = rig.browser()
        kho, datasette = Kho(rig, browser), Datasette(rig, browser)
        read_clinics(rig, kho)
        audit(kho)
        for part in compare_selections, compare_orders, compare_counts, print_times:
            part(kho, datasette)


if __name__ == "__main__":
    main()
