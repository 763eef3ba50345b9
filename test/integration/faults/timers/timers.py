"""The timed waits of Python; see timers.test.ts for the protocol."""

import asyncio
import os
import sys
import threading
import time

waits = {
    "sleep": time.sleep,
    "event": threading.Event().wait,
    "asyncio": lambda seconds: asyncio.run(asyncio.sleep(seconds)),
}


def repeat(kind):
    while True:
        start = time.monotonic()
        waits[kind](int(sys.argv[1]) / 1000)
        os.write(1, f"{kind} {(time.monotonic() - start) * 1000:.0f}\n".encode())


for name in sys.argv[2:]:
    threading.Thread(target=repeat, args=[name]).start()
os.write(1, b"ready\n")
