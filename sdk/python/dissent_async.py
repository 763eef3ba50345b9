"""The glue for a library on asyncio: see docs/sdk-python.md. It needs no edits.

Import it before the library, which may keep the clock functions that it finds.
"""

from __future__ import annotations

import asyncio
import collections
import gc
import inspect
import itertools
import math
import os
from collections.abc import Awaitable, Callable
from typing import Any, Protocol

import dissent
import dissent_patches
from dissent import Request, Start, Store
from dissent_clock import Clock
from dissent_loop import Loop

__all__ = ["IO", "Client", "Node", "Request", "Start", "Store", "serve"]


class Node(Protocol):
    """One incarnation of a node. Each method runs as a task, and one that raises crashes the node.

    The result of receive is the response to a call. An optional flush() follows each batch.
    """

    def receive(self, sender: str, body: Any, /) -> object: ...
    def request(self, request: Request, /) -> object: ...


class Client(Protocol):
    """One of the program's own clients; see docs/own-clients.md.

    It may also have receive(sender, body), flush() and disconnected(node).
    """

    def request(self, request: Request, /) -> object: ...


class IO(dissent.IO):
    """A node's network and disk, with calls and with writes that can be awaited."""

    def __init__(self, name: str, seed: int) -> None:
        super().__init__(name)
        self._calls: dict[int, asyncio.Future[Any]] = {}
        self._callees: dict[int, str] = {}
        self._writes: collections.deque[asyncio.Future[None]] = collections.deque()
        # A response to an earlier incarnation must match no call.
        self._ids = itertools.count(seed * 100_000)

    async def call(self, to: str, request: object, timeout: float | None = 1.0) -> Any:
        """Raises asyncio.TimeoutError, or in a client ConnectionError.

        The other node may get the request once, twice or never.
        """
        call_id = next(self._ids)
        self._calls[call_id] = asyncio.get_running_loop().create_future()
        self._callees[call_id] = to
        self.send(to, {"msg_id": call_id, "request": request})
        try:
            return await asyncio.wait_for(self._calls[call_id], timeout)
        finally:
            del self._calls[call_id], self._callees[call_id]

    def write(self, record: object, replace: bool = False) -> asyncio.Future[None]:  # type: ignore[override]
        """Appends a record, and completes once it is durable. The node's other tasks continue."""
        super().write_async(record, replace)
        self._writes.append(asyncio.get_running_loop().create_future())
        return self._writes[-1]

    write_async = write  # type: ignore[assignment]

    def replace(self, record: object) -> asyncio.Future[None]:  # type: ignore[override]
        return self.write(record, replace=True)

    def write_sync(self, record: object, replace: bool = False) -> None:
        """For storage that cannot await: all that the node does afterwards waits for the record."""
        (super().replace if replace else super().write)(record)


async def _result_of(function: Callable[..., Any], *args: Any) -> Any:
    result = function(*args)
    return await result if inspect.isawaitable(result) else result


def _complete(future: asyncio.Future[Any] | None, result: object = None) -> None:
    if future is not None and not future.done():
        future.set_result(result)


class _Incarnation:
    """An async node as a stepped node."""

    def __init__(
        self, stepped: dissent.IO, io: IO, loop: Loop, main: Callable[..., Any], start: Start
    ) -> None:
        self._stepped, self._loop, self._io = stepped, loop, io
        self._node: Any = None
        self._early: list[tuple[Any, ...]] = []  # Handlers that wait for the end of the start.
        self._wake_at = math.inf  # The time of the outstanding `timer` effect.
        self._spawn(self._start, main, start)

    async def _start(self, main: Callable[..., Any], start: Start) -> None:
        self._node = await _result_of(main, self._io, start)
        if self._node is None:
            raise TypeError("the function given to serve must return the node")
        for handler in self._early:
            self._spawn(*handler)

    def _spawn(self, *handler: Any) -> None:
        async def guarded() -> None:
            try:
                await _result_of(*handler)
            except Exception as error:
                self._loop.failure = self._loop.failure or error

        self._loop.create_task(guarded())

    def _handle(self, *handler: Any) -> None:
        if self._node is None:
            self._early.append(handler)
        else:
            self._spawn(*handler)

    async def _serve_call(self, sender: str, call: dict[str, Any]) -> None:
        response = await _result_of(self._node.receive, sender, call["request"])
        self._io.send(sender, {"in_reply_to": call["msg_id"], "response": response})

    def tick(self) -> None:
        self._loop.settle()
        self._loop.advance(self._stepped.now)

    def wake(self) -> None:
        self._wake_at = math.inf
        self.tick()

    def receive(self, sender: str, body: Any) -> None:
        self.tick()
        fields = list(body) if isinstance(body, dict) else None
        if fields == ["in_reply_to", "response"]:
            _complete(self._io._calls.get(body["in_reply_to"]), body["response"])
        elif fields == ["msg_id", "request"]:
            self._handle(self._serve_call, sender, body)
        else:
            self._handle(lambda: self._node.receive(sender, body))

    def request(self, request: Request) -> None:
        self.tick()
        self._handle(lambda: self._node.request(request))

    def disconnected(self, node: str) -> None:
        self.tick()
        for call_id, call in self._io._calls.items():
            if self._io._callees[call_id] == node and not call.done():
                call.set_exception(ConnectionError(f"the connection to {node} broke"))
        if hasattr(self._node, "disconnected"):
            self._spawn(self._node.disconnected, node)

    def synced(self) -> None:
        self.tick()
        _complete(self._io._writes.popleft())

    def flush(self) -> None:
        self._loop.settle()
        if hasattr(self._node, "flush"):
            self._spawn(self._node.flush)
            self._loop.settle()
        at = self._loop.next_wake()
        if at < self._wake_at and not self._io._is_muted:
            self._wake_at = at
            self._stepped._emit("timer", at=at)


def serve(
    main: Callable[[IO, Start], Node | Awaitable[Node]],
    client: Callable[[IO, Start], Client | Awaitable[Client]] | None = None,
) -> None:
    """Runs all nodes. main(io, start) returns a node, and is called again after every crash.

    client(io, start) returns one of the program's own clients.
    """
    loops: dict[tuple[int, str], Loop] = {}

    def start(stepped: dissent.IO, given: Start) -> _Incarnation:
        io = IO(stepped.name, given["seed"])
        io.now = stepped.now
        key = stepped._key
        if key in loops:
            loops[key].crash()
        clock = Clock(io.now, given["seed"])
        loops[key] = Loop(io, clock, given["seed"])
        function = client if client and given.get("client") else main
        return _Incarnation(stepped, io, loops[key], function, given)

    dissent_patches.install_guards()
    gc.freeze()  # The loop's collections then skip the imported modules.
    gc.set_threshold(20_000)  # Frequent collections would mostly scan tasks that are still alive.
    dissent.serve(start, start if client else None)
    os._exit(0)  # Without running the `finally` blocks of the nodes' tasks.


dissent_patches.install()
