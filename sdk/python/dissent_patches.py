"""Gives an async node its own clocks and random numbers, and refuses what would bypass Dissent.

It needs no edits. Code outside a node gets the original functions.
"""

from __future__ import annotations

import _thread
import asyncio
import copyreg
import datetime
import functools
import gc
import os
import random
import re
import signal
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

import dissent
import dissent_loop
from dissent_clock import Clock
from dissent_loop import Loop


def _patch(owner: object, name: str, virtual: Callable[..., Any]) -> None:
    """Within a node, the function becomes virtual(loop, *args)."""
    real = getattr(owner, name)

    def dispatch(*args: Any, **options: Any) -> Any:
        loop = dissent_loop.running
        return virtual(loop, *args, **options) if loop else real(*args, **options)

    class Builtin:  # A function would become a method if a class of the library stored it.
        __call__ = staticmethod(dispatch)

    setattr(owner, name, functools.wraps(real)(dispatch if isinstance(owner, type) else Builtin()))


def _patch_clock(name: str, read: Callable[[Clock], float]) -> None:
    def seconds(loop: Loop) -> float:
        return read(loop.clock) + loop.count_read(f"time.{name}")

    _patch(time, name, seconds)
    _patch(time, f"{name}_ns", lambda loop: int(seconds(loop) * 1e9))


def _patch_default(name: str, position: int, default: Callable[[], object]) -> None:
    """For a function of `time` whose last argument is by default the real date."""
    real = getattr(time, name)

    def virtual(_: Loop, *args: object) -> object:
        is_omitted = args[position:] in ((), (None,))
        return real(*args[:position], default()) if is_omitted else real(*args)

    _patch(time, name, virtual)


def _install_time() -> None:
    _patch_clock("time", Clock.read_date)
    _patch_clock("monotonic", Clock.read_monotonic)
    _patch_clock("perf_counter", Clock.read_monotonic)
    _patch(time, "sleep", Loop.block)
    for name in ("gmtime", "localtime", "ctime"):
        _patch_default(name, 0, time.time)
    _patch_default("asctime", 0, time.localtime)
    _patch_default("strftime", 1, time.localtime)
    wall = time.CLOCK_REALTIME
    _patch(time, "clock_gettime", lambda _, kind: time.time() if kind == wall else time.monotonic())
    _patch(time, "clock_gettime_ns", lambda _, kind: int(time.clock_gettime(kind) * 1e9))


def _install_today() -> None:
    """Later releases of Python read the system's clock in date.today, and not time.time."""
    patched = time.time
    time.time = lambda: 86_400.0
    follows = datetime.date.today().year == 1970
    time.time = patched
    if follows:
        return
    # A subclass in its place would not be the base of datetime, so this changes the class itself.
    members = gc.get_referents(vars(datetime.date))[0]
    dissent_loop._immortal.append(members["today"])  # Caches may still point to it.
    members["today"] = classmethod(lambda cls: cls.fromtimestamp(time.time()))
    (vars(sys).get("_clear_internal_caches") or vars(sys)["_clear_type_cache"])()


def _install_datetime() -> None:
    """datetime.now does not call time.time, and its class cannot be changed."""
    real = datetime.datetime

    class AnyDatetime(type):
        def __instancecheck__(cls, value: object) -> bool:
            return issubclass(type(value), cls)

        def __subclasscheck__(cls, other: type) -> bool:
            return type.__subclasscheck__(real if cls is Datetime else cls, other)

    class Datetime(datetime.datetime, metaclass=AnyDatetime):
        __slots__ = ()
        __module__, __qualname__ = "datetime", "datetime"  # For pickle.

        def __repr__(self) -> str:
            return ("datetime." if type(self) is Datetime else "") + super().__repr__()

        @classmethod
        def now(cls, tz: datetime.tzinfo | None = None) -> Any:
            return cls.fromtimestamp(time.time(), tz)

        @classmethod
        def utcnow(cls) -> Any:
            return cls.now(datetime.UTC).replace(tzinfo=None)

    Datetime.__name__ = "datetime"
    # Values such as datetime.min have the original class, which pickle no longer finds by its name.
    copyreg.pickle(real, lambda value: (Datetime, tuple(value.__reduce_ex__(4)[1])))
    vars(datetime)["datetime"] = Datetime


def _install_random() -> None:
    """dissent.py seeds the module random."""
    for owner, name in ((os, "urandom"), (os, "getrandom"), (random, "_urandom")):
        if hasattr(owner, name):
            _patch(owner, name, lambda loop, size, flags=0: loop.entropy.randbytes(size))
    real_seed, real_as_completed = random.Random.seed, asyncio.as_completed

    def seed(loop: Loop, generator: random.Random, a: Any = None, version: int = 2) -> None:
        real_seed(generator, loop.entropy.getrandbits(64) if a is None else a, version)

    def seed_module(loop: Loop, a: Any = None, version: int = 2) -> None:
        dissent._generators.seed(loop.entropy.getrandbits(64) if a is None else a, version)

    def as_completed(_: Loop, fs: Any, **options: Any) -> object:
        """The original would start coroutines in the order of their addresses."""
        return real_as_completed([asyncio.ensure_future(one) for one in fs], **options)

    _patch(random.Random, "seed", seed)
    _patch(random, "seed", seed_module)
    _patch(asyncio, "as_completed", as_completed)


