"""The glue between Dissent and a stepped node, for version 1 of docs/stepped-nodes.md.

It needs no edits. A node has the methods tick(), receive(sender, body) and request(request), and
with write_async also synced(). An optional flush() is called after each batch of its inputs.
"""

import json
import random
import sys
import traceback

_effects = []


class IO:
    """A node's network, disk and clock. Bodies and records are anything that JSON can encode."""

    def __init__(self, name: str):
        self.name = name
        self.now = 0  # In milliseconds.

    def _emit(self, kind: str, **fields) -> None:
        _effects.append(json.dumps({"type": kind, "node": self.name, **fields}))

    def send(self, to: str, body) -> None:
        self._emit("send", to=to, body=body)

    def write(self, record) -> None:
        """Appends a record. Whatever the node does afterwards waits until that is durable."""
        self._emit("write", record=record)

    def replace(self, record) -> None:
        """A write that also deletes all earlier records, atomically."""
        self._emit("write", record=record, replace=True)

    def write_async(self, record, replace: bool = False) -> None:
        """Delays nothing. synced() is called once for each such record, in order."""
        self._emit("write", record=record, replace=replace, **{"async": True})

    def respond(self, request_id: int, value=None) -> None:
        """Does nothing unless this node has received the request."""
        self._emit("respond", id=request_id, value=value)

    def refuse(self, request_id: int, leader=None) -> None:
        """Promises that the request will never take effect."""
        self._emit("refuse", id=request_id, leader=leader)

    def role(self, role: str, term: int) -> None:
        """Reports "leader", "candidate" or "follower", whether or not that has changed."""
        self._emit("role", role=role, term=term)

    def applied(self, index: int, value: str) -> None:
        """All nodes must report the same value for an index."""
        self._emit("apply", index=index, value=value)

    def installed_snapshot(self, index: int) -> None:
        self._emit("snapshot", index=index)

    def members(self, names) -> None:
        self._emit("members", members=list(names))

    def log(self, text: str) -> None:
        self._emit("log", text=text)


class Store:
    """A state machine for all key-value requests."""

    def __init__(self, snapshot: str = "[{}, {}]"):
        self._values, self._last_ids = json.loads(snapshot)

    def snapshot(self) -> str:
        return json.dumps([self._values, self._last_ids])

    def apply(self, io: IO, request: dict) -> None:
        """Executes a request and responds to it. Reads may also be applied outside the log."""
        if request["f"] != "read":
            client = str(request["client"])
            if request["id"] <= self._last_ids.get(client, 0):
                return  # The network may duplicate a forwarded request.
            self._last_ids[client] = request["id"]
        io.respond(request["id"], self._execute(request))

    def _execute(self, request: dict):
        f, key, value = request["f"], request["key"], request.get("value")
        old = self._values.get(key)
        matches = old == request.get("from")
        if f == "write" or (f == "cas" and matches):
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


def _step(running: dict, start, given: dict) -> None:
    name, kind = given["node"], given["type"]
    io, node = running.get(name, (IO(name), None))
    io.now = given["now"]
    try:
        if kind == "start":
            if given["version"] != 1:
                raise RuntimeError("this glue is for version 1 of the contract")
            running[name] = io, start(io, given)
        elif node is None:
            return
        elif kind == "message":
            node.receive(given["from"], given["body"])
        elif kind == "request":
            node.request(given["body"])
        elif kind != "flush" or hasattr(node, kind):
            getattr(node, kind)()
    except Exception:
        running.pop(name, None)
        io._emit("panic", text=traceback.format_exc())


def serve(start) -> None:
    """Runs all nodes. It calls start(io, input) for each of them, and again after every crash."""
    output, sys.stdout = sys.stdout, sys.stderr
    running, seeds = {}, {}
    for line in sys.stdin.buffer:
        batches = {}
        for given in json.loads(line):
            batches.setdefault(given["node"], []).append(given)
        for name, batch in batches.items():
            # The module random then follows each node's own seed.
            seeds[name] = batch[0]["seed"] << 32 if "seed" in batch[0] else seeds[name] + 1
            random.seed(seeds[name])
            for given in [*batch, {**batch[-1], "type": "flush"}]:
                _step(running, start, given)
        output.write(f"[{','.join(_effects)}]\n")
        output.flush()
        _effects.clear()
