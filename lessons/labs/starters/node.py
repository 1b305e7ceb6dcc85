#!/usr/bin/env python3
"""A node for netsplit or Maelstrom. Your part is at the bottom of the file.

A node reads JSON messages from stdin and writes them to stdout, one per line. Handlers, callbacks and
timers run one at a time, so you don't need locks, but none of them should sleep or wait.
"""

import collections
import heapq
import itertools
import json
import os
import select
import sys
import time

# Error codes. After TIMEOUT or CRASH, a request may still take effect. The others promise that it won't.
TIMEOUT = 0
NOT_SUPPORTED = 10
TEMPORARILY_UNAVAILABLE = 11
CRASH = 13
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22
TXN_CONFLICT = 30

Message = collections.namedtuple("Message", ["src", "body"])


def log(*values):
    """Use this instead of print, because stdout is reserved for messages."""
    print(*values, file=sys.stderr, flush=True)


class Timer:
    def __init__(self, action):
        self.action = action

    def cancel(self):
        self.action = None


class Node:
    """Speaks the protocol. A message of type "echo" goes to the method on_echo, and so on."""

    def __init__(self):
        self.id = None  # such as "n0"
        self.node_ids = []  # every node, in the same order everywhere
        self.peers = []  # every node but this one
        self._message_ids = itertools.count(1)
        self._callbacks = {}
        self._timer_ids = itertools.count()
        self._timers = []

    def start(self):
        """Runs once the node knows its ID and its peers. Override it to set your first timers."""

    def send(self, dest, body):
        """Sends a message, which the network may delay or lose."""
        sys.stdout.write(json.dumps({"src": self.id, "dest": dest, "body": body}) + "\n")
        sys.stdout.flush()

    def reply(self, request, body):
        """Answers a client's request, or a message that a peer sent with rpc."""
        self.send(request.src, {**body, "in_reply_to": request.body["msg_id"]})

    def reply_error(self, request, code, text):
        self.reply(request, {"type": "error", "code": code, "text": text})

    def rpc(self, dest, body, callback, timeout=1.0):
        """Sends a request, and calls back exactly once: with the reply's body, or with a TIMEOUT error."""
        message_id = next(self._message_ids)
        error = {"type": "error", "code": TIMEOUT, "text": f"{dest} didn't reply in time"}
        timer = self.after(timeout, lambda: self._finish_rpc(message_id, error))
        self._callbacks[message_id] = (callback, timer)
        self.send(dest, {**body, "msg_id": message_id})

    def after(self, seconds, action):
        """Calls action once after a delay, unless you cancel the Timer that this returns."""
        timer = Timer(action)
        heapq.heappush(self._timers, (time.monotonic() + seconds, next(self._timer_ids), timer))
        return timer

    def every(self, seconds, action):
        """Calls action at a fixed interval, for as long as the node runs."""

        def tick():
            self.after(seconds, tick)
            action()

        self.after(seconds, tick)

    def report(self, **state):
        """Shows values on this node's card in netsplit, as in report(role="leader", term=3)."""
        if os.environ.get("NETSPLIT") == "1":
            self.send("netsplit", {**state, "type": "state"})

    def on_init(self, request):
        self.id = request.body["node_id"]
        self.node_ids = request.body["node_ids"]
        self.peers = [name for name in self.node_ids if name != self.id]
        self.reply(request, {"type": "init_ok"})
        self.start()

    def run(self):
        """Handles messages and timers until stdin closes."""
        unfinished_line = b""
        while True:
            readable, _, _ = select.select([sys.stdin], [], [], self._run_due_timers())
            if not readable:
                continue
            # Bypass Python's buffer, which could hold lines that select doesn't know about.
            data = os.read(sys.stdin.fileno(), 65536)
            if not data:
                return
            *lines, unfinished_line = (unfinished_line + data).split(b"\n")
            for line in lines:
                envelope = json.loads(line)
                self._receive(Message(envelope["src"], envelope["body"]))

    def _receive(self, message):
        kind = message.body["type"]
        if self.id is None and kind != "init":
            return  # A peer started before we did.
        if "in_reply_to" in message.body:
            self._finish_rpc(message.body["in_reply_to"], message.body)
        elif hasattr(self, f"on_{kind}"):
            getattr(self, f"on_{kind}")(message)
        else:
            log(f"There's no handler for {kind}. Add a method named on_{kind}.")
            if "msg_id" in message.body:
                self.reply_error(message, NOT_SUPPORTED, f"no handler for {kind}")

    def _finish_rpc(self, message_id, body):
        if message_id in self._callbacks:
            callback, timer = self._callbacks.pop(message_id)
            timer.cancel()
            callback(body)

    def _run_due_timers(self):
        """Returns the seconds until the next timer, or None if there isn't one."""
        while self._timers:
            deadline, _, timer = self._timers[0]
            if timer.action and (delay := deadline - time.monotonic()) > 0:
                return delay
            heapq.heappop(self._timers)
            if timer.action:
                timer.action()
        return None


# ---------------------------------------- Your code starts here ----------------------------------------

# {{lab}}