def _guard(owner: object, name: str, what: str, call: str) -> None:
    _patch(owner, name, lambda loop, /, *_, **__: loop.refuse(what, call))


def _install_loops() -> None:
    for module in (asyncio, asyncio.events):
        _patch(module, "new_event_loop", lambda loop: loop)
    _guard(asyncio, "run", "call", "asyncio.run")
    _guard(asyncio.SelectorEventLoop, "__init__", "call", "asyncio.SelectorEventLoop")
    foreign = "an event loop that was created outside the node"
    for name in ("call_soon", "call_soon_threadsafe", "call_at", "run_until_complete"):
        _guard(asyncio.SelectorEventLoop, name, "thread", foreign)
    methods = {
        "call": ("run_forever", "run_until_complete", "connect_read_pipe", "connect_write_pipe"),
        "socket": ("add_reader", "add_writer", "sock_", "create_unix_"),
        "thread": ("subprocess_",),
    }
    for what, prefixes in methods.items():
        for name in dir(Loop):
            if name.startswith(prefixes):
                _guard(Loop, name, what, f"loop.{name}")


class _Lock:
    """Replaces threading.Lock, to refuse an executor's function that would wait for it.

    A real thread would get the lock later, but here its holder cannot run meanwhile. A task that
    waits for a lock blocks a real event loop too, so that remains a deadlock.
    """

    _create: Any = _thread.allocate_lock

    def __init__(self) -> None:
        self._lock = self._create()
        self._job: object = None

    def _is_held(self) -> bool:
        return bool(self._lock.locked())

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        loop = dissent_loop.running
        job = loop and loop.job
        if loop and job and job is not self._job and self._is_held():
            if not blocking or timeout == 0:
                return False
            loop.refuse("call", "a contended lock of threading in an executor")
        is_acquired: bool = self._lock.acquire(blocking, timeout)
        if is_acquired:
            self._job = job
        return is_acquired

    __enter__ = acquire

    def __exit__(self, *_: object) -> None:
        self._lock.release()

    def __getattr__(self, name: str) -> Any:
        return getattr(object.__getattribute__(self, "_lock"), name)


class _RLock(_Lock):
    """All jobs share one thread, so the original would admit a job while a task holds the lock."""

    _create = vars(_thread)["RLock"]

    def _is_held(self) -> bool:
        return bool(self._lock._is_owned())


def install() -> None:
    """Replaces the functions, before a library can import them by name."""
    _install_time()
    _install_today()
    _install_datetime()
    _install_random()
    _install_loops()
    vars(threading).update(Lock=_Lock, RLock=_RLock)
    _guard(threading.Thread, "start", "thread", "threading.Thread")
    _guard(threading.Condition, "wait", "call", "a blocking wait for a thread")
    for name in ("alarm", "setitimer"):
        _guard(signal, name, "call", f"signal.{name}")
    for name in ("mkfifo", "mknod"):  # They have no audit events.
        _guard(os, name, "file", f"os.{name}")


_AUDITED = {
    "socket.__new__": "socket",
    "socket.getaddrinfo": "socket",
    "subprocess.Popen": "thread",
    **dict.fromkeys(("os.fork", "os.forkpty", "os.exec", "os.posix_spawn", "os.system"), "thread"),
}
_IN_MEMORY = re.compile(r":memory:|file::memory:.*|file:.*[?&]mode=(memory|ro)\b.*|")
_OUTPUTS = (os.devnull, 1, 2, os.environ.get("ANTITHESIS_SDK_LOCAL_OUTPUT"))


def _opens_to_write(file: Any, _: object, flags: int) -> bool:
    name = os.fspath(file) if isinstance(file, os.PathLike) else file
    return bool(flags & (os.O_WRONLY | os.O_RDWR | os.O_CREAT)) and name not in _OUTPUTS


# By audit event: whether a call with these arguments changes a file.
_CHANGES_FILE: dict[str, Callable[..., bool]] = {
    "open": _opens_to_write,
    "sqlite3.connect": lambda database: not _IN_MEMORY.fullmatch(os.fsdecode(database)),
    "os.mkdir": lambda path, *_: not os.path.isdir(path),
    **{
        f"os.{name}": lambda *_: True
        for names in (
            ("rename", "remove", "rmdir", "link", "symlink", "truncate"),
            ("chmod", "chown", "utime", "setxattr", "removexattr"),
        )
        for name in names
    },
}


def _audit(event: str, args: tuple[Any, ...]) -> None:
    loop = dissent_loop.running
    if loop is None:
        return
    if event in _AUDITED:
        loop.refuse(_AUDITED[event], event.replace("__new__", "socket"))
    if event in _CHANGES_FILE and _CHANGES_FILE[event](*args):
        name = os.fsdecode(args[0]) if isinstance(args[0], bytes) else args[0]
        loop.refuse("file", f"{event}({name!r})")


def install_guards() -> None:
    """Detects sockets, files and processes. The hook would slow down the library's import."""
    sys.dont_write_bytecode = True  # A late import would look like a write of the library.
    sys.addaudithook(_audit)
