"""A commune's clerk gets her rows into a workbook, and the owner updates its list and extends agreements."""

# apt: apache2-bin libapache2-mod-auth-openidc openssl
# The provider fails with authlib 1.10.
# pip: oidc-provider-mock==0.3.4 authlib==1.6.12 openpyxl==3.1.5

import itertools
import re
import subprocess
from pathlib import Path

import openpyxl
from office.person import Person
from office.repository import day, prepare
from office.sign_on import SignOn
from rig import Rig, check, wait_until

NUMBERS = itertools.count(90_000, 500)
TERMS = "kind: agreement, dataset: ho, purpose: Dự toán, until: " + "-".join(reversed(day(9).split("/")))
CATALOGUE = f"""
- {{kind: principal, agency: owner, code: dau-moi, steward: true, clerk: true, identities: {{sso: owner}}}}
- {{kind: principal, agency: tax, code: dau-moi, steward: true, identities: {{sso: tax}}}}
- {{kind: principal, agency: health, code: dau-moi, steward: true, identities: {{sso: health}}}}
- {{{TERMS}, code: ours, consumerAgency: tax, actions: [scan, count], fields: [name, commune],
    where: commune = 'tan-yen'}}
- {{{TERMS}, code: theirs, consumerAgency: tax, actions: [scan, count], fields: [commune], where: commune = 'yen-the'}}
- {{{TERMS}, code: single, consumerAgency: health, actions: [get], fields: [name], recordsADay: 1}}
- {{kind: agreement, code: asked, dataset: kin, consumerAgency: tax, actions: [get], fields: [finding], purpose: p,
    state: proposed}}
"""
TABLES = """
[files]
folder = "../disk"
max_size = "4MiB"
[site]
province = "Tỉnh Bắc Ninh"
emblem = "../emblem.png"
colour = "#a3170f"
"""


def download(rig: Rig, person: Person, selector: str) -> Path:
    """Clicks a link or button, and returns the workbook that the browser has saved."""
    folder = rig.folder / f"saved-{rig.ports()}"
    person.browser.driver.execute_cdp_cmd(
        "Page.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(folder)}
    )
    person.browser.find(selector).click()
    wait_until("the file is saved", lambda: list(folder.glob("*.xlsx")))
    return next(folder.glob("*.xlsx"))


def check_first_rows(person: Person) -> None:
    """A browser on a screen of 1366 by 768 pixels shows about 630 of a page."""
    third = person.browser.find("tbody tr:nth-child(3)").rect
    check(f"the third row ends at {third['y'] + third['height']:.0f} px", third["y"] + third["height"] <= 630)


def read(rig: Rig, clerk: Person) -> None:
    """From an agreement to a search, a record and a workbook."""
    clerk.look("agreement")
    clerk.follow("/records")
    clerk.press("open")
    clerk.look("purpose")
    clerk.enter("#purpose", "Lập dự toán")
    clerk.look("table")
    check_first_rows(clerk)
    clerk.enter('.bars button[value$="tan-yen"]')
    sheet = openpyxl.load_workbook(download(rig, clerk, ".downloads button")).active
    check("the workbook has the commune's rows", sheet.max_row - 1, 412)
    with clerk.browser.phone():
        clerk.enter("thead button")
        check("cards can be sorted", clerk.browser.find("thead th").get_attribute("aria-sort"), "descending")
    clerk.enter("#q", "chu ho 1203")
    clerk.look("search")
    for _ in range(2):
        clerk.press("language")
    check("a search finds its record", clerk.browser.texts("tbody th"), ["024000001203"])
    clerk.enter("tbody button")
    clerk.look("record")
    clerk.enter('.screen button[value*="1203"]')
    check("the record leads back to the search", clerk.browser.texts("tbody th"), ["024000001203"])


def upload(owner: Person, file: Path, *, deletes: bool = False) -> None:
    """Sends a file from any page of an update."""
    if not owner.browser.texts("#file"):
        owner.follow("/update")
    owner.browser.find("#file").send_keys(str(file))
    if deletes:
        owner.browser.find("[value=delete]").click()
    owner.enter("#form button")


