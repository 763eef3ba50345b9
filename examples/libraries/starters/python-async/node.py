"""An async node without replication: n1 serves everything. See docs/stepped-nodes.md."""

from dissent_async import IO, Store, serve


# TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
class Node:
    def __init__(self, io: IO, store: Store):
        self.io, self.store = io, store

    async def receive(self, sender: str, body):
        """TODO: pass the message on, and return the response if it is a call."""

    async def request(self, request: dict) -> None:
        """TODO: propose the request, and apply it on every node once it is committed."""
        if self.io.name != "n1":
            return self.io.refuse(request["id"], "n1")
        await self.io.write(request)
        self.store.apply(self.io, request)

    def flush(self) -> None:
        """TODO: report its role and term."""
        self.io.role("leader" if self.io.name == "n1" else "follower", 1)


async def main(io: IO, start: dict) -> Node:
    # TODO: import your library below the glue, and start it from start["nodes"] and
    # start["records"]. Its transport calls io.call or io.send, and its storage io.write.
    store = Store()
    for request in start["records"]:
        store.apply(io, request)
    return Node(io, store)


serve(main)
