"""Somebody who uses the pages for stewards with the keyboard alone."""

from rig import Browser
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.keys import Keys

# The least number of Tabs from the focus to an element; negative if it comes earlier.
DISTANCE = """
const ends = [document.activeElement, arguments[0]], stop = 'a, button, select, textarea, [type=checkbox]:enabled';
const stops = Array.from(document.querySelectorAll('*'))
    .filter(each => ends.includes(each) || each.matches(stop) && each.checkVisibility());
return stops.indexOf(ends[1]) - stops.indexOf(ends[0]);
"""


class Person:
    """Reaches each control by Tab, so one that a keyboard cannot reach fails the test."""

    def __init__(self, browser: Browser, name: str = "") -> None:
        self.browser = browser
        self.name = name

    def type(self, selector: str, text: str) -> None:
        """Types into a control. Tab has selected the text that an input had."""
        driver, target = self.browser.driver, self.browser.find(selector)
        for _ in range(100):
            distance, keys = driver.execute_script(DISTANCE, target), ActionChains(driver)
            if distance == 0:
                keys.send_keys(text).perform()
                return
            if distance < 0:
                keys.key_down(Keys.SHIFT)
            keys.send_keys(Keys.TAB * abs(distance)).key_up(Keys.SHIFT).perform()
        raise AssertionError(f"Tab does not reach {selector} on {driver.title}")

    def enter(self, selector: str, text: str = "") -> None:
        """Presses Enter on a control, and waits for the next page."""
        with self.browser.navigation():
            self.type(selector, text + Keys.ENTER)

    def follow(self, end: str) -> None:
        """Follows the first link whose address ends so."""
        self.enter(f'a[href$="{end}"]:not(.language)')

    def press(self, step: str) -> None:
        """Presses a form's button."""
        self.enter(f'button[value="{step}"]:not([hidden])')

    def tick(self, name: str, *values: str) -> None:
        """Ticks or unticks boxes."""
        for value in values:
            self.type(f'input[name="{name}"][value="{value}"]', Keys.SPACE)

    def read(self, selector: str = "main") -> str:
        """The text of a part of the page."""
        return " ".join(self.browser.texts(selector))

    def look(self, name: str) -> None:
        """Audits the page under its language and this name."""
        self.browser.audit(f"{self.browser.find('html').get_attribute('lang')}-{name}")
