"""The glue for a library on asyncio: see docs/async-nodes.md. It needs no edits.

Import it before the library, which may keep the clock functions that it finds. A node has the
methods receive(sender, body), whose result is the response to a call, request(request), and
optionally flush(). Each runs as a task, and one that raises crashes the node.
"""

import asyncio
import collections
import contextlib
import datetime
import inspect
import itertools
import os
import random
import sys
import threading
import time
import traceback

import dissent
from dissent import Store

__all__ = ["IO", "Store", "serve"]

_EPOCH_MS = 1_700_000_000_000
# Timers that are later than this, in seconds, fire only once, as after a pause of a real process.
_CATCH_UP = 0.2
# More turns of the loop than this at one instant are polling, which must let time pass.
_TURNS_MAX = 1000

_running = None  # The loop whose node is taking a step.
_immortal = []  # Coroutines that ignored their closing. The collector would run them again.


class IO(dissent.IO):
    def __init__(self, name: str, seed: int):
        super().__init__(name)
        self._calls, self._writes = {}, collections.deque()
        # A response to an earlier incarnation must match no call.
        self._ids = itertools.count(seed * 100_000)
        self._is_muted = False

    def _emit(self, kind: str, **fields) -> None:
        if not self._is_muted:
            super()._emit(kind, **fields)

    async def call(self, to: str, request, timeout: float = 1.0):
        """Raises asyncio.TimeoutError. The other node may get the request once, twice or never."""
        call_id = next(self._ids)
        self._calls[call_id] = _running.create_future()
        self.send(to, {"msg_id": call_id, "request": request})
        try:
            return await asyncio.wait_for(self._calls[call_id], timeout)
        finally:
            del self._calls[call_id]

    def write(self, record, replace: bool = False) -> asyncio.Future:
        """Appends a record, and completes once it is durable. The node's other tasks continue."""
        super().write_async(record, replace)
        self._writes.append(_running.create_future())
        return self._writes[-1]

    write_async = write

    def replace(self, record) -> asyncio.Future:
        return self.write(record, replace=True)

    def write_sync(self, record, replace: bool = False) -> None:
        """For storage that cannot await: all that the node does afterwards waits for the record."""
        (super().replace if replace else super().write)(record)


class _Numbered:
    """Sets of tasks, as in asyncio.wait, would otherwise have the order of their addresses."""

    def __init__(self, *args, loop, **options):
        self._number = next(loop.numbers)
        super().__init__(*args, loop=loop, **options)

    def __hash__(self):
        return self._number


class _Future(_Numbered, asyncio.Future):
    pass


class _Task(_Numbered, asyncio.Task):
    pass


