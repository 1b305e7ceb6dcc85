#!/usr/bin/env python3
"""Times what people wait for, through the real program, and prints a table of CPU seconds. Needs Linux.

Given several builds, it runs them in turns. Each figure is a median. With --etcd, it also builds and times
etcd_peer.go, which needs golang-go and golang-etcd-server-dev.
"""

import argparse
import fcntl
import os
import pty
import select
import struct
import subprocess
import tempfile
import termios
import time
from contextlib import closing
from pathlib import Path
from statistics import median

FOLDER = Path(__file__).resolve().parent
BURST = "system replicated-kv\nclient u near n2\nevery 1ms from 1ms until 3s op u write k 1\nuntil 11s\n"
ASSIGNMENT = "netsplit assignment 1\nname week-3\nlesson what-is-a-distributed-system 10\nlesson storing-the-web 20\n"


def command_cost(home, *command):
    process = subprocess.Popen(command, cwd=home, env={"HOME": home}, stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    # Status 1 means that a guarantee broke.
    if os.waitstatus_to_exitcode(status) not in (0, 1):
        raise RuntimeError(f"{command} failed")
    return usage.ru_utime + usage.ru_stime


class Terminal:
    """The program on a 120x35 terminal."""

    def __init__(self, home, *command, settling=2):
        self.pid, self.screen = pty.fork()
        if self.pid == 0:
            fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("HHHH", 35, 120, 0, 0))
            os.execve(command[0], command, {"TERM": "xterm-256color", "LANG": "C.UTF-8", "HOME": home})
        self.watch(settling)

    def cpu_seconds(self):
        fields = Path(f"/proc/{self.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def watch(self, seconds):
        """Returns the CPU time that the program takes in that long."""
        start, end = self.cpu_seconds(), time.monotonic() + seconds
        while time.monotonic() < end:
            if select.select([self.screen], [], [], 0.05)[0]:
                os.read(self.screen, 1 << 16)
        return self.cpu_seconds() - start

    def wait_for(self, text):
        """Returns the CPU time that the program has taken by the time that it prints the text."""
        printed = b""
        while text.encode() not in printed:
            printed += os.read(self.screen, 1 << 16)
        return self.cpu_seconds()

    def press(self, keys):
        """Returns the CPU time that the keys take, including any work that they start in the background."""
        start = self.cpu_seconds()
        os.write(self.screen, keys.encode())
        while self.watch(0.5) > 0.015:
            pass
        return self.cpu_seconds() - start

    def close(self):
        os.kill(self.pid, 9)
        os.waitpid(self.pid, 0)
        os.close(self.screen)


def run(scenario, *options):
    def measure(home, program):
        Path(home, "run.scenario").write_text(scenario)
        return command_cost(home, program, "run", "run.scenario", *options)

    return measure


def five_minutes(system, *options):
    return run(f"system {system}\nset workload on\nuntil 300s\n", *options)


def keys(arguments, timed, after=()):
    def measure(home, program):
        with closing(Terminal(home, program, *arguments.split())) as terminal:
            for earlier in after:
                terminal.press(earlier)
            return sum(terminal.press(step) for step in timed)

    return measure


def ten_seconds(*arguments):
    def measure(home, program):
        with closing(Terminal(home, program, *arguments)) as terminal:
            return terminal.watch(10)

    return measure


def replay_at_its_end(home, program):
    subprocess.run(
        [program, "play", "raft", "--plain"], input=b"seek 300s\n", env={"HOME": home}, stdout=subprocess.DEVNULL
    )
    with closing(Terminal(home, program, "replay", "last", "--at", "300s", settling=0)) as terminal:
        return terminal.wait_for("1500")


def many_moves(count):
    moves = ["crash n{}", "restart n{}", "isolate n{}", "heal"]
    lines = [f"at {1000 + 20 * i}ms {moves[i % 4].format(i // 4 % 5 + 1)}\n" for i in range(count)]
    return run(f"system raft\n{''.join(lines)}until {3000 + 20 * count}ms\n")


def stuck_writes(count):
    setup = "system quorum-kv\nnodes n1 n2 n3\nclient app near n1\nset w 3\nat 500ms crash n3\n"
    return run(f"{setup}every 10ms from 1s until {990 + 10 * count}ms op app write k v\nuntil {3000 + 10 * count}ms\n")


def stuck_backup(seconds):
    return keys("play primary-backup", [f":seek {seconds}s\r"], after=[" :seek 1s\r", ":isolate n2\r"])


def assignment(earlier_launches):
    def measure(home, program):
        Path(home, "week-3.txt").write_text(ASSIGNMENT)
        command = [program, "assignment", "week-3.txt", "--id", "ada", "--status"]
        return [command_cost(home, *command) for _ in range(earlier_launches + 1)][-1]

    return measure


PARTITION = [" :seek 5s\r", ":isolate leader\r"]
WAITS = {
    **{
        f"five minutes of `{system}`, no story": five_minutes(system, "--no-story")
        for system in ["raft", "kafka", "gfs", "dynamo", "web-tiers"]
    },
    "five minutes of `raft`, with its story": five_minutes("raft"),
    "20 keys in a lesson": keys("learn raft-leader-election --step coup", "12345" * 4),
    "the picture at the end of a five-minute recording of `raft`": replay_at_its_end,
    **{f"the story of {count:,} moves": many_moves(count) for count in [300, 3000]},
    **{f"{count:,} stuck writes": stuck_writes(count) for count in [250, 1000]},
    **{f"{seconds} s behind a stuck backup": stuck_backup(seconds) for seconds in [30, 300]},
    "3,000 requests in a burst, with the story": run(BURST),
    "`play raft`, `:seek 300s`": keys("play raft", [":seek 300s\r"], after=[" "]),
    "a minute with its leader cut off": keys("play raft", [":seek 65s\r"], after=PARTITION),
    "then `W`": keys("play raft", ["W"], after=[*PARTITION, ":seek 65s\r"]),
    "`play kafka`, a crash and `W` at 300 s": keys("play kafka", ["1c", "W"], after=[" :seek 300s\r"]),
    "`play paxos`, a crash at 300 s": keys("play paxos", ["2c"], after=[" :seek 300s\r"]),
    "a lost goal's diagnosis": keys("learn storing-the-web --step thrice", ["4c", "2c"]),
    "an assignment's first launch": assignment(0),
    "its later launches": assignment(1),
    "ten seconds of watching `raft`": ten_seconds("play", "raft"),
    "ten seconds in the menu": ten_seconds(),
}


def in_new_home(measure, program):
    with tempfile.TemporaryDirectory() as home:
        return measure(home, program)


def print_row(name, contenders, runs):
    rounds = [[in_new_home(*contender) for contender in contenders] for _ in range(runs)]
    print(f"| {name} | " + " | ".join(f"{median(costs):.2f}" for costs in zip(*rounds)) + " |", flush=True)


def print_story_ratios(programs):
    """Prints how many times as long a run takes with its story, at the median system and at worst."""

    def words(*command):
        return [line.split() for line in subprocess.check_output([programs[0], *command], text=True).splitlines()]

    def ratio(scenario, program):
        return in_new_home(run(scenario), program) / in_new_home(run(scenario, "--no-story"), program)

    systems = [line[0] for line in words("systems")]
    nodes = [next(line[1] for line in words("inspect", name) if line[:1] == ["Nodes:"]) for name in systems]
    for name, moves in [("no faults", ""), ("a crash", "at 5s crash {0}\nat 10s restart {0}\n")]:
        scenarios = [f"system {s}\nset workload on\n{moves.format(n)}until 20s\n" for s, n in zip(systems, nodes)]
        ratios = zip(*([ratio(scenario, program) for program in programs] for scenario in scenarios))
        print(f"| {name} | " + " | ".join(f"{median(r):.1f}, up to {max(r):.1f}" for r in ratios) + " |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", type=os.path.abspath, help="builds of netsplit")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--only", default="", metavar="TEXT", help="time the rows whose names contain this")
    parser.add_argument("--etcd", action="store_true", help="add a row for the last build's Raft, and etcd's")
    parser.add_argument("--stories", action="store_true", help="time every system with and without its story instead")
    arguments = parser.parse_args()
    if arguments.stories:
        return print_story_ratios(arguments.programs)
    for name, measure in WAITS.items():
        if arguments.only in name:
            print_row(name, [(measure, program) for program in arguments.programs], arguments.runs)
    if arguments.etcd:
        with tempfile.TemporaryDirectory() as folder:
            go = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
            subprocess.run(["go", "build", FOLDER / "etcd_peer.go"], cwd=folder, env=go, check=True)
            ours = (five_minutes("raft", "--no-story"), arguments.programs[-1])
            print_row("our Raft, and etcd's", [ours, (command_cost, f"{folder}/etcd_peer")], arguments.runs)


if __name__ == "__main__":
    main()
