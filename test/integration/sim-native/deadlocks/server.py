"""Responds to GET, and blocks each PUT on a lock."""

import asyncio
import sys

lock = asyncio.Lock()


async def put():
    await lock.acquire()  # waits


async def serve(reader, writer):
    while request := await reader.read(4096):
        if request.startswith(b"PUT"):
            await put()  # calls
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nnull")


async def main():
    await lock.acquire()
    await (await asyncio.start_server(serve, "127.0.0.1", sys.argv[1])).serve_forever()


asyncio.run(main())
