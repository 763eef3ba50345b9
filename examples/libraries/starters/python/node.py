"""A stepped node without replication: n1 serves everything. See docs/stepped-nodes.md."""

from dissent import IO, Store, serve


# TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
class Node:
    def __init__(self, io: IO, start: dict):
        self.io, self.store = io, Store()
        # TODO: create your algorithm from start["nodes"] and start["records"].
        for request in start["records"]:
            self.store.apply(io, request)
        if io.name == "n1":
            io.role("leader", 1)

    def tick(self) -> None:
        """TODO: advance its timers."""

    def receive(self, sender: str, body) -> None:
        """TODO: pass on what another node gave to io.send."""

    def request(self, request: dict) -> None:
        """TODO: propose the request, and apply it on every node once it is committed."""
        if self.io.name != "n1":
            return self.io.refuse(request["id"], "n1")
        self.io.write(request)
        self.store.apply(self.io, request)


serve(Node)
