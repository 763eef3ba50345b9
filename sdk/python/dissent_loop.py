"""The event loop of one incarnation of an async node. It needs no edits."""

from __future__ import annotations

import asyncio
import collections
import contextlib
import gc
import itertools
import math
import os
import random
import time
import traceback
import weakref
from typing import Any, NoReturn

import dissent
from dissent_clock import Clock

# More turns of the loop than this at one instant are polling, which must let time pass. A node
# that has polled once gets a lower limit, which saves CPU time.
_TURNS_FIRST, _TURNS_LATER = 10_000, 100
# A callback that reads the clock this often is waiting for it, but time passes only between turns.
_CLOCK_READS_MAX = 200_000
# A timer below the first delay gets the second, which is the resolution of a real selector.
# A task that polls with such sleeps would otherwise cost up to millions of turns per second.
_POLLING_DELAY, _SELECTOR_RESOLUTION = 1e-4, 1e-3
# The seconds between two searches for failed tasks that can no longer be awaited.
_SWEEP_INTERVAL = 0.5
# The normal results of faults.
_NETWORK_ERRORS = (asyncio.TimeoutError, OSError)

running: Loop | None = None  # The loop whose node is taking a step.
_immortal: list[object] = []  # Coroutines that ignored their closing. Collection would run them.


class _Numbered:
    """Sets of tasks, as in asyncio.wait, would otherwise have the order of their addresses."""

    def __init__(self, *args: Any, **options: Any) -> None:
        self._number: int = next(options["loop"].numbers)
        super().__init__(*args, **options)

    def __hash__(self) -> int:
        return self._number


class _Future(_Numbered, asyncio.Future[Any]):
    pass


class _Task(_Numbered, asyncio.Task[Any]):
    is_noted = False


def _describe(error: BaseException) -> str:
    return type(error).__name__ + dissent._place_in(traceback.extract_tb(error.__traceback__))


class _FailedTasks:
    """The tasks whose exception has not been retrieved.

    asyncio reports one when it is freed, and so can no longer be awaited. The cycle collector would
    do that at a time that does not repeat, so a task that outlives its step is held until a sweep.
    """

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._released: list[weakref.ref[_Task]] = []
        self._held: list[_Task] = []
        self.sweep_at = math.inf

    def release(self, task: _Task) -> None:
        gc.disable()
        self._released.append(weakref.ref(task))

    def hold(self) -> None:
        if not self._released:
            return
        self._held += [task for ref in self._released if (task := ref()) and task._log_traceback]
        self._released.clear()
        gc.enable()
        for task in self._held:
            if task._log_traceback and isinstance(task._exception, AssertionError):
                self._loop.failure = self._loop.failure or task._exception
        if self._held:
            self.sweep_at = min(self.sweep_at, self._loop.time() + _SWEEP_INTERVAL)

    def sweep(self) -> None:
        self._released += [weakref.ref(task) for task in self._held if task._log_traceback]
        self._held, self.sweep_at = [], math.inf
        if any(ref() for ref in self._released):
            gc.collect()
        self.hold()
        for task in self._held:
            if task._exception is not None and not task.is_noted:
                task.is_noted = True
                self._loop.note(
                    f"A task that is not awaited yet raised {_describe(task._exception)}"
                )


