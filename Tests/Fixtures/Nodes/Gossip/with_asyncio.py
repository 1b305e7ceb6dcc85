"""Broadcast by random gossip, on asyncio's event loop."""

import asyncio
import json
import random
import sys
import time

messages = set()


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


async def gossip(name, peers):
    while True:
        await asyncio.sleep(random.uniform(0.1, 0.3))
        body = {"type": "gossip", "messages": list(messages), "sent_at": time.time()}
        send(name, random.choice(peers), body)


async def main():
    reader = asyncio.StreamReader()
    loop = asyncio.get_running_loop()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    tasks = []  # The loop only keeps weak references.
    async for line in reader:
        message = json.loads(line)
        name = message["dest"]
        body = message["body"]
        if body["type"] == "gossip":
            messages.update(body["messages"])
            continue
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "init":
            peers = [peer for peer in body["node_ids"] if peer != name]
            tasks.append(asyncio.create_task(gossip(name, peers)))
        elif body["type"] == "broadcast":
            messages.add(body["message"])
        elif body["type"] == "read":
            reply["messages"] = list(messages)
        send(name, message["src"], reply)


asyncio.run(main())
