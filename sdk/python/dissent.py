"""The glue between Dissent and a stepped node, for version 1 of docs/stepped-nodes.md.

It needs no edits; see docs/sdk-python.md. Importing it redirects stdout to stderr.
"""

from __future__ import annotations

import binascii
import gc
import json
import os
import random
import sys
import traceback
from collections.abc import Callable, Iterable, Iterator
from io import TextIOWrapper
from typing import Any, Protocol

__all__ = ["IO", "Client", "Node", "Request", "Start", "Store", "serve"]

Request = dict[str, Any]
Start = dict[str, Any]
_Key = tuple[int, str]  # The cluster and the name of a node.

_BYTES_FIELD = "__bytes__"
_effects: list[str] = []
_crashed: list[object] = []  # The nodes that _free_crashed has yet to free.
_CRASHED_MAX = 256


class Node(Protocol):
    """One incarnation of a node. With write_async, it also needs synced().

    An optional flush() is called after each batch of its inputs.
    """

    def tick(self) -> object: ...
    def receive(self, sender: str, body: Any, /) -> object: ...
    def request(self, request: Request, /) -> object: ...


class Client(Protocol):
    """One of the program's own clients; see docs/own-clients.md.

    It may also have tick(), flush() and disconnected(node).
    """

    def receive(self, sender: str, body: Any, /) -> object: ...
    def request(self, request: Request, /) -> object: ...


def _take_stdout() -> int:
    """Returns a descriptor for the effects, so that a library may print to descriptor 1."""
    descriptor = os.dup(1)
    os.dup2(2, 1)
    if isinstance(sys.stdout, TextIOWrapper):  # A logger may have kept it.
        sys.stdout.reconfigure(line_buffering=True)
    sys.stdout = sys.stderr
    return descriptor


def _encode_bytes(value: object) -> dict[str, str]:
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError(f"JSON cannot encode the type {type(value).__name__}")
    return {_BYTES_FIELD: binascii.b2a_base64(bytes(value), newline=False).decode()}


def _decode_bytes(fields: dict[str, Any]) -> object:
    return binascii.a2b_base64(fields[_BYTES_FIELD]) if _BYTES_FIELD in fields else fields


_output = _take_stdout()
_encode = json.JSONEncoder(default=_encode_bytes).encode
_decode = json.JSONDecoder().decode
_decode_with_bytes = json.JSONDecoder(object_hook=_decode_bytes).decode


def _place_in(frames: Iterable[traceback.FrameSummary]) -> str:
    """Describes the innermost frame outside the glue and the standard library."""
    stem = os.path.splitext(__file__)[0]
    glue = [f"{stem}{part}.py" for part in ("", "_async", "_clock", "_loop", "_patches", "_trace")]
    skipped = (os.path.dirname(traceback.__file__), "<", *glue)
    for frame in reversed(list(frames)):
        file = frame.filename
        if not file.startswith(skipped) or ("-packages" in file and file not in glue):
            return f" at {file}:{frame.lineno}"
    return ""


