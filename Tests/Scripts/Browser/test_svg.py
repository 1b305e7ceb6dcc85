"""Loads exported SVG images, both on their own and inside an `<img>`."""

from exports import HOSTILE_NOTE, export, terminal_screens
from harness import SCRATCH, BrowserTest

# Returns the column, row and value of each visible character, going by where the browser put it.
VISIBLE_CHARACTERS = """
for (const animation of document.getAnimations()) {
  animation.pause();
  animation.currentTime = arguments[0];
}
const texts = Array.from(document.querySelectorAll("text"));
return texts.filter((text) => getComputedStyle(text).visibility === "visible").flatMap((text) =>
  Array.from(text.textContent, (character, index) => {
    const { x, y } = text.getStartPositionOfChar(index);
    return [Math.round(x / 20), Math.floor(y / 40), character];
  }));
"""


def is_typeset(character):
    """Whether a character is visible and sure to come from a font, unlike lines and blocks."""
    return " " < character < "─"


class SVGTests(BrowserTest):
    def assert_shows(self, screen, time):
        shown = [tuple(cell) for cell in self.script(VISIBLE_CHARACTERS, time) if is_typeset(cell[2])]
        expected = [
            (x, y, cell.character)
            for y, row in enumerate(screen.rows)
            for x, cell in enumerate(row)
            if is_typeset(cell.character)
        ]
        self.assertEqual(sorted(shown), sorted(expected), f"at {time} ms")

    def period(self):
        return self.script("return document.getAnimations()[0].effect.getTiming().duration")

    def test_frames_match_the_terminal_then_rest_and_loop(self):
        self.open(export("svg"))
        screens = terminal_screens()
        for screen in screens[::4]:
            self.assert_shows(screen, screen.start)
        self.assertGreaterEqual(self.period(), screens[-1].start + 2000)
        self.assert_shows(screens[-1], self.period() - 1)
        self.assert_shows(screens[0], self.period())

    def test_columns_line_up_in_a_narrower_font(self):
        self.open(export("svg"))
        self.script("document.documentElement.setAttribute('font-size', 29)")
        self.assert_shows(terminal_screens()[0], 0)

    def test_reduced_motion_shows_the_last_frame(self):
        self.open(export("svg"), reduced_motion=True)
        self.assertEqual(self.script("return document.getAnimations().length"), 0)
        self.assert_shows(terminal_screens()[-1], 0)

    def test_a_renderer_without_css_shows_the_last_frame(self):
        self.open(export("svg"))
        self.script("document.querySelector('style').remove()")
        self.assert_shows(terminal_screens()[-1], 0)

    def test_animates_inside_an_img(self):
        page = SCRATCH / "image.html"
        page.write_text(f'<!DOCTYPE html><img src="{export("svg").name}">', encoding="utf-8")
        self.open(page)
        self.assertGreater(self.find("img").get_property("naturalWidth"), 0)
        pictures = set()

        def has_moved():
            pictures.add(self.browser.get_screenshot_as_png())
            return len(pictures) >= 3

        self.wait_until(has_moved)

    def test_hostile_text_is_only_text(self):
        self.open(export("svg"))
        self.assertIn(HOSTILE_NOTE, self.script("return document.documentElement.textContent"))
        names = self.script("return Array.from(document.querySelectorAll('*'), (node) => node.localName)")
        self.assertEqual(set(names), {"svg", "title", "style", "rect", "g", "path", "text"})
