"""Tests of the site that `netsplit export --course` writes."""

import base64
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import SCRATCH, BrowserTest, netsplit
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

COURSE = Path(__file__).resolve().parents[2] / "Fixtures/SampleCourse"
BUILT_IN = COURSE.parents[2] / "lessons"
SITE = SCRATCH / "site"
LESSON = SITE / "lessons" / "split-brain.html"
PUZZLE = SITE / "lessons" / "servers.html"

OUTLINE = """## Chapters
1. Networks
## Track: Short
- unreliable-networks
- split-brain
## Track: Backward
- split-brain
- unreliable-networks
- servers
"""

PUZZLE_SOURCE = """---
id: servers
title: Servers
chapter: 1
minutes: 1
---
## buy · Buy servers
```scenario
system web-tiers
seed 1
nodes users web1 web2 web3 web4 web5 web6 web7 web8 db1 db2 lb1 lb2
set web 1
```
```do
allow: set
settings: web
values: web 1 2 5
reset: mine
```
```goal two
Run two servers: now >= 200ms and web == 2
lost: now >= 200ms and web == 5 -> "Too many. Press 0 to try again."
```
Two are enough.

```solution two
at 0s set web 2
at 500ms set web 5
until 600ms
```
"""


def setUpModule():
    lessons = SCRATCH / "site-lessons"
    lessons.mkdir()
    for pattern in ["*/*-unreliable-networks.lesson.md", "*/*-split-brain.lesson.md"]:
        shutil.copy(next(COURSE.glob(pattern)), lessons)
    shutil.copy(BUILT_IN / "challenges" / "lose-a-write.challenge.md", lessons)
    shutil.copy(BUILT_IN / "examples" / "raft-figure-8.scenario", lessons)
    shutil.copytree(BUILT_IN / "manual", lessons / "manual")
    (lessons / "outline.md").write_text(OUTLINE, encoding="utf-8")
    (lessons / "30-servers.lesson.md").write_text(PUZZLE_SOURCE, encoding="utf-8")
    netsplit("export", "--course", SITE, "--lessons", lessons)


class LinkTests(unittest.TestCase):
    def test_every_link_works_under_a_subpath_and_a_broken_one_is_reported(self):
        checker = COURSE.parents[1] / "Scripts/site-links"
        subprocess.run([checker, SITE], check=True, stdout=subprocess.DEVNULL)
        copy = shutil.copytree(SITE, SCRATCH / "broken-site")
        links = ["/index.html", "../index.html", "index.html#gone", "manual/keys.md"]
        (copy / "extra.html").write_text("".join(f'<a href="{link}"></a>' for link in links))
        result = subprocess.run([checker, copy], capture_output=True, text=True)
        self.assertEqual(result.returncode, 1)
        self.assertEqual([line.split()[1] for line in result.stderr.splitlines()], links)


