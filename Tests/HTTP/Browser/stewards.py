"""Two stewards use every page and form, in both languages, signed in by Apache at an OpenID provider."""

# apt: apache2-bin libapache2-mod-auth-openidc openssl
# The provider fails with authlib 1.10.
# pip: oidc-provider-mock==0.3.4 authlib==1.6.12

import http.server
import ssl
import threading
import time

from office.person import Person
from office.repository import day, prepare
from office.sign_on import SignOn
from rig import Rig, check
from selenium.webdriver.common.keys import Keys

NAMES = {"owner": "Cán bộ Tài chính", "tax": "Cán bộ Thuế", "clerk": "Văn thư"}
PEOPLE = """
- {kind: principal, agency: owner, code: dau-moi, steward: true, identities: {sso: owner, brief: owner}}
- {kind: principal, agency: tax, code: dau-moi, steward: true, identities: {sso: tax}}
- {kind: principal, agency: tax, code: van-thu, identities: {sso: clerk}}
- {kind: principal, agency: tax, code: dau-moi-2, steward: true, identities: {sso: nameless}}
- {kind: rules, code: tinh, review: 12 months, answer: 2 working days, notice: 7 working days}
"""
BRIEF_SECONDS = 20


def readable(rig: Rig) -> list[str]:
    """The lines of CSV that the tax office's system gets; none if the dataset is hidden from it."""
    try:
        return rig.kho("scan", "ho", "--limit", "2000", "-o", "csv", "--context", "of-tax").splitlines()
    except RuntimeError as error:
        if "KHO-2004" not in str(error):
            raise
        return []


def ask(tax: Person, *, looks: bool = False) -> str:
    """Finds the households and asks for them. Returns the request's path."""
    look = tax.look if looks else lambda _: None
    tax.follow("/catalogue")
    tax.enter("#q", "ho kinh doanh")
    look("catalogue")
    tax.follow("/catalogue/ho")
    look("catalogue-dataset")
    tax.follow("/propose")
    look("propose")
    if looks:
        tax.press("check")
        check("the faults of an empty form have the focus", len(tax.browser.texts(".faults:focus a")), 4)
        look("propose-faults")
    # Tab reaches only the first of a group of radio buttons.
    tax.type('input[name="consumer"]', Keys.ARROW_DOWN)
    tax.tick("field", "name", "commune")
    tax.tick("action", "get", "scan", "write")
    tax.type("#purpose", "Quản lý thuế hộ kinh doanh tại xã Tân Yên")
    tax.type("#reference", "128/CV-THUE")
    tax.enter("#until", day(365))
    look("propose-check")
    tax.press("commit")
    look("request-sent")
    check("the request names the person who sent it", tax.name in tax.read())
    return "/agreements/" + tax.browser.driver.current_url.rsplit("/", 1)[1]


def approve(owner: Person) -> None:
    """Gives the records of one commune, without the names."""
    owner.follow("/approve")
    owner.look("approve")
    owner.tick("field", "name")
    owner.type("#new", "X")
    owner.press("add")
    owner.tick("c0-is", "tan-yen")
    owner.type("#reason", "Mục đích không cần họ tên")
    for _ in range(2):
        owner.press("language")
    owner.look("approve-condition")
    owner.press("check")
    check("the check page counts the records", " 412 " in owner.read(".effect"))
    check(
        "and begins with the key", [row[:7] for row in owner.browser.texts(".field-list tbody th")], ["Số CCCD", "Xã"]
    )
    owner.look("approve-check")
    owner.press("sample")
    check("the sample has no name", owner.browser.texts(".sample td"), ["Tân Yên (tan-yen)"] * 5)
    owner.look("approve-sample")
    owner.press("commit")


def decide(person: Person, verb: str, picture: str = "") -> None:
    """Goes from an object's page through one of its short forms, and back."""
    page = person.browser.driver.current_url
    person.follow(f"/{verb}")
    if verb == "pause":
        person.type("#from", day(20))
        person.type("#until", day(21))
    person.type("#reason", "Theo công văn 45/CV-STC")
    person.look(picture or verb)
    person.press("check")
    person.look(f"{picture or verb}-check")
    person.press("commit")
    check(f"{verb} leads back to its object", person.browser.driver.current_url, page)


def share(rig: Rig, owner: Person, tax: Person) -> None:
    """An agreement from its request to its end."""
    path = ask(tax, looks=True)
    owner.enter(".home")
    owner.look("home-owner")
    owner.follow(path)
    owner.look("request")
    approve(owner)
    lines = readable(rig)
    check("the consumer reads what the check page said", (lines[0], len(lines) - 1), ("cccd,commune", 412))
    check(
        "a stamp names a person to that person's agency", [p.name in owner.read() for p in (owner, tax)], [True, False]
    )
    owner.look("agreement")
    decide(owner, "pause")
    tax.enter(".home")
    check("the consumer hears of the pause", day(20) in tax.read())
    tax.look("home-consumer")
    tax.follow(path)
    tax.look("agreement-consumer")
    suspend_behind_a_form(rig, owner)
    decide(owner, "resume")
    check("resuming gives the same again", readable(rig), lines)
    decide(owner, "revoke")
    check("revoking ends it", readable(rig), [])


