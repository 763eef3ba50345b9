"""A library that the test plays through stdin and stdout; see ../own-sockets.test.ts."""

import asyncio
import os
import sys
import threading

from dissent_server import Refused, Replica

replica = Replica()


async def propose(command):
    os.write(1, f"{command}\n".encode())
    if command.endswith("/refuse"):
        raise Refused
    if command.endswith("/fail"):
        raise TimeoutError("lost leadership")
    if command.endswith("/block"):
        await asyncio.sleep(3600)


threading.Thread(target=asyncio.run, args=[replica.serve_async(propose)], daemon=True).start()
for line in sys.stdin:
    call, text = line[:-1].split(" ")
    arguments = {"role": [text, 3], "persist": [], "apply": [text.encode()]}.get(call, [text])
    getattr(replica, call)(*arguments)
    os.write(1, f"{replica.snapshot()}\n".encode())