class SiteTests(BrowserTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(self.script, "localStorage.clear()")

    def click(self, text):
        self.browser.find_element(By.XPATH, f"//button[text()='{text}']").click()

    def open_first_run(self):
        """Returns the lesson's first film, and the result of the prediction that it tests."""
        player = self.find(".run:not(.still) .netsplit-player")
        self.script("arguments[0].scrollIntoView()", player)
        return player, self.find(".result")

    def test_no_page_scrolls_sideways(self):
        pages = sorted(SITE.rglob("*.html"))
        self.assertEqual(len(pages), 12 + len(list(BUILT_IN.glob("manual/[a-z]*.md"))))
        for page in pages:
            for width in [375, 1280]:
                with self.subTest(page=page.name, width=width):
                    self.open(page, width=width, reduced_motion=True)
                    self.script("document.querySelectorAll('.folded').forEach((e) => (e.className = ''))")
                    self.script("document.querySelectorAll('details').forEach((d) => (d.open = true))")
                    root = self.find("html")
                    self.assertEqual(root.get_property("scrollWidth"), root.get_property("clientWidth"))

    def test_links_lead_from_the_index_to_a_lesson_and_the_glossary(self):
        self.open(SITE / "index.html", width=375)
        self.find(".button").click()
        self.find("[rel=next]").click()
        self.assertEqual(self.browser.current_url, LESSON.as_uri())
        self.click("Show the whole page")
        self.browser.find_element(By.LINK_TEXT, "epoch").click()
        self.assertEqual(self.find(":target dt").text, "epoch")

    def test_an_example_opens_partway_and_plays_on_to_its_next_caption(self):
        self.open(SITE / "index.html", reduced_motion=True)
        self.find(".masthead [href='examples.html']").click()
        self.find(".listing a").click()
        captions = [item.get_property("textContent") for item in self.find_all(".moments li")]
        shown = self.find(".player-caption")
        (index,) = [index for index, caption in enumerate(captions) if caption in shown.text]
        self.assertGreater(index, 0)
        self.find(".player-play").click()
        self.wait_until(lambda: captions[index + 1] in shown.text)

    def test_search_finds_examples_and_manuals(self):
        for query, path in [("ongaro figure 8", "examples/"), ("bubblewrap", "manual/")]:
            self.open(SITE / "search.html")
            self.find("input").send_keys(query)
            self.assertTrue(self.find_all(f"#results a[href^='{path}']"))

    def test_next_follows_the_track_that_the_reader_chose(self):
        self.open(SITE / "index.html", reduced_motion=True)
        tracks = self.find_all(".track")
        self.assertEqual([track.get_property("open") for track in tracks], [True, False, False])
        self.find("[data-track=Backward] summary").click()
        self.find("[data-track=Backward] a").click()
        for _ in range(2):
            (link,) = [link for link in self.find_all("[rel=next]") if link.is_displayed()]
            link.click()
        self.assertEqual(self.browser.current_url, PUZZLE.as_uri())

    def test_a_puzzle_shows_its_choices_its_losses_and_only_the_winning_moves(self):
        self.open(PUZZLE, reduced_motion=True)
        self.assertIn("1, 2 or 5", self.find(".choices").text)
        self.find(".pitfalls summary").click()
        self.assertRegex(self.find(".pitfalls li").text, r"to 5\.\sToo many\.$")
        self.assertEqual(len(self.find_all(".moves li")), 1)

    def test_printing_draws_every_picture_and_leaves_the_page_as_it_was(self):
        self.open(LESSON)
        state = """return [localStorage.length, document.querySelectorAll('.folded, [open]').length,
            Array.from(document.querySelectorAll('.netsplit-player'), (player) => player.dataset.frame)]"""
        before = self.script(state)
        pdf = SCRATCH / "lesson.pdf"
        pdf.write_bytes(base64.b64decode(self.browser.execute_cdp_cmd("Page.printToPDF", {})["data"]))
        subprocess.run(["pdfimages", pdf, SCRATCH / "printed"], check=True)
        # An empty frame has only a few shades, and so does an image's mask.
        pictures = [path for path in SCRATCH.glob("printed-*") if len(set(path.read_bytes())) > 100]
        self.assertEqual(len(pictures), len(self.find_all(".netsplit-player")))
        self.assertEqual(self.script(state), before)

    def test_a_quiz_gives_feedback_on_the_picked_option_without_javascript(self):
        command = "Emulation.setScriptExecutionDisabled"
        self.browser.execute_cdp_cmd(command, {"value": True})
        self.addCleanup(self.browser.execute_cdp_cmd, command, {"value": False})
        self.open(LESSON, width=375)
        self.assertEqual(self.find_all("canvas"), [])
        options = self.find(".quiz").find_elements(By.CSS_SELECTOR, ".option")
        feedback = [option.find_element(By.CSS_SELECTOR, ".feedback") for option in options]
        self.assertFalse(any(text.is_displayed() for text in feedback))
        for option, expected in zip(options, feedback):
            option.find_element(By.CSS_SELECTOR, "label").click()
            self.assertEqual([text for text in feedback if text.is_displayed()], [expected])

    def test_a_prediction_is_scored_when_its_run_ends(self):
        self.open(LESSON, width=375)
        pick = self.find(".prediction input[value='1']")
        pick.click()
        player, result = self.open_first_run()
        player.find_element(By.CSS_SELECTOR, ".player-play").click()
        self.wait_until(lambda: int(player.get_attribute("data-frame")) > 0)
        self.assertFalse(result.get_property("open"))

        player.find_element(By.CSS_SELECTOR, "canvas").send_keys(Keys.END)
        self.wait_until(lambda: self.find_all(".verdict.wrong"))
        self.assertEqual(self.find(".picked").get_attribute("data-option"), "1")
        self.assertFalse(pick.is_enabled())

    def test_a_run_does_not_give_away_an_unanswered_prediction(self):
        self.open(LESSON)
        self.click("Skip")
        player, result = self.open_first_run()
        player.find_element(By.CSS_SELECTOR, "canvas").send_keys(Keys.END)
        self.assertGreater(int(player.get_attribute("data-frame")), 0)
        self.assertFalse(result.get_property("open"))

    def test_an_answer_unfolds_what_follows_and_is_remembered(self):
        self.open(LESSON)
        self.assertFalse(self.find("#see").is_displayed())
        self.find(".prediction input[value='2']").click()
        self.browser.refresh()
        self.assertTrue(self.find(".prediction input[value='2']").is_selected())
        self.assertEqual([self.find(step).is_displayed() for step in ["#see", "#break"]], [True, False])
        self.open(SITE / "index.html", reduced_motion=True)
        self.assertIn("1 of", self.find("[data-page=split-brain] .progress").text)
        self.find("#start").click()
        self.click("Start over")
        self.wait_until(lambda: self.find_all("#see.folded"))

    def test_a_search_result_unfolds_its_lesson(self):
        self.open(SITE / "search.html")
        self.find("input").send_keys("patroni lock")
        self.find("#results a").click()
        self.assertTrue(self.find("#recap .rest h3").is_displayed())

    def test_a_challenge_plays_its_solution_before_explaining_it(self):
        self.open(SITE / "challenges.html")
        self.find(".listing a").click()
        self.assertFalse(self.find(".outcome").is_displayed())
        self.find(".solution > summary").click()
        self.wait_until(lambda: int(self.find(".solution .netsplit-player").get_attribute("data-frame")) > 0)
        self.assertTrue(self.find(".outcome").is_displayed())

    def test_the_front_page_opens_with_a_moving_picture(self):
        self.open(SITE / "index.html", width=375, height=667)
        self.wait_until(lambda: int(self.find(".netsplit-player").get_attribute("data-frame")) > 0)
