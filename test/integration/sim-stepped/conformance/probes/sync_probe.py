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


serve(Probe)