def suspend_behind_a_form(rig: Rig, owner: Person) -> None:
    """Suspends an agreement in a second tab, while the first has the check page of an approval."""
    driver = owner.browser.driver
    page, first = driver.current_url, driver.current_window_handle
    owner.follow("/approve")
    owner.press("check")
    driver.switch_to.new_window("tab")
    owner.browser.open(page)
    decide(owner, "suspend")
    owner.look("agreement-suspended")
    driver.close()
    driver.switch_to.window(first)
    owner.press("commit")
    check("a stale form says who came first", owner.name in owner.read(".faults"))
    check("and lifts no suspension", readable(rig), [])
    owner.look("stale")
    owner.browser.open(page)


def use_the_rest(owner: Person, tax: Person) -> None:
    """Requests that fail, the lists, and the upkeep of a dataset."""
    ask(tax)
    decide(tax, "withdraw")
    path = ask(tax)
    owner.follow("/agreements")
    owner.look("agreements")
    owner.follow(path)
    decide(owner, "refuse")
    tax.browser.driver.refresh()
    tax.look("request-refused")
    owner.follow("/datasets")
    owner.look("datasets")
    owner.follow("/datasets/ho")
    for verb in "review", "confirm", "pause":
        decide(owner, verb, f"dataset-{verb}")
    owner.look("dataset")
    owner.follow("/pause")
    owner.look("dataset-pause-change")
    owner.press("end")
    owner.press("commit")
    check("a cancelled pause is gone", owner.read(".notice"), "")
    owner.follow("/usage")
    owner.enter("form button")
    owner.look("usage")


def look_at_error(person: Person, url: str, path: str, name: str, heading: str) -> None:
    """Audits an error page in both languages."""
    for language in "", "/en":
        person.browser.open(url + language + path)
        person.look(f"error-{name}")
    check(f"the page for {name}", person.read("h1"), heading)


def forge(rig: Rig, sign_on: SignOn, owner: Person, path: str) -> None:
    """Another port of the same host, to which the cookie is same-site, has a frame and a copy of a check page."""
    owner.browser.open(f"{sign_on.url}/en{path}/approve")
    owner.type("#reason", "x")
    owner.press("check")
    form = owner.browser.find("#form").get_attribute("outerHTML")
    page = f'<meta charset="utf-8"><base href="{sign_on.url}">{form}<iframe src="/en{path}"></iframe>'

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n" + page.encode())

    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(rig.folder / "sso.crt", rig.folder / "sso.key")
    server = rig.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", rig.ports()), Handler))
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    owner.browser.open(f"https://127.0.0.1:{server.server_port}/")
    owner.browser.driver.switch_to.frame(0)
    check("a frame stays empty", owner.browser.driver.execute_script("return location.protocol"), "chrome-error:")
    owner.browser.driver.switch_to.default_content()
    owner.press("commit")
    check("a form of another port is refused", owner.read("h1"), "This form came from another site")
    check("and gives nothing", readable(rig), [])
    owner.look("error-other-site")


def expire(rig: Rig, brief: SignOn, owner: Person, path: str) -> None:
    """Confirms an approval after the token has expired."""
    brief.sign_in(owner, "owner", f"/en{path}/approve")
    owner.type("#reason", "x")
    owner.press("check")
    time.sleep(BRIEF_SECONDS + 1)
    owner.press("commit")
    check("an expired session leads to the sign-in", brief.is_asking(owner))
    owner.enter("input[name=sub]", "owner")
    check("and then to the form, with nothing given", (owner.read("h1"), readable(rig)), ("Choose what to share", []))


def main(rig: Rig) -> None:
    """Runs all of it."""
    node = prepare(rig)
    sign_on, brief = SignOn(rig, node, "sso", NAMES), SignOn(rig, node, "brief", NAMES, BRIEF_SECONDS)
    rig.kho("apply", "-f", "-", stdin=PEOPLE)
    owner, tax = Person(rig.browser()), Person(rig.browser())
    for home in "/", "/en/":
        sign_on.sign_in(owner, "owner", home)
        sign_on.sign_in(tax, "tax", home)
        share(rig, owner, tax)
        use_the_rest(owner, tax)
    audit = [line for file in rig.folder.rglob("audit.jsonl") for line in file.read_text().splitlines()]
    for verb, person, count in ("propose", tax, 6), ("pause", owner, 2), ("revoke", owner, 2), ("approve", owner, 6):
        named = [person.name in line for line in audit if f'"agreement.{verb}"' in line]
        check(f"the audit lines of {verb} name the person", named, [True] * count)

    path = ask(tax)
    forge(rig, sign_on, owner, path)
    expire(rig, brief, owner, path)
    look_at_error(tax, sign_on.url, "/datasets/ho", "hidden", "Page not found")
    look_at_error(tax, sign_on.url, "/usage?month=13", "invalid", "This did not work")
    tax.enter(".account a")
    tax.browser.open(sign_on.url)
    check("signing out ends the session", sign_on.is_asking(tax))
    for sub, heading in (
        ("stranger", "You are not signed in"),
        ("clerk", "These pages are for stewards"),
        ("nameless", "The sign-in does not say who you are"),
    ):
        sign_on.sign_in(tax, sub)
        look_at_error(tax, sign_on.url, "/", sub, heading)


with Rig() as test_rig:
    main(test_rig)
