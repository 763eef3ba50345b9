"""The probe of dissent.py."""

import random

from actions import Actions
from dissent import serve


class Finalized:
    def __del__(self):
        print("deleted")


class Probe(Actions):
    tick_count = flush_count = 0

    def receive(self, sender, body):
        if result := self.act(body):
            self.io.log(str(result))

    def tick(self):
        self.tick_count += 1

    def flush(self):
        self.flush_count += 1

    def synced(self):
        self.io.log("durable")

    def ticks(self):
        return f"{self.tick_count} {self.flush_count} {self.io.now}"

    def store(self):
        self.io.write(1)
        self.io.replace(2)

    def write(self):
        self.io.write_async(1)

    def random(self):
        return random.random()

    def finalizer(self):
        self.cycle = self, Finalized()

    def panic(self):
        raise ValueError("boom")


class Client:
    def __init__(self, io, _start):
        self.io = io

    def request(self, request):
        self.id = request["id"]
        self.io.send("n2", "ping")

    def receive(self, _sender, reply):
        self.io.respond(self.id, reply)

    def disconnected(self, node):
        if node == "n2":
            self.io.indeterminate(self.id, "disconnected")


serve(Probe, Client)
