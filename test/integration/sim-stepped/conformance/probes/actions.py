"""What the probes of both Python variants do alike. See ../variant.ts."""

import os
import signal
import sys

from dissent import Store

print("noise at import")


class Raft:
    __slots__ = ("advance", "itself", "log", "peers", "vote")

    def __init__(self, term=1):
        def advance():
            nonlocal term
            term += 1

        self.advance, self.itself = advance, self
        self.log, self.peers, self.vote = list(range(100)), {}, "n2"

    def __getattr__(self, name):
        raise AssertionError("a trace must not run the node's code")


class Actions:
    """Each action returns what to log."""

    def __init__(self, io, start):
        self.io, self.given, self.values, self.refuses = io, start, Store(), False
        self.raft = Raft()
        for record in start["records"]:
            if isinstance(record, dict):
                io.log(self.act(record))

    def act(self, body):
        return body["nested"][0].hex() if isinstance(body, dict) else getattr(self, body)()

    def request(self, request):
        if self.refuses:
            return self.io.refuse(request["id"], "n2")
        self.values.apply(self.io, request)

    def start(self):
        nodes, records = (",".join(map(str, self.given[name])) for name in ("nodes", "records"))
        return f"{self.io.name} {nodes} {records} {self.given['options']['size']}"

    def change(self):
        self.raft.vote = None
        if log := self.raft.log:
            log.pop()
        else:
            log.clear()
        self.raft.peers.update(n2="x" * 99)
        self.raft.advance()

    def send(self):
        self.io.send("n2", "hello")

    def events(self):
        self.io.role("leader", 2)
        self.io.applied(3, "x")
        self.io.installed_snapshot(4)
        self.io.members(["n1", "n2"])

    def snapshot(self):
        self.values = Store(self.values.snapshot())

    def refuse(self):
        self.refuses = True

    def print(self):
        print("noise from print", file=sys.__stdout__)
        os.write(1, b"noise from descriptor\n")

    def bytes(self):
        self.io.send("n2", {"nested": [b"\0\xff\n"]})
        self.io.write({"nested": [bytearray(b"\0\xff\n")]})

    def signal(self):
        signal.signal(signal.SIGTERM, print)
        return "installed"

    def set(self):
        self.io.send("n2", {"votes": {1}})
