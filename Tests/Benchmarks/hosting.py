"""Measures how fast a hosted class's keys are answered, while one more student keeps running `:seek 10h`."""

import argparse
import itertools
import math
import random
import select
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "Scripts/Browser"))
from classroom import Classroom, Terminal, obstacle

TARGET_MS = 200
LESSONS = ["quorums", "split-brain", "cap-theorem", "two-phase-commit", "consistent-hashing"]
SEEKER_LINK = "scenario/raft"
PALETTE = "What you can do"
# Lessons animate, so output alone isn't an answer. Each key has an effect to wait for. The first entry
# answers any question and moves the lesson along, and the palette shows when that's done.
KEYS = [
    ("1\r:", lambda screen: PALETTE in screen),
    ("z", lambda screen: ":z" in screen),
    ("\x1b", lambda screen: PALETTE not in screen),
]


def connect(room, student, link):
    terminal = Terminal(room, room.login(student), "open=" + link)
    terminal.wait_for(" help ")
    # A browser answers netsplit's question about the terminal. Until then, Esc waits to see if it's the answer.
    terminal.press("\x1b[?1;2c")
    return terminal


def record(terminal, seconds):
    """Returns the output for a while, with the seconds that each piece took to arrive."""
    start = time.monotonic()
    pieces = []
    while (left := start + seconds - time.monotonic()) > 0:
        if select.select([terminal.socket], [], [], left)[0]:
            output = terminal.receive()
            assert output is not None, "a seat ended"
            pieces.append((time.monotonic() - start, output))
    return pieces


def watch(terminal, seconds):
    terminal.stream.feed(b"".join(output for _, output in record(terminal, seconds)))


def study(student, terminal, end):
    """Presses a key about once a second. The output is interpreted later, to leave the CPU alone."""
    pauses = random.Random(student)
    presses = []
    with terminal:
        for keys, is_answered in itertools.cycle(KEYS):
            if time.monotonic() > end:
                return terminal, presses
            terminal.press(keys)
            presses.append((is_answered, record(terminal, pauses.uniform(0.5, 1.5))))


def seek(room, terminal, end):
    """Starts over whenever a seek ends, and returns the seconds spent seeking."""
    seconds = 0
    while True:
        with terminal:
            terminal.press(":seek 10h\r")
            terminal.wait_for("Esc stops")
            while "Esc stops" in terminal.text and time.monotonic() < end:
                watch(terminal, 0.5)
                seconds += 0.5
        if time.monotonic() >= end:
            return seconds
        terminal = connect(room, "seeker", SEEKER_LINK)


def latencies(terminal, presses):
    """Yields each key's milliseconds, or infinity if it wasn't answered before the next key."""
    for is_answered, pieces in presses:
        is_waiting = not is_answered(terminal.text)
        latency = math.inf
        for seconds, output in pieces:
            terminal.stream.feed(output)
            if is_waiting and is_answered(terminal.text):
                is_waiting = False
                latency = seconds * 1000
        yield latency


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("netsplit", help="the path of a release build")
    parser.add_argument("--students", type=int, default=30)
    parser.add_argument("--seconds", type=int, default=60)
    options = parser.parse_args()
    if reason := obstacle():
        sys.exit(reason)
    students = [f"student{number}" for number in range(options.students)]
    everyone = students + ["seeker"]
    room = Classroom(options.netsplit, everyone)
    try:
        room.start()
        with ThreadPoolExecutor(len(everyone)) as pool:
            start = time.monotonic()
            list(pool.map(lambda student: room.get("/token", room.login(student)), everyone))
            print(f"Logging everyone in at once took {time.monotonic() - start:.1f} s.")
            links = itertools.cycle("lesson/" + lesson for lesson in LESSONS)
            terminals = [pool.submit(connect, room, student, next(links)) for student in students]
            terminals.append(pool.submit(connect, room, "seeker", SEEKER_LINK))
            # A connection that nobody reads misses ttyd's pings, and is dropped.
            while not all(terminal.done() for terminal in terminals):
                for terminal in [terminal.result() for terminal in terminals if terminal.done()]:
                    watch(terminal, 0.01)
                time.sleep(0.1)
            end = time.monotonic() + options.seconds
            seeker = pool.submit(seek, room, terminals.pop().result(), end)
            sittings = list(pool.map(lambda name, seat: study(name, seat.result(), end), students, terminals))
            print(f"A seek was running for {seeker.result():.0f} of {options.seconds} s.")
    finally:
        room.remove()
    results = [list(latencies(*sitting)) for sitting in sittings]
    for index, (keys, _) in enumerate(KEYS):
        own = sorted(latency for result in results for latency in result[index :: len(KEYS)])
        print(f"{keys!r}: median {own[len(own) // 2]:.0f} ms, {own.count(math.inf)} unanswered.")
    times = sorted(itertools.chain(*results))
    median, p95 = (times[math.ceil(share * len(times)) - 1] for share in [0.5, 0.95])
    print(f"{len(times)} keys: median {median:.0f} ms, p95 {p95:.0f} ms, {times.count(math.inf)} unanswered.")
    if seeker.result() < options.seconds / 2:
        sys.exit("That doesn't count, because the seek ran for less than half of the time.")
    if p95 > TARGET_MS:
        sys.exit(f"That misses the target of {TARGET_MS} ms.")


if __name__ == "__main__":
    main()
