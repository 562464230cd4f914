"""What the tests in a browser share: a temporary folder, Kho and other servers in it, and headless Chromium."""

import argparse
import base64
import contextlib
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from axe_selenium_python import Axe  # type: ignore[import-untyped]
from selenium.webdriver.chrome.options import Options
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.chrome.webdriver import WebDriver
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement

ROOT = Path(__file__).resolve().parents[3]
PHONE_PIXELS, DESKTOP_PIXELS = 360, 1280
# The cells of cards that are cut off, lie beside another, or show another label than their column's heading.
FAULTY_CELLS = """
return Array.from(document.querySelectorAll('.cards tbody tr > *')).filter(cell => {
    const box = cell.getBoundingClientRect(), before = cell.previousElementSibling?.getBoundingClientRect();
    const heading = cell.closest('table').rows[0].cells[cell.cellIndex].querySelector('bdi').textContent;
    return box.right > innerWidth || cell.scrollWidth > cell.clientWidth || before?.bottom > box.top + 1
        || cell.dataset.label != heading || !getComputedStyle(cell, '::before').content.includes(heading);
}).map(cell => cell.outerHTML);
"""


def check(what: str, got: object, expected: object = True) -> None:
    """Prints a line for a check that holds, and raises for one that does not."""
    if got != expected:
        raise AssertionError(f"{what}\n       got: {got!r}\n  expected: {expected!r}")
    print(f"ok  {what}", flush=True)


def wait_until(what: str, holds: Callable[[], object], seconds: float = 90) -> None:
    """Polls a condition, and raises if it does not come to hold."""
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            raise TimeoutError(f"waited {seconds} s until {what}")
        time.sleep(0.05)


def is_listening(port: int) -> bool:
    """Whether a server accepts connections on this port of 127.0.0.1."""
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Browser:
    """One person's Chromium, with cookies of its own. It resolves no name but localhost."""

    def __init__(self, pictures: Path | None) -> None:
        options = Options()
        options.binary_location = "/usr/bin/chromium"
        options.accept_insecure_certs = True  # The tests sign their own.
        # Chromium's sandbox does not start as root, or in most containers.
        for flag in (
            "headless",
            "no-sandbox",
            "disable-dev-shm-usage",
            "disable-gpu",
            "no-proxy-server",
            "hide-scrollbars",
        ):
            options.add_argument(f"--{flag}")
        # A scroll bar would cut off the right edge of a picture, and smooth scrolling only costs time.
        for flag in "hide-scrollbars", "disable-smooth-scrolling":
            options.add_argument(f"--{flag}")
        options.add_argument("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1")
        self.driver = WebDriver(options, Service("/usr/bin/chromedriver"))
        self.driver.set_script_timeout(120)
        self._pictures = pictures
        self._resize(DESKTOP_PIXELS)

    def open(self, url: str) -> None:
        """Loads a page."""
        self.driver.get(url)

    def find(self, selector: str) -> WebElement:
        """The first element that matches a CSS selector. Raises if there is none."""
        found = self.driver.find_elements(By.CSS_SELECTOR, selector)
        if not found:
            raise AssertionError(f"{self.driver.current_url} has no {selector}: {self.texts('body')}")
        return found[0]

    def texts(self, selector: str) -> list[str]:
        """The text of each element that matches a CSS selector, with single spaces between its words."""
        script = "return Array.from(document.querySelectorAll(arguments[0]), element => element.innerText)"
        return [" ".join(text.split()) for text in self.driver.execute_script(script, selector)]

    @contextlib.contextmanager
    def navigation(self) -> Iterator[None]:
        """Waits after its body, such as a click or a key press, until another page has loaded."""
        self.driver.execute_script("window.isLeft = true")
        yield
        loaded = "return !window.isLeft && document.readyState == 'complete'"
        wait_until("the next page has loaded", lambda: self.driver.execute_script(loaded))

    def audit(self, name: str) -> None:
        """Checks the page at 360 px against WCAG AA and for sideways scrolling. Saves NAME.png and NAME-360.png."""
        self._resize(DESKTOP_PIXELS)  # A new tab has a size of its own.
        self._picture(name)
        table = self._spoken_cells() if self.texts(".cards") else None
        if table:
            self._run_axe(f"{name}, wide")
        self._resize(PHONE_PIXELS)
        self._picture(f"{name}-{PHONE_PIXELS}")
        overflow = "return document.documentElement.scrollWidth - document.documentElement.clientWidth"
        check(f"{name}: fits {PHONE_PIXELS} px", self.driver.execute_script(overflow), 0)
        if table:
            check(f"{name}: records are cards with labels", self.driver.execute_script(FAULTY_CELLS), [])
            check(f"{name}: screen readers get the same {len(table)} cells", self._spoken_cells(), table)
        self._run_axe(name)
        self._resize(DESKTOP_PIXELS)

    @contextlib.contextmanager
    def phone(self) -> Iterator[None]:
        """Makes the window 360 px wide for its body."""
        self._resize(PHONE_PIXELS)
        yield
        self._resize(DESKTOP_PIXELS)

    def _spoken_cells(self) -> list[tuple[str, str]]:
        """The role and the name of each cell and heading of the page's tables, as a screen reader gets them."""
        nodes = self.driver.execute_cdp_cmd("Accessibility.getFullAXTree", {})["nodes"]
        return sorted(
            (node["role"]["value"], " ".join(node["name"]["value"].split()))
            for node in nodes
            if not node["ignored"] and node["role"]["value"] in ("columnheader", "rowheader", "cell")
        )

    def _run_axe(self, name: str) -> None:
        axe = Axe(self.driver)
        axe.inject()
        results = axe.run(options={"runOnly": {"type": "tag", "values": ["wcag2a", "wcag2aa", "wcag21aa"]}})
        # HTML allows a div around a dt and its dd, which this release of axe does not know.
        is_grouped = "return document.querySelector(arguments[0]).matches('dl > div > *')"
        violations = [
            (rule["id"], node["html"])
            for rule in results["violations"]
            for node in rule["nodes"]
            if rule["id"] != "dlitem" or not self.driver.execute_script(is_grouped, node["target"][0])
        ]
        check(f"{name}: passes {len(results['passes'])} rules of axe, and breaks none", violations, [])

    def _resize(self, width: int) -> None:
        # A window cannot be made as narrow as a telephone.
        metrics = {"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": False}
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)

    def _picture(self, name: str) -> None:
        if self._pictures:
            self._pictures.mkdir(parents=True, exist_ok=True)
            picture = self.driver.execute_cdp_cmd("Page.captureScreenshot", {"captureBeyondViewport": True})
            (self._pictures / f"{name}.png").write_bytes(base64.b64decode(picture["data"]))


