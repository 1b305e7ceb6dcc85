"""What the browser tests share: the program under test, a scratch folder and headless Chromium."""

import atexit
import functools
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.support.ui import WebDriverWait

# In seconds. It only catches hangs.
TIMEOUT = 120

SCRATCH = Path(tempfile.mkdtemp(prefix="netsplit-browser-"))
atexit.register(shutil.rmtree, SCRATCH, ignore_errors=True)


def netsplit(*arguments):
    """Runs the program in the scratch folder, away from the user's own files, and returns its output."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("XDG_")}
    environment["HOME"] = str(SCRATCH)
    command = [os.environ["NETSPLIT"], *map(str, arguments)]
    result = subprocess.run(command, cwd=SCRATCH, env=environment, capture_output=True, encoding="utf-8")
    if result.returncode != 0:
        raise AssertionError(f"{' '.join(command)} exited with {result.returncode}:\n{result.stderr}")
    return result.stdout


@functools.cache
def chromium():
    """Returns the browser, which all the tests share because it's slow to start."""
    options = webdriver.ChromeOptions()
    # Containers have no user namespaces for the sandbox, and very little shared memory.
    for argument in ["--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu"]:
        options.add_argument(argument)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL", "performance": "ALL"})
    browser = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
    browser.set_script_timeout(TIMEOUT)
    atexit.register(browser.quit)
    return browser


class BrowserTest(unittest.TestCase):
    """A test that also fails if a page logs an error or requests anything outside the scratch folder."""

    def setUp(self):
        self.browser = chromium()
        self.browser.get("about:blank")
        self.console_errors()
        self.requests()

    def tearDown(self):
        self.assertEqual(self.console_errors(), [])
        local = (SCRATCH.as_uri(), "data:", "chrome:")
        self.assertEqual([url for url in self.requests() if not url.startswith(local)], [])

    def open(self, path, *, width=1280, height=900, density=1, reduced_motion=False):
        """Loads a file in a window of the given size, in CSS pixels."""
        metrics = {"width": width, "height": height, "deviceScaleFactor": density, "mobile": False}
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)
        motion = {"name": "prefers-reduced-motion", "value": "reduce" if reduced_motion else "no-preference"}
        self.browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [motion]})
        self.browser.get(Path(path).as_uri())

    def find(self, selector):
        return self.browser.find_element(By.CSS_SELECTOR, selector)

    def find_all(self, selector):
        return self.browser.find_elements(By.CSS_SELECTOR, selector)

    def script(self, source, *arguments):
        return self.browser.execute_script(source, *arguments)

    def wait_until(self, condition):
        WebDriverWait(self.browser, TIMEOUT, poll_frequency=0.05).until(lambda _: condition())

    def console_errors(self):
        """Returns the errors and warnings logged since the last call."""
        entries = self.browser.get_log("browser")
        # Chromium has advice about performance for any test that reads a canvas's pixels.
        return [
            entry["message"]
            for entry in entries
            if entry["level"] in ("SEVERE", "WARNING") and "willReadFrequently" not in entry["message"]
        ]

    def requests(self):
        """Returns the URLs requested since the last call."""
        events = [json.loads(entry["message"])["message"] for entry in self.browser.get_log("performance")]
        sent = [event for event in events if event["method"] == "Network.requestWillBeSent"]
        return [event["params"]["request"]["url"] for event in sent]
