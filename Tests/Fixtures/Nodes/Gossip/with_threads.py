"""Broadcast by random gossip, with a thread per request and another that sleeps between rounds."""

import json
import random
import sys
import threading
import time

lock = threading.Lock()
messages = set()


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def gossip(name, peers):
    while True:
        time.sleep(random.uniform(0.1, 0.3))
        with lock:
            body = {"type": "gossip", "messages": list(messages), "sent_at": time.time()}
            send(name, random.choice(peers), body)


def handle(message):
    name = message["dest"]
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    with lock:
        if body["type"] == "gossip":
            messages.update(body["messages"])
            return
        if body["type"] == "init":
            peers = [peer for peer in body["node_ids"] if peer != name]
            threading.Thread(target=gossip, args=(name, peers), daemon=True).start()
        elif body["type"] == "broadcast":
            messages.add(body["message"])
        elif body["type"] == "read":
            reply["messages"] = list(messages)
        send(name, message["src"], reply)


for line in sys.stdin:
    threading.Thread(target=handle, args=(json.loads(line),)).start()