class Rig(contextlib.ExitStack):
    """Reads the command line, and owns a test's folder and processes until the end of its `with`."""

    def __init__(self) -> None:
        super().__init__()
        parser = argparse.ArgumentParser(prog=f"Tests/HTTP/Browser/run {Path(sys.argv[0]).stem}")
        parser.add_argument("--programs", type=Path, default=ROOT / ".build-tests/debug", metavar="DIR")
        parser.add_argument("--pictures", type=Path, metavar="DIR", help="save screenshots there")
        arguments = parser.parse_args()
        self.programs: Path = arguments.programs.resolve()
        self.pictures: Path | None = arguments.pictures
        for program in "kho", "khod", "kho-http":
            if not (self.programs / program).exists():
                parser.error(f"{self.programs} has no {program}: build it, or name another folder with --programs")
        signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="kho-browser.")))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("KHO_")} | {
            "PATH": f"{self.programs}:{os.environ['PATH']}",
            "KHO_CONTEXT_FILE": str(self.folder / "contexts.toml"),
            "KHO_LANG": "en",
        }
        self._next_port = int(os.environ.get("KHO_PORT", 17400))

    def ports(self, count: int = 1) -> int:
        """The first of `count` consecutive ports that the test has not used yet."""
        self._next_port += count
        return self._next_port - count

    def kho(self, *arguments: str, stdin: str = "") -> str:
        """Runs `kho` in the folder, and returns its standard output. Raises if it fails."""
        return self._run_kho(arguments, stdin).stdout

    def start_kho(self, *flags: str) -> tuple[int, str]:
        """Runs `kho start` in `kho-data`. Returns its first port, and all that it has printed."""
        port = self.ports(20)
        started = self._run_kho(("start", "--background", "--port", str(port), *flags), "")
        self.callback(self.kho, "stop")
        return port, started.stdout + started.stderr

    def serve(self, name: str, port: int, *command: str) -> subprocess.Popen[bytes]:
        """Starts a server in the folder, with its output in NAME.log, and waits until it listens."""
        log = self.folder / f"{name}.log"
        with log.open("ab") as output:
            # Apache signals its whole process group when it stops.
            server = subprocess.Popen(
                command, cwd=self.folder, env=self.environment, stdout=output, stderr=output, process_group=0
            )
        self.callback(server.wait)
        self.callback(server.terminate)
        wait_until(f"{name} listens on port {port}", lambda: server.poll() is not None or is_listening(port))
        if server.poll() is not None:
            raise RuntimeError(f"{name} has exited with status {server.returncode}:\n{log.read_text()}")
        return server

    def browser(self) -> Browser:
        """Starts another browser."""
        browser = Browser(self.pictures)
        self.callback(browser.driver.quit)
        return browser

    def _run_kho(self, arguments: tuple[str, ...], stdin: str) -> subprocess.CompletedProcess[str]:
        ended = subprocess.run(
            ["kho", *arguments], cwd=self.folder, env=self.environment, input=stdin, capture_output=True, text=True
        )
        if ended.returncode != 0:
            raise RuntimeError(f"kho {' '.join(arguments)} has exited with status {ended.returncode}:\n{ended.stderr}")
        return ended
