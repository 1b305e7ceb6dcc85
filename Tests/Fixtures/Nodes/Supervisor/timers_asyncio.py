"""Prints from several asyncio tasks, with real timers and randomness, and echoes its input."""

import asyncio
import random
import secrets
import sys
import time


async def tick(name):
    while True:
        await asyncio.sleep(random.uniform(0.05, 0.15))
        token = await asyncio.to_thread(secrets.token_hex)
        print("tick", name, time.time(), token, flush=True)


async def echo():
    loop = asyncio.get_running_loop()
    reader = asyncio.StreamReader()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    async for line in reader:
        await asyncio.sleep(random.uniform(0, 0.02))
        print("echo", line.decode().strip(), flush=True)


async def main():
    await asyncio.gather(echo(), *map(tick, "abc"))


asyncio.run(main())