class _Loop(asyncio.BaseEventLoop):
    """The event loop of one incarnation. It is its own selector, which advances the clock."""

    def __init__(self, io: IO):
        super().__init__()
        self.io, self.numbers, self.failure = io, itertools.count(), None
        self._selector, self._clock_resolution = self, 1e-6
        self._time = self._target = 1000.0
        self._turns, self._tasks, self._finished = 0, {}, []
        self.set_task_factory(_Loop._new_task)

    def time(self) -> float:
        return self._time

    def wall_time(self) -> float:
        return (_EPOCH_MS + self.io.now) / 1000 - (self._target - self._time)

    def advance(self, now: int) -> None:
        # The fault `clock` may set `now` back.
        self._target += max(0, now - self.io.now) / 1000
        self._time = max(self._time, self._target - _CATCH_UP)
        self.io.now = now
        if self._scheduled and self._scheduled[0].when() <= self._target:
            self.run_until_idle()
        self._time = self._target

    def run_until_idle(self) -> None:
        global _running
        _running, self._turns = self, 0
        try:
            self.run_forever()
        finally:
            _running = None
        finished, self._finished = self._finished, []
        for task in finished:
            # asyncio would report it only when the task is collected, which does not repeat.
            if task._log_traceback:
                self._report("Task exception was never retrieved", task.exception())
        if self.failure is not None and not self.io._is_muted:
            raise self.failure

    def select(self, timeout):
        self._turns += 1
        if timeout is None or self._time + timeout > self._target or self._turns > _TURNS_MAX:
            self.stop()
        elif timeout > 0:
            self._time, self._turns = self._time + timeout, 0

    def _process_events(self, events) -> None:
        pass

    def _write_to_self(self) -> None:
        pass

    def create_future(self):
        return _Future(loop=self)

    def _new_task(self, coroutine, **options):
        task = _Task(coroutine, loop=self, **options)
        self._tasks[task] = task
        task.add_done_callback(lambda _: self._finished.append(self._tasks.pop(task)))
        return task

    def run_in_executor(self, executor, function, *args):
        async def inline():
            return function(*args)

        return self.create_task(inline())

    def call_exception_handler(self, context) -> None:
        if "handle" in context:
            self._report("Exception in callback", context["exception"])

    def _report(self, title: str, error: BaseException) -> None:
        """A real process survives these too. Network errors are the normal result of faults."""
        if isinstance(error, AssertionError):
            self.failure = self.failure or error
        elif not isinstance(error, (asyncio.TimeoutError, asyncio.CancelledError, OSError)):
            lines = traceback.format_exception(type(error), error, error.__traceback__)
            self.io.log("".join([title, "\n", *lines]))

    def add_signal_handler(self, *_) -> None:
        pass

    def refuse(self, what: str, detail: str):
        ours = (os.path.dirname(os.__file__), __file__)
        frames = [
            f" at {frame.filename}:{frame.lineno}"
            for frame in traceback.extract_stack()
            if "-packages" in frame.filename or not frame.filename.startswith(ours)
        ]
        self.io._emit("unsupported", what=what, text=detail + frames[-1])
        self.io._is_muted = True
        raise RuntimeError(f"an async node cannot use {detail}")

    def crash(self) -> None:
        """Runs the `finally` blocks now and without effects, and not within another node's step."""
        global _running
        self.io._is_muted, _running, state = True, self, random.getstate()
        asyncio._set_running_loop(self)
        os.write(2, b"dissent: output of a crashed node\n")
        while self._tasks:
            coroutine = self._tasks.popitem()[0].get_coro()
            with contextlib.suppress(BaseException):
                coroutine.close()
            if getattr(coroutine, "cr_frame", None):
                _immortal.append(coroutine)
        os.write(2, b"dissent: output of any node\n")
        asyncio._set_running_loop(None)
        _running = None
        random.setstate(state)
        self.close()


async def _result_of(function, *args):
    result = function(*args)
    return await result if inspect.isawaitable(result) else result


def _complete(future, result=None) -> None:
    if future is not None and not future.done():
        future.set_result(result)


class _Incarnation:
    """An async node as a stepped node."""

    def __init__(self, stepped: dissent.IO, loop: _Loop, main, start: dict):
        self._stepped, self._loop, self._io = stepped, loop, loop.io
        self._node, self._early = None, []
        self._spawn(self._start, main, start)

    async def _start(self, main, start: dict) -> None:
        self._node = await _result_of(main, self._io, start)
        if self._node is None:
            raise TypeError("the function given to serve must return the node")
        for handler in self._early:
            self._spawn(*handler)

    def _spawn(self, *handler) -> None:
        async def guarded():
            try:
                await _result_of(*handler)
            except Exception as error:
                self._loop.failure = self._loop.failure or error

        self._loop.create_task(guarded())

    def _handle(self, *handler) -> None:
        if self._node is None:
            self._early.append(handler)
        else:
            self._spawn(*handler)

    async def _serve_call(self, sender: str, call: dict) -> None:
        response = await _result_of(self._node.receive, sender, call["request"])
        self._io.send(sender, {"in_reply_to": call["msg_id"], "response": response})

    def _settle(self) -> None:
        if self._loop._ready:
            self._loop.run_until_idle()

    def tick(self) -> None:
        self._settle()
        self._loop.advance(self._stepped.now)

    def receive(self, sender: str, body) -> None:
        self.tick()
        fields = list(body) if isinstance(body, dict) else None
        if fields == ["in_reply_to", "response"]:
            _complete(self._io._calls.get(body["in_reply_to"]), body["response"])
        elif fields == ["msg_id", "request"]:
            self._handle(self._serve_call, sender, body)
        else:
            self._handle(lambda: self._node.receive(sender, body))

    def request(self, request: dict) -> None:
        self.tick()
        self._handle(lambda: self._node.request(request))

    def synced(self) -> None:
        self.tick()
        _complete(self._io._writes.popleft())

    def flush(self) -> None:
        self._settle()
        if hasattr(self._node, "flush"):
            self._spawn(self._node.flush)
            self._settle()


