"""Draws the same content as `netsplit-bench screen` with Textual, and measures the cost of a frame.

It shows five nodes as cards, their links, and thirty labeled messages that move in every frame. Cards update
ten times a second, and the other panels five times. Frames are drawn back to back at first, then at thirty per
second. At the end it prints cpu_ms_per_frame=N and live_cpu_ms_per_frame=N.

Usage: netsplit-bench screen --peer "python Tests/Benchmarks/textual_peer.py"
"""

import math
import os
import sys
import time

os.environ["TEXTUAL_FPS"] = "1000"  # the default of 60 would throttle the back-to-back frames

from rich.segment import Segment
from rich.style import Style
from textual.app import App, ComposeResult
from textual.containers import Horizontal, Vertical
from textual.strip import Strip
from textual.widget import Widget
from textual.widgets import Footer, Header, Static

FRAMES = 300
WARMUP = 30
RATE = 30
CARD = Style(color="cyan")
LINK = Style(dim=True)
MESSAGE = Style(color="green", bold=True)
NODES = [(30, 1), (58, 8), (46, 17), (14, 17), (2, 8)]


class Cluster(Widget):
    """A grid of cells, drawn line by line, which is the fast way in Textual."""

    frame = 0
    paint_count = 0
    drawn_frame = -1

    def on_resize(self) -> None:
        self.background = None

    def cells(self, width: int, height: int):
        if getattr(self, "background", None) is None or self.frame % 3 == 0:
            grid = [[(" ", None)] * width for _ in range(height)]
            for a in range(5):
                for b in range(a + 1, 5):
                    self.line(grid, NODES[a], NODES[b])
            for index, (x, y) in enumerate(NODES):
                self.card(grid, x, y, index)
            self.background = grid
        grid = [row[:] for row in self.background]
        for message in range(30):
            a, b = NODES[message % 5], NODES[(message * 3 + 1) % 5]
            progress = ((self.frame + message * 17) % 60) / 60
            x, y = a[0] + 8 + (b[0] - a[0]) * progress, a[1] + 2 + (b[1] - a[1]) * progress
            for offset, glyph in enumerate("►ack 2" if message % 2 else "►heartbeat 2"):
                if 0 <= int(y) < height and 0 <= int(x) + offset < width:
                    grid[int(y)][int(x) + offset] = (glyph, MESSAGE)
        return grid

    def line(self, grid, a, b) -> None:
        steps = int(math.dist(a, b))
        for step in range(steps):
            x = int(a[0] + 8 + (b[0] - a[0]) * step / steps)
            y = int(a[1] + 2 + (b[1] - a[1]) * step / steps)
            if 0 <= y < len(grid) and 0 <= x < len(grid[0]):
                grid[y][x] = ("⠒", LINK)

    def card(self, grid, x, y, index) -> None:
        bar = "█" * ((self.frame // 3 + index) % 10)
        lines = [f"╭─ n{index + 1} ── BACK ─╮", f"│ E2 {bar:░<10}│", "│ primary n2    │", "│ votes 0       │"]
        for dy, text in enumerate(lines + ["╰───────────────╯"]):
            for dx, glyph in enumerate(text):
                if 0 <= y + dy < len(grid) and 0 <= x + dx < len(grid[0]):
                    grid[y + dy][x + dx] = (glyph, CARD)

    def render_line(self, y: int) -> Strip:
        if y == 0 or self.drawn_frame != self.frame:
            if self.drawn_frame != self.frame:
                self.paint_count += 1
            self.grid = self.cells(self.size.width, self.size.height)
            self.drawn_frame = self.frame
        segments = []
        run = ""
        style = None
        for glyph, cell_style in self.grid[y]:
            if cell_style is not style:
                if run:
                    segments.append(Segment(run, style))
                run = ""
                style = cell_style
            run += glyph
        segments.append(Segment(run, style))
        return Strip(segments, self.size.width)


class Peer(App):
    CSS = """
    Cluster { width: 77; height: 24; border: round cyan; }
    #side { width: 1fr; height: 24; }
    .panel { border: round grey; height: 1fr; }
    #events { height: 5; border: round grey; }
    #timeline { height: 4; border: round grey; }
    """

    def compose(self) -> ComposeResult:
        yield Header()
        with Horizontal():
            yield Cluster()
            with Vertical(id="side"):
                yield Static(classes="panel", id="inspector")
                yield Static("No requests yet. Press i to send one.", classes="panel")
        yield Static(id="events")
        yield Static(id="timeline")
        yield Footer()

    def on_mount(self) -> None:
        self.frames = 0
        self.costs = []
        self.cluster = self.query_one(Cluster)
        self.inspector = self.query_one("#inspector", Static)
        self.events = self.query_one("#events", Static)
        self.timeline = self.query_one("#timeline", Static)
        self.call_after_refresh(self.draw_back_to_back)

    def draw_back_to_back(self) -> None:
        """Draws the next frame as soon as this one has been painted."""
        self.draw()
        if self.costs:
            self.frames = 0
            self.set_interval(1 / RATE, self.draw)
        else:
            self.call_after_refresh(self.draw_back_to_back)

    def draw(self) -> None:
        if self.frames == WARMUP:
            self.start_time = time.process_time()
            self.start_paint_count = self.cluster.paint_count
        if self.frames == FRAMES + WARMUP:
            paint_count = self.cluster.paint_count - self.start_paint_count
            self.costs.append((time.process_time() - self.start_time) * 1000 / paint_count)
            if len(self.costs) == 2:
                self.exit(self.costs)
            return
        self.frames += 1
        self.cluster.frame = self.frames
        self.cluster.refresh()
        if self.frames % 6 == 0:
            now = self.frames / RATE
            self.inspector.update(
                f"role        backup\nepoch       2\nlog         -\nprimary     n2\nvotes       0\n\nTimers\n"
                f"promote     {'█' * (self.frames % 12)}\n\nClock\nits own     {now:.3f}\n"
                f"Lamport     {self.frames}\nvector      [{self.frames},{self.frames},3,4,5]"
            )
            self.events.update(
                "\n".join(f"{now - i / 100:.3f} ◄ n{i + 1}→n2  ack epoch=2 count=0 round={self.frames}" for i in (2, 1, 0))
            )
            self.timeline.update(f"E1 {'█' * 8} E2 {'▓' * (self.frames // 6 % 90)}│\n·  E  !  2s     4s     6s")


if __name__ == "__main__":
    back_to_back, live = Peer().run()
    print(f"cpu_ms_per_frame={back_to_back:.3f} live_cpu_ms_per_frame={live:.3f}", file=sys.stdout)