class IO:
    """A node's network, disk and clock. Bodies and records are JSON values, and may hold bytes."""

    def __init__(self, name: str, cluster: int = 0) -> None:
        self.name = name
        self._key = cluster, name
        self.now = 0  # In milliseconds.
        self._is_muted = False
        self._effects = _effects

    def _emit(self, kind: str, **fields: object) -> None:
        if self._is_muted:
            return
        try:
            self._effects.append(_encode({"type": kind, "node": self.name, **fields}))
        except TypeError as error:
            self._unsupported("call", f"io.{kind} ({error})")
            raise

    def _unsupported(self, what: str, call: str) -> None:
        """Ends the test without a verdict. What the node does afterwards has no effects."""
        self._effects = _effects
        self._emit("unsupported", what=what, text=call + _place_in(traceback.extract_stack()))
        self._is_muted = True

    def send(self, to: str, body: object) -> None:
        self._emit("send", to=to, body=body)

    def write(self, record: object) -> None:
        """Appends a record. Whatever the node does afterwards waits until that is durable."""
        self._emit("write", record=record)

    def replace(self, record: object) -> None:
        """A write that also deletes all earlier records, atomically."""
        self._emit("write", record=record, replace=True)

    def write_async(self, record: object, replace: bool = False) -> None:
        """Delays nothing. synced() is called once for each such record, in order."""
        self._emit("write", record=record, replace=replace, **{"async": True})

    def respond(self, request_id: int, value: object = None) -> None:
        """Does nothing unless this node has received the request."""
        self._emit("respond", id=request_id, value=value)

    def refuse(self, request_id: int, leader: str | None = None) -> None:
        """Promises that the request will never take effect."""
        self._emit("refuse", id=request_id, leader=leader)

    def indeterminate(self, request_id: int, text: str | None = None) -> None:
        """Only for a client: the request may or may not take effect."""
        self._emit("indeterminate", id=request_id, text=text)

    def role(self, role: str, term: int) -> None:
        """Reports "leader", "candidate" or "follower", whether or not that has changed."""
        self._emit("role", role=role, term=term)

    def applied(self, index: int, value: str, request_id: int | None = None) -> None:
        """All nodes must report the same value for an index. The entry may hold a request."""
        held = {} if request_id is None else {"request": request_id}
        self._emit("apply", index=index, value=value, **held)

    def installed_snapshot(self, index: int) -> None:
        self._emit("snapshot", index=index)

    def members(self, names: Iterable[str]) -> None:
        self._emit("members", members=list(names))

    def log(self, text: str) -> None:
        self._emit("log", text=text)


class Store:
    """A state machine for all key-value requests."""

    def __init__(self, snapshot: str = "[{}, {}]") -> None:
        self._values, self._last_ids = json.loads(snapshot)

    def snapshot(self) -> str:
        return json.dumps([self._values, self._last_ids])

    def apply(self, io: IO, request: Request) -> None:
        """Executes a request and responds to it. Reads may also be applied outside the log."""
        if request["f"] != "read":
            client = str(request["client"])
            if request["id"] <= self._last_ids.get(client, 0):
                return  # The network may duplicate a forwarded request.
            self._last_ids[client] = request["id"]
        io.respond(request["id"], self._execute(request))

    def _execute(self, request: Request) -> object:
        f, key, value = request["f"], request["key"], request.get("value", "")
        old = self._values.get(key)
        matches = old == request.get("from")
        if f == "write" or (f == "cas" and matches) or (f == "decide" and old is None):
            self._values[key] = value
        elif f == "delete":
            self._values.pop(key, None)
        elif f == "add":
            self._values[key] = str(int(old or 0) + int(value))
        elif f == "append":
            self._values[key] = f"[{value}]" if old in (None, "", "[]") else f"{old[:-1]},{value}]"
        if f == "cas":
            return matches
        return None if f == "write" else self._values.get(key)


class _Generators:
    """Gives the module random a state for each node, which follows that node's seed."""

    def __init__(self) -> None:
        self._seed = random.seed
        self._seeds: dict[_Key, int] = {}
        self._states: dict[_Key, Any] = {}  # Of the nodes that have chosen a seed themselves.
        self._has_chosen = False

    def seed(self, a: Any = None, version: int = 2) -> None:
        """Replaces random.seed."""
        self._has_chosen = True
        self._seed(a, version)

    def enter(self, key: _Key, first: dict[str, Any]) -> None:
        if "seed" in first:
            self._states.pop(key, None)
        self._seeds[key] = first["seed"] << 32 if "seed" in first else self._seeds[key] + 1
        self._has_chosen = key in self._states
        if self._has_chosen:
            random.setstate(self._states[key])
        else:
            self._seed(self._seeds[key])

    def leave(self, key: _Key) -> None:
        if self._has_chosen:
            self._states[key] = random.getstate()