class Loop(asyncio.BaseEventLoop):
    """It is its own selector, which advances the clock."""

    _ready: collections.deque[asyncio.Handle]
    _scheduled: list[asyncio.TimerHandle]

    def __init__(self, io: dissent.IO, clock: Clock, seed: int) -> None:
        super().__init__()
        self.io, self.clock, self.numbers = io, clock, itertools.count()
        # Stands in for the operating system's randomness, whatever seed the library chooses.
        self.entropy: Any = random.Random(f"{io.name} {seed} {io.now}")
        self.failure: BaseException | None = None
        self._clock_reads = 0  # In this turn.
        self._selector, self._clock_resolution = self, 1e-6
        self._turns = 0
        self._turns_max = _TURNS_FIRST
        self._tasks: dict[_Task, None] = {}
        self._failed = _FailedTasks(self)
        self._lost: list[dict[str, Any]] = []
        self._notes: set[str] = set()
        self._signals: dict[int, bool] = {}
        self.job: object = None  # Identifies the executor's function that is running.
        # The end of each time.sleep that is not due yet, and the effects that followed it.
        self._sleeps: collections.deque[tuple[float, list[str]]] = collections.deque()
        self.set_task_factory(self._new_task)

    def time(self) -> float:
        return self.clock.time + self.count_read("loop.time")

    def call_at(self, when: float, *args: Any, **options: Any) -> asyncio.TimerHandle:  # type: ignore[override]
        if 0 < when - self.clock.time < _POLLING_DELAY:
            when = self.clock.time + _SELECTOR_RESOLUTION
        return super().call_at(when, *args, **options)

    def count_read(self, call: str) -> float:
        """Counts a reading of a clock, and returns the seconds to add to it.

        In a busy wait the clock races, so that the step ends and reports this limit. An endless
        loop that merely reads the clock never ends its step, and so fails.
        """
        self._clock_reads += 1
        if self._clock_reads < _CLOCK_READS_MAX:
            return 0
        if self._clock_reads == _CLOCK_READS_MAX:
            self.io._unsupported("call", f"{call} in a busy wait")
        return (self._clock_reads - _CLOCK_READS_MAX) / 1000

    def advance(self, now: int) -> None:
        """Moves to Dissent's time, and fires the timers on the way."""
        clock = self.clock
        if now == clock.now:
            return
        clock.set_now(now)
        self.io.now = now
        while self._sleeps and clock.is_due(self._sleeps[0][0]):
            dissent._effects += self._sleeps.popleft()[1]
        if self._sleeps:
            return
        self.io._effects = dissent._effects
        if self._scheduled and clock.is_due(self._scheduled[0].when()):
            self._run_until_idle()
        clock.reach_target()
        if self._failed.sweep_at <= clock.time:
            self.call_soon(self._failed.sweep)

    def settle(self) -> None:
        if self._ready and not self._sleeps:
            self._run_until_idle()

    def next_wake(self) -> float:
        """Returns the next value of `now` at which the node has work, or infinity."""
        if self._sleeps or self._ready:
            return self.clock.now_at(self._sleeps[0][0] if self._sleeps else 0)
        # The loop has dropped the cancelled timers at the head of its heap.
        return self.clock.now_at(self._scheduled[0].when()) if self._scheduled else math.inf

    def block(self, seconds: float) -> None:
        """Implements time.sleep: the node's later effects and its inputs wait until it ends."""
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        if seconds == 0:
            return
        if self.job:
            self.refuse("call", "time.sleep in an executor")
        self.clock.time += seconds
        if not self.clock.is_due(self.clock.time):
            self.io._effects = []
            self._sleeps.append((self.clock.time, self.io._effects))

    def _run_until_idle(self) -> None:
        global running
        running, self._turns = self, 0
        try:
            super().run_forever()
        finally:
            running = None
        self._failed.hold()
        if self.failure is not None and not self.io._is_muted:
            raise self.failure

    def select(self, timeout: float | None) -> None:
        self._turns += 1
        if self._clock_reads >= _CLOCK_READS_MAX:
            self.stop()
            return
        self._clock_reads = 0
        if timeout is None or not self.clock.is_due(self.clock.time + timeout):
            self.stop()
        elif self._turns > self._turns_max:
            self.stop()
            self._turns_max = _TURNS_LATER
        elif timeout > 0:
            self.clock.time += timeout
            self._turns = 0

    def _process_events(self, events: None) -> None:
        pass

    def _write_to_self(self) -> None:
        pass

    def create_future(self) -> asyncio.Future[Any]:
        return _Future(loop=self)

    def _new_task(self, loop: object, coroutine: object, /, **options: Any) -> _Task:
        task = _Task(coroutine, loop=loop, **options)
        self._tasks[task] = None
        task.add_done_callback(self._on_task_done)
        return task

    def _on_task_done(self, task: _Task) -> None:
        del self._tasks[task]
        if task._log_traceback:
            self._failed.release(task)

    def run_in_executor(self, executor: Any, func: Any, *args: Any) -> Any:  # type: ignore[override]
        async def inline() -> object:
            # to_thread passes a partial of Context.run.
            call: list[Any] = [func, *getattr(func, "args", []), *args]
            if len(call) > 1 and call[-2] is time.sleep:
                await asyncio.sleep(call[-1])
                return None
            self.job = object()
            try:
                return func(*args)
            finally:
                self.job = None

        return self.create_task(inline())

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        source = context.get("future")
        # The collector also reports plain futures, and the tasks of crashed nodes, at any time.
        if running is not self or self.io._is_muted or isinstance(source, _Future):
            return
        if isinstance(context.get("exception"), AssertionError):
            self.failure = self.failure or context["exception"]
        elif source is None:
            super().call_exception_handler(context)
        else:
            self._lost.append(context)
            self.call_soon(self._report_lost)

    def _report_lost(self) -> None:
        """Reports freed tasks in the order of their creation, which the collector does not keep."""
        self._lost.sort(key=lambda context: getattr(context["future"], "_number", 0))
        context = self._lost.pop(0)
        message = context["message"].replace(_Task.__name__, "Task")
        super().call_exception_handler({**context, "message": message})

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        """A real process survives these too. Dissent finds them in the node's log."""
        error, title = context.get("exception"), context.get("message", "")
        if error is None:
            self.note(title)
        elif isinstance(error, _NETWORK_ERRORS):
            self.note(f"Task exception was never retrieved (a network error): {_describe(error)}")
        elif not isinstance(error, asyncio.CancelledError):
            if "handle" in context:  # asyncio's title has addresses, which do not repeat.
                name = getattr(context["handle"]._callback, "__qualname__", "<unknown>")
                title = f"Exception in callback {name}()"
            lines = traceback.format_exception(type(error), error, error.__traceback__)
            self.io.log("".join([title, "\n", *lines]))

    def note(self, line: str) -> None:
        """Prints a line once to the node's log. Unlike an effect, it does not change the run."""
        if line not in self._notes:
            self._notes.add(line)
            text = f"dissent: output of {self.io.name}\n{line}\ndissent: output of any node\n"
            os.write(2, text.encode(errors="replace"))

    def add_signal_handler(self, sig: int, callback: object, *args: object) -> None:
        self._signals[sig] = True

    def remove_signal_handler(self, sig: int) -> bool:
        return self._signals.pop(sig, False)

    def close(self) -> None:
        """Does nothing: a library closes what new_event_loop has returned, which is this loop."""

    def refuse(self, what: str, call: str) -> NoReturn:
        self.io._unsupported(what, call)
        raise RuntimeError(f"an async node cannot use {call}")

    def crash(self) -> None:
        """Runs the `finally` blocks now and without effects, and not within another node's step."""
        global running
        self.io._is_muted, running, state = True, self, random.getstate()
        asyncio._set_running_loop(self)
        os.write(2, b"dissent: output of a crashed node\n")
        while self._tasks:
            coroutine: Any = self._tasks.popitem()[0].get_coro()
            with contextlib.suppress(BaseException):
                coroutine.close()
            if getattr(coroutine, "cr_frame", None):
                _immortal.append(coroutine)
        os.write(2, b"dissent: output of any node\n")
        asyncio._set_running_loop(None)
        running = None
        random.setstate(state)
        super().close()
