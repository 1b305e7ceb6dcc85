#!/usr/bin/env python3
"""Compares netsplit's engine with ns-3's scheduler, and prints a table. Needs g++ and libns3-dev.

The two sides take turns, and simulate the same number of events. Each figure is the median of several
processes, of which we time only the first simulation, so that neither side gets to warm up.
"""

import argparse
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median

FOLDER = Path(__file__).resolve().parent
PROJECT = FOLDER.parent.parent
RUNS = 5
WORKLOADS = {
    "W1": "100 pairs play ping-pong",
    "W2": "1,000 nodes gossip, 1% loss",
    "W3": "200 groups reset timers",
    "W4": "five nodes exchange heartbeats",
}


def build_peer(folder):
    peer = Path(folder) / "ns3_peer"
    command = ["g++", "-std=c++17", "-O2", "-o", peer, FOLDER / "ns3_peer.cc", "-lns3-core"]
    try:
        subprocess.run(command, check=True)
    except (FileNotFoundError, subprocess.CalledProcessError):
        sys.exit("ns3.py: couldn't build ns3_peer.cc. Try: sudo apt-get install g++ libns3-dev")
    return peer


def build_benchmark():
    build = ["swift", "build", "-c", "release"]
    subprocess.run([*build, "--product", "netsplit-bench"], cwd=PROJECT, stdout=sys.stderr, check=True)
    folder = subprocess.check_output([*build, "--show-bin-path"], cwd=PROJECT, text=True).strip()
    return PROJECT / folder / "netsplit-bench"


def measure(*command):
    """Runs a command, and returns the name=number pairs that it prints."""
    pairs = (word.split("=") for word in subprocess.check_output(command, text=True).split())
    return {name: int(number) for name, number in pairs}


def compare(workload, benchmark, peer):
    """Returns the median speeds of netsplit and ns-3, in millions of events per second."""
    our_speeds = []
    their_speeds = []
    for _ in range(RUNS):
        ours = measure(benchmark, "events", workload, "--runs", "1")
        theirs = measure(peer, workload, str(ours["events"]))
        # The two sides draw different random numbers, so the counts can't be identical.
        if abs(ours["deliveries"] / theirs["deliveries"] - 1) > 0.005:
            sys.exit(f"ns3.py: the two sides did different work in {workload}: {ours} and {theirs}")
        our_speeds.append(ours["cold_events_per_s"] / 1e6)
        their_speeds.append(theirs["cold_events_per_s"] / 1e6)
    return median(our_speeds), median(their_speeds)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("benchmark", nargs="?", help="a release build of netsplit-bench (default: build one)")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        peer = build_peer(folder)
        benchmark = arguments.benchmark or build_benchmark()
        print("| workload | netsplit | ns-3 | ratio |\n|---|---|---|---|")
        for workload, title in WORKLOADS.items():
            ours, theirs = compare(workload, benchmark, peer)
            print(f"| {workload}: {title} | {ours:.1f} | {theirs:.1f} | {ours / theirs:.1f} |", flush=True)


if __name__ == "__main__":
    main()