_generators = _Generators()
random.seed = _generators.seed


def _free_crashed() -> None:
    """A real crash runs no __del__, so what those print or emit must not count.

    Only a collection frees a node with cycles. That is slow, so it serves many nodes at once.
    """
    gc.collect()
    os.write(2, b"dissent: output of a crashed node\n")
    _crashed.clear()
    gc.collect()
    sys.stderr.flush()
    os.write(2, b"dissent: output of any node\n")


def _step(
    running: dict[_Key, tuple[IO, Node]],
    start: Callable[[IO, Start], Node],
    key: _Key,
    given: dict[str, Any],
) -> None:
    (cluster, name), kind = key, given["type"]
    io, node = running[key] if key in running and kind != "start" else (IO(name, cluster), None)
    io.now = given["now"]
    try:
        if kind == "start":
            _crashed.append(running.pop(key, None))
            if given.pop("cluster", None) is not None:
                io._emit("clusters")
            if given["version"] != 1:
                raise RuntimeError("this glue is for version 1 of the contract")
            running[key] = io, start(io, given)
        elif node is None:
            return
        elif kind == "message":
            node.receive(given["from"], given["body"])
        elif kind == "request":
            node.request(given["body"])
        elif kind == "disconnected":
            getattr(node, kind, lambda _: None)(given["from"])
        elif hasattr(node, kind) or not (kind == "flush" or name.startswith("c")):
            # A client need not have tick().
            getattr(node, kind)()
    except Exception:
        _crashed.append(running.pop(key, None))
        io._emit("panic", text=traceback.format_exc())


def _traced(running: dict[_Key, tuple[IO, Node]]) -> Callable[..., None]:
    """Returns _step with a trace, and adds stacks to the effects."""
    from dissent_trace import Tracer

    def node_of(key: _Key) -> object:
        node: Any = running[key][1] if key in running else None
        return node._node if type(node).__module__ == "dissent_async" else node

    tracer = Tracer(lambda effect: _effects.append(_encode(effect)), node_of)
    IO._emit = tracer.located(IO._emit)  # type: ignore[method-assign]
    return tracer.traced(_step)


def _arrivals() -> Iterator[list[bytes]]:
    """Yields the complete lines that have arrived together."""
    parts: list[bytes] = []
    while chunk := os.read(0, 1 << 16):
        parts.append(chunk)
        if b"\n" in chunk:
            *lines, rest = b"".join(parts).split(b"\n")
            parts = [rest]
            yield lines


def serve(
    start: Callable[[IO, Start], Node], client: Callable[[IO, Start], Client] | None = None
) -> None:
    """Runs all nodes. It calls start(io, input) for each of them, and again after every crash.

    It calls client(io, input) for each of the program's own clients.
    """
    output = os.fdopen(_output, "w")
    running: dict[_Key, tuple[IO, Node]] = {}
    step = _traced(running) if os.environ.get("DISSENT_TRACE") else _step

    def start_any(io: IO, given: Start) -> Any:
        if not given.get("client"):
            return start(io, given)
        if client is None:
            raise RuntimeError("serve has no second argument")
        io._emit("client")
        return client(io, given)

    def respond(line: str) -> str:
        batches: dict[_Key, list[dict[str, Any]]] = {}
        for given in (_decode_with_bytes if _BYTES_FIELD in line else _decode)(line):
            batches.setdefault((given.get("cluster", 0), given["node"]), []).append(given)
        for key, batch in batches.items():
            _generators.enter(key, batch[0])
            for given in [*batch, {"type": "flush", "now": batch[-1]["now"]}]:
                step(running, start_any, key, given)
            _generators.leave(key)
        response = f"[{','.join(_effects)}]\n"
        if len(_crashed) >= _CRASHED_MAX:
            _free_crashed()
        _effects.clear()
        return response

    for lines in _arrivals():
        output.write("".join([respond(line.decode()) for line in lines]))
        output.flush()
