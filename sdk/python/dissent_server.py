"""Makes a key-value server of a library that has its own sockets, files and timers.

It needs no edits; see docs/own-sockets.md.
"""

from __future__ import annotations

import os
import queue
import re
import socket
import sys
import threading
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import NamedTuple, NoReturn
from urllib.parse import unquote_to_bytes

Propose = Callable[[str], object]

_PROBE_INTERVAL_S = 0.1
# F/CLIENT.REQUEST/KEY/VALUE/TO, with percent-encoded keys and JSON values.
_COMMAND = re.compile(
    r"(read|delete|probe|write|add|cas)/(\d+)\.(\d+)/([^/]*)(?:/([^/]*))?(?:/([^/]*))?"
)
# The count comes last, so that a truncated snapshot is unreadable.
_SNAPSHOT = re.compile(r"(?:v/[^/,]*/[^/,]*,|c/\d+/\d+,)*\d+\.")


class Refused(Exception):
    """The library did not take the command, and will never commit it.

    Any other exception leaves the outcome of a proposal indeterminate.
    """


class Member(NamedTuple):
    """A node of the cluster, whose number counts from 1."""

    number: int
    host: str
    port: int

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"


def _member(number: str, address: str) -> Member:
    host, _, port = address.rpartition(":")
    return Member(int(number), host, int(port))


def _text(data: object) -> str:
    if isinstance(data, (bytes, bytearray)):
        return data.decode(errors="replace")
    return str(data or "")


def _log(event: str) -> None:
    """One write, so that the library's own output cannot split the line."""
    os.write(2, f"event: {event}\n".encode())


def _error(kind: str, cause: str) -> bytes:
    return " ".join([f"-{kind}", *cause.split()]).encode()


class _Store:
    def __init__(self, snapshot: str = "") -> None:
        if snapshot and not _SNAPSHOT.fullmatch(snapshot):
            # The library might catch an exception, and go on with its old state.
            os.write(2, b"fatal: the snapshot is damaged\n")
            os._exit(1)
        *fields, count = [field.split("/") for field in (snapshot[:-1] or "0").split(",")]
        self.applied = int(count[0])
        self.values = {key: value for kind, key, value in fields if kind == "v"}
        # The last request of each client.
        self.requests = {client: int(last) for kind, client, last in fields if kind == "c"}

    def execute(self, f: str, key: str, value: str, to: str) -> bytes:
        old = self.values.get(key, "null")
        if f == "read":
            return self.read(key)
        if f == "cas" and old != value:
            return b":0"
        if f == "delete":
            self.values.pop(key, None)
        elif f == "add":
            self.values[key] = str(int(self.values.get(key, 0)) + int(value))
        else:
            self.values[key] = to if f == "cas" else value
        return b":1"

    def read(self, key: str) -> bytes:
        if key not in self.values:
            return b"$-1"
        value = unquote_to_bytes(self.values[key])
        return b"$%d\r\n%s" % (len(value), value)

    def snapshot(self) -> str:
        values = [f"v/{key}/{value}," for key, value in self.values.items()]
        requests = [f"c/{client}/{last}," for client, last in self.requests.items()]
        return f"{''.join(values + requests)}{self.applied}."


