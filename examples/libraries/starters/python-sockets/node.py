"""A server around a library that has its own sockets and files. See docs/own-sockets.md."""

from dissent_server import Refused, Replica  # noqa: F401

replica = Replica()
# TODO: start a node of the library, on a thread if that blocks. It listens at replica.host and
# replica.port, and keeps its files in replica.dir. replica.number is its ID from 1. replica.peers
# has the number, host, port and address of the other nodes, and replica.cluster of all.

# TODO: pass each committed command to replica.apply, in order, on every node.


def propose(command: str) -> None:
    # TODO: propose the command. If the library did not take it, as on a follower, raise Refused.
    raise NotImplementedError("dissent-node/node.py does not propose commands yet")


# With asyncio, start the node in a coroutine, and end that with: await replica.serve_async(propose)
replica.serve(propose)
