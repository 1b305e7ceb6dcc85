"""The runs that the tests export, and the screens that a terminal shows for them."""

import functools
import json
import re
from typing import NamedTuple

from harness import SCRATCH, netsplit

HOSTILE_NOTE = "</script><img src=x onerror=alert(1)>]]><!--&amp;"

RECORDING = f"""netsplit recording 2
run test
system raft
seed 1
1s partition n1 n2 | n3 n4 n5
2500ms heal
3s crash n3
note {json.dumps(HOSTILE_NOTE)}
4s reached
"""


@functools.cache
def export(extension):
    """Exports the recording in real time, and returns the path of the result."""
    recording = SCRATCH / "run.netsplit"
    recording.write_text(RECORDING, encoding="utf-8")
    path = SCRATCH / f"run.{extension}"
    netsplit("export", recording, "--to", extension, "--output", path, "--speed", "1")
    return path


class Cell(NamedTuple):
    character: str
    # The parameters of the escape sequence that set the cell's style.
    style: str


class Screen(NamedTuple):
    # In milliseconds of playback.
    start: int
    rows: list

    @property
    def text(self):
        return "\n".join("".join(cell.character for cell in row).rstrip() for row in self.rows)


@functools.cache
def terminal_screens():
    """Plays the asciicast, which shares no drawing code with the page or the SVG, and returns its screens."""
    header, *events = map(json.loads, export("cast").read_text(encoding="utf-8").splitlines())
    rows = [[Cell(" ", "0")] * header["width"] for _ in range(header["height"])]
    row, column, style = 0, 0, "0"
    screens = {}
    for seconds, code, output in events:
        if code != "o":
            continue
        for parameters, command, character in re.findall(r"\x1b\[([?\d;]*)(\w)|(.)", output):
            if command == "H":
                row, column = (int(number) - 1 for number in parameters.split(";"))
            elif command == "m":
                style = parameters
            elif character:
                rows[row][column] = Cell(character, style)
                column += 1
        screens[seconds] = Screen(round(seconds * 1000), [list(cells) for cells in rows])
    # The last event only moves the cursor out of the way.
    return list(screens.values())[:-1]