class Replica:
    """This process's state machine, and the endpoint of its clients. Create only one.

    The library must listen at `address`, which is `host` and `port`. `dir` is the data directory,
    and also the working directory. `peers` has the other nodes in order, and `cluster` all.
    """

    def __init__(self) -> None:
        number, self.dir, client, peer, *others = sys.argv[1:]
        own = _member(number, peer)
        self.number, self.host, self.port = own
        self.address = own.address
        self.peers = sorted(_member(*other.split("=")) for other in others)
        self.cluster = sorted([own, *self.peers])
        self._client_address = _member(number, client)[1:]
        self._file = os.path.join(self.dir, "dissent-state")
        self._lock = threading.Lock()
        self._store = _Store()
        # The store's requests at the start, if it is persistent.
        self._recovered: dict[str, int] | None = None
        # The connections of the clients, by their command.
        self._waiting: dict[str, socket.socket] = {}
        # Whether the library has refused a proposal, so that it will not drop one silently.
        self._can_refuse = False
        # Whether a probe was applied since the last proposal that failed.
        self._is_serving = False
        self._last_probe = -float("inf")
        self._probe_error = ""
        self._role = ""

    def apply(self, command: object) -> None:
        """Executes a committed command, as text or bytes, and responds to its client.

        Call it on every node, in the order of the log. It ignores other entries, such as no-ops.
        """
        text = _text(command).rstrip("\0")
        match = _COMMAND.fullmatch(text)
        if match is None:
            return _log(f"ignored {text!r:.200}") if text else None
        f, client, request, key, value, to = match.groups("")
        with self._lock:
            store = self._store
            if f == "probe":
                self._is_serving |= key == str(self.number)
            elif int(request) > store.requests.get(client, 0):
                store.requests[client] = int(request)
                store.applied += 1
                reply = store.execute(f, key, value, to)
                _log(f"applied {store.applied} {text:.200}")
                self._save()
                self._respond(text, reply)
            elif int(request) > (self._recovered or {}).get(client, 0):
                _log(f"applied twice or out of order: {text:.200}")

    def read(self, command: str) -> None:
        """Responds to a command that begins with `read/` from this node, outside the log."""
        assert command.startswith("read/"), f"{command} is no read"
        with self._lock:
            self._respond(command, self._store.read(command.split("/")[2]))

    def snapshot(self) -> str:
        """Returns the whole state, as a line of ASCII."""
        with self._lock:
            return self._store.snapshot()

    def restore(self, snapshot: str | bytes | None) -> None:
        """Replaces the state by a snapshot. An empty one is the initial state."""
        with self._lock:
            self._store = _Store(_text(snapshot))
            _log(f"installed snapshot {self._store.applied}")
            self._save()

    def persist(self) -> None:
        """Keeps the state on disk, for a library that does not apply its log again after a restart.

        Call it before the library starts.
        """
        with suppress(FileNotFoundError), open(self._file) as file:
            self.restore(file.read())
        self._recovered = dict(self._store.requests)

    def role(self, role: str, term: int) -> None:
        """Reports "leader", "candidate" or "follower", whether or not the role has changed."""
        with self._lock:
            if self._role != (line := f"{role.lower()} in term {term}"):
                self._role = line
                _log(line)

    def serve(self, propose: Propose) -> NoReturn:
        """Serves clients in the Redis protocol. `propose` runs on several threads, and may block.

        A client gets its response once this node applies its command.
        """
        listener = socket.create_server(self._client_address)
        while True:
            with suppress(ConnectionError):
                _spawn(self._serve_client, listener.accept()[0], propose)

    async def serve_async(self, propose: Propose) -> NoReturn:
        """`serve` for asyncio: `propose` runs on this loop, and may be a coroutine function."""
        import asyncio

        loop = asyncio.get_running_loop()

        async def on_loop(command: str) -> None:
            result = propose(command)
            if isinstance(result, Awaitable):
                await result

        def from_thread(command: str) -> None:
            asyncio.run_coroutine_threadsafe(on_loop(command), loop).result()

        _spawn(self.serve, from_thread)
        while True:
            await loop.create_future()

    def _save(self) -> None:
        if self._recovered is None:
            return
        with open(f"{self._file}.tmp", "w") as file:
            file.write(self._store.snapshot())
            file.flush()
            os.fsync(file)
        os.replace(file.name, self._file)
        folder = os.open(self.dir, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def _serve_client(self, client: socket.socket, propose: Propose) -> None:
        # A proposal may block forever, and this thread must still see the client leave.
        commands: queue.SimpleQueue[str] = queue.SimpleQueue()
        _spawn(self._propose_all, commands, propose)
        command = ""
        with client, client.makefile("rb") as lines:
            with suppress(OSError):
                client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                # Each request is an array of one word, which is its third line.
                for _, _, line in zip(lines, lines, lines, strict=False):
                    command = line.decode().strip()
                    if command == "PING":
                        client.sendall(b"+PONG\r\n")
                    elif self._admit(client, command, propose):
                        commands.put(command)
            commands.put("")
            with self._lock:
                if self._waiting.pop(command, None):
                    self._is_serving = False

    def _admit(self, client: socket.socket, command: str, propose: Propose) -> bool:
        """A follower may drop proposals silently, so it refuses clients until a probe applies."""
        with self._lock:
            self._waiting[command] = client
            if self._can_refuse or self._is_serving:
                return True
            cause = self._probe_error or "this node's last proposal was not applied"
            self._respond(command, _error("REFUSED", cause))
            if time.monotonic() - self._last_probe >= _PROBE_INTERVAL_S:
                self._last_probe = time.monotonic()
                _spawn(self._probe, f"probe/{command.split('/')[1]}/{self.number}", propose)
            return False

    def _probe(self, command: str, propose: Propose) -> None:
        try:
            propose(command)
            self._probe_error = ""
        except Refused:
            self._can_refuse = True
        except Exception as error:
            self._probe_error = repr(error)

    def _propose_all(self, commands: queue.SimpleQueue[str], propose: Propose) -> None:
        for command in iter(commands.get, ""):
            try:
                propose(command)
            except Refused:
                with self._lock:
                    self._can_refuse = True
                    self._respond(command, _error("REFUSED", "not the leader"))
            except Exception as error:
                with self._lock, suppress(OSError):
                    self._is_serving = False
                    if client := self._waiting.get(command):
                        self._respond(command, _error("UNKNOWN", repr(error)))
                        # The client's next command could overtake this one.
                        client.shutdown(socket.SHUT_RDWR)

    def _respond(self, command: str, reply: bytes) -> None:
        if client := self._waiting.pop(command, None):
            with suppress(OSError):
                client.sendall(reply + b"\r\n")


def _spawn(target: Callable[..., object], *args: object) -> None:
    threading.Thread(target=target, args=args, daemon=True).start()