def _patch(owner, name: str, virtual) -> None:
    real = getattr(owner, name)

    class Dispatcher:  # A function would become a method if a class stored it.
        def __call__(self, *args):
            return virtual(*args) if _running else real(*args)

    setattr(owner, name, Dispatcher())


def _install_clocks() -> None:
    clocks = {"time": _Loop.wall_time, "monotonic": _Loop.time, "perf_counter": _Loop.time}
    for name, clock in clocks.items():
        _patch(time, name, lambda clock=clock: clock(_running))
        _patch(time, f"{name}_ns", lambda clock=clock: int(clock(_running) * 1e9))
    real = datetime.datetime

    class AnyDatetime(type):
        def __instancecheck__(cls, value):
            return isinstance(value, real)

    class Datetime(real, metaclass=AnyDatetime):
        __slots__ = ()
        __module__, __qualname__ = "datetime", "datetime"  # For pickle.

        @classmethod
        def now(cls, tz=None):
            return cls.fromtimestamp(time.time(), tz)

        @classmethod
        def utcnow(cls):
            return cls.now(datetime.timezone.utc).replace(tzinfo=None)

    datetime.datetime = Datetime


def _install_random() -> None:
    """dissent.py seeds the module random."""
    _patch(os, "urandom", random.randbytes)
    _patch(random, "_urandom", random.randbytes)
    seed, as_completed = random.Random.seed, asyncio.as_completed
    random.Random.seed = lambda self, a=None, version=2: seed(
        self, random.getrandbits(64) if a is None else a, version
    )
    # It would start coroutines in the order of their addresses.
    asyncio.as_completed = lambda fs, **options: as_completed(
        [asyncio.ensure_future(one) for one in fs], **options
    )


_GUARDED = {
    "socket.__new__": "socket",
    "socket.getaddrinfo": "socket",
    "subprocess.Popen": "thread",
    "os.fork": "thread",
}


def _audit(event: str, args: tuple) -> None:
    if _running is None:
        return
    if event in _GUARDED:
        _running.refuse(_GUARDED[event], event.replace("__new__", "socket"))
    writes = event == "open" and args[2] & (os.O_WRONLY | os.O_RDWR)
    if (writes or event == "sqlite3.connect") and args[0] not in (":memory:", os.devnull, 2):
        _running.refuse("file", f"{event}({args[0]!r})")


def _guard(owner: type, name: str, detail: str) -> None:
    real = getattr(owner, name)

    def guarded(*args, **options):
        return _running.refuse("thread", detail) if _running else real(*args, **options)

    setattr(owner, name, guarded)


def _install_guards() -> None:
    sys.dont_write_bytecode = True  # A late import would look like a write of the library.
    sys.addaudithook(_audit)
    _guard(threading.Thread, "start", "threading.Thread")
    for name in ("call_soon", "call_soon_threadsafe", "call_at"):
        _guard(asyncio.SelectorEventLoop, name, "an event loop that was created outside the node")


def serve(main) -> None:
    """Runs all nodes. main(io, start) returns a node, and is called again after every crash."""
    loops = {}

    def start(stepped: dissent.IO, given: dict) -> _Incarnation:
        io = IO(stepped.name, given["seed"])
        io.now = stepped.now
        if io.name in loops:
            loops[io.name].crash()
        loops[io.name] = _Loop(io)
        return _Incarnation(stepped, loops[io.name], main, given)

    _install_guards()
    dissent.serve(start)
    os._exit(0)  # Without running the `finally` blocks of the nodes' tasks.


_install_clocks()
_install_random()