def update(rig: Rig, owner: Person) -> None:
    """Edits the workbook, first with two bad rows, and then without one."""
    owner.look("dataset")
    owner.follow("/records.xlsx")
    owner.type("#purpose", "Rà soát")
    file = download(rig, owner, "[value=open]")
    owner.follow("/datasets/ho")
    owner.follow("/update")
    owner.look("update")
    book = openpyxl.load_workbook(file)
    sheet = book.active
    name = f"{sheet['B2'].value} mới"
    sheet["B2"], sheet["C3"], sheet["E4"], sheet["G1"], sheet["G2"] = name, "sai", "nhiều", "Ghi chú", "x"
    sheet["B6"], sheet["B7"], sheet["E8"] = "Của tôi", "Cũng của tôi", next(NUMBERS) * 100
    sheet.append([f"024{next(NUMBERS):09}", "Người mới", "Việt Yên"])
    theirs = "cccd,name\n" + "".join(f"02400000000{row},Của họ {next(NUMBERS)}\n" for row in (4, 5, 6))
    rig.kho("import", "ho", "-f", "-", "--context", "of-owner", stdin=theirs)
    book.save(file)
    upload(owner, file)
    owner.look("question")
    owner.browser.find("[type=radio]").click()
    owner.press("check")
    owner.look("check")
    check("only cells that both have changed are conflicts", len(owner.browser.texts("[name=mine]")), 2)
    owner.press("commit")
    owner.look("result")
    rejects = openpyxl.load_workbook(download(rig, owner, 'a[href*="rejects"]')).active
    check("the rejects name their rows", [row[:2] for row in rejects.values][2:], [(3, "Xã"), (4, "Vốn")])
    check("the correction is stored", name in rig.kho("get", "ho", "024000000000", "--context", "of-owner"))
    sheet["C3"], sheet["E4"] = "viet-yen", None
    sheet.delete_cols(7)
    sheet.delete_rows(sheet.max_row - 1)
    book.save(file)
    upload(owner, file, deletes=True)
    owner.look("deletions")
    owner.enter("#deletions", "1")
    check("one record is deleted", owner.browser.texts("dd")[-2:], ["0", "1"])


def correct(owner: Person) -> None:
    """Changes one record in its form."""
    owner.follow("/records")
    owner.enter("#purpose", "Đính chính")
    owner.look("own-table")
    check_first_rows(owner)
    owner.enter("#q", "chu ho 1204")
    owner.enter("tbody button")
    owner.look("own-record")
    owner.enter(".buttons button")
    owner.enter("#f4", "nhiều")
    owner.look("form")
    owner.enter("#f4", str(next(NUMBERS)))
    owner.look("form-check")
    owner.press("commit")
    owner.look("form-result")
    owner.enter(".buttons button")
    check("the table has the amount with a separator", bool(re.fullmatch(r"\d+[.,]\d{3}", owner.read("td.number"))))
    check("the result leads back to the search", owner.browser.texts("tbody th"), ["024000001204"])


def be_refused(rig: Rig, owner: Person) -> None:
    """A file that is no list, one for which the disk has no space, and one beyond the limit."""
    before = rig.kho("export", "ho", "--format", "csv", "--context", "of-owner")
    said = []
    for name, size in ("unreadable", 10), ("full", 3 << 20), ("large", 40 << 20):
        (rig.folder / name).write_bytes(b"a" * size)
        upload(owner, rig.folder / name)
        owner.look(name)
        said.append(owner.read(".faults, .notice"))
    check("each has its own refusal", (len(set(said) - {""}), "4 MB" in said[2]), (3, True))
    check("and changes nothing", rig.kho("export", "ho", "--format", "csv", "--context", "of-owner"), before)


def extend(owner: Person, last: str) -> None:
    """Extends all agreements of the dataset."""
    owner.enter(".home")
    owner.look("home")
    owner.follow("/extend")
    owner.press("all")
    owner.look("extend")
    owner.enter("#until", last)
    owner.look("extend-check")
    owner.press("commit")
    check("all have the new last day", owner.browser.texts(".agreements td:last-child"), [last] * 3)
    owner.follow("/agreements")
    owner.look("agreements")
    owner.follow("/asked")
    owner.follow("/approve")
    owner.type("#new", "K")
    owner.press("add")
    owner.look("spellings")


def main(rig: Rig) -> None:
    """Runs all of it in both languages."""
    node, person = prepare(rig), Person(rig.browser())
    rig.kho("import", "kin", "-f", "-", "--context", "of-owner", stdin="key,finding\nA1,Hòa\nA2,Hoà\nA3,Đạt\n")
    person.browser.open("data:text/html,<p style='width:9em;height:9em;border-radius:50%25;background:gold'>")
    person.browser.find("p").screenshot(str(rig.folder / "emblem.png"))
    subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=2m", "none", rig.folder / "disk"], check=True)
    rig.callback(subprocess.run, ["umount", "--lazy", rig.folder / "disk"])
    sign_on = SignOn(rig, node, "sso", {name: f"Cán bộ {name}" for name in ("owner", "tax", "health")}, tables=TABLES)
    rig.kho("apply", "-f", "-", stdin=CATALOGUE)
    for home, last in ("", day(20)), ("/en", day(400)):
        sign_on.sign_in(person, "tax", f"{home}/agreements/ours")
        read(rig, person)
        sign_on.sign_in(person, "health", f"{home}/catalogue/ho/records")
        person.enter("#purpose", "Xác minh")
        person.look("lookup")
        person.enter("#key", "024000001203")
        if not home:
            person.browser.driver.refresh()
        person.look("limit")
        sign_on.sign_in(person, "owner", f"{home}/datasets/ho")
        update(rig, person)
        correct(person)
        be_refused(rig, person)
        extend(person, last)
    log = [line for line in (rig.folder / "sso-access.log").read_text().splitlines() if "/ho/record" in line]
    check("Apache has logged the reads", len(log) > 20)
    # The referrer may be the page of a waiting file, whose id is random.
    check("but no query of theirs", [line for line in log if re.search(r"\?(?!file=[0-9a-f]{32}$)", line)], [])


with Rig() as test_rig:
    main(test_rig)
