"""Prints from several threads, with real timers and randomness, and echoes its input."""

import os
import queue
import random
import sys
import threading
import time
import uuid

lines = queue.Queue()


def tick(name):
    while True:
        time.sleep(random.uniform(0.05, 0.15))
        lines.put(f"tick {name} {time.time()} {uuid.uuid4()}")


def write():
    while True:
        try:
            print(lines.get(timeout=0.04), flush=True)
        except queue.Empty:
            print("quiet", os.getpid(), id(object()), hash("text"), file=sys.stderr)


threading.Thread(target=write, daemon=True).start()
for name in {"a", "b", "c"}:
    threading.Thread(target=tick, args=[name], daemon=True).start()
for line in sys.stdin:
    threading.Timer(random.uniform(0, 0.02), lines.put, [f"echo {line.strip()}"]).start()
