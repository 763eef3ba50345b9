"""Traces nodes in the replay of a failure: see docs/source-lines.md. It needs no edits."""

from __future__ import annotations

import ast
import functools
import linecache
import os
import sys
from collections.abc import Callable
from types import CodeType, FrameType
from typing import Any

from dissent_state import State, is_own_file

_FRAMES = 6

# A frame would keep the node's local variables alive.
Place = tuple[CodeType, int]
Key = tuple[int, str]  # The cluster and the name of a node.


@functools.cache
def _block_starts(file: str) -> dict[int, int]:
    """For each line of a statement that begins a block, the first line of that statement."""
    starts: dict[int, int] = {}
    for parent in ast.walk(ast.parse("".join(linecache.getlines(file)))):
        for field in ("body", "orelse", "finalbody"):
            body, begins = getattr(parent, field, None), True
            for statement in body if isinstance(body, list) else []:
                if _has_no_code(statement):
                    continue
                inner = getattr(statement, "body", None) or getattr(statement, "cases", None)
                first = statement.lineno
                last = getattr(inner[0], "lineno", first) - 1 if inner else statement.end_lineno
                # In `if a: b`, Python does not report whether b ran.
                if begins and first != getattr(parent, "lineno", 0):
                    starts.update(dict.fromkeys([first, *range(first, last + 1)], first))
                begins = inner is not None
    return starts


def _has_no_code(statement: ast.stmt) -> bool:
    is_docstring = isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)
    return is_docstring or isinstance(statement, (ast.Global, ast.Nonlocal))


def _stack_of(frame: FrameType | None) -> list[Place]:
    stack: list[Place] = []
    # The callers of serve are the same in every stack.
    while frame and frame.f_code.co_name != "traced_step" and len(stack) < _FRAMES:
        if is_own_file(frame.f_code.co_filename):
            stack.append((frame.f_code, frame.f_lineno or frame.f_code.co_firstlineno))
        frame = frame.f_back
    return stack


def _described(places: list[Place]) -> list[object]:
    return [
        {"file": os.path.abspath(code.co_filename), "line": line, "function": code.co_name}
        for code, line in places
    ]


class Tracer:
    """Reports effects through `emit`. `node_of` returns the running node of a key, or None."""

    def __init__(self, emit: Callable[[object], None], node_of: Callable[[Key], object]) -> None:
        self._emit, self._node_of = emit, node_of
        self._key: Key = (0, "")
        self._states: dict[Key, State] = {}
        self._blocks: dict[Place, None] = {}
        self._returns: list[Place] = []  # Those since the last line, innermost first.

    def traced(self, step: Callable[..., None]) -> Callable[..., None]:
        """Wraps the function whose last two arguments are a node's key and one of its inputs."""

        def traced_step(*args: Any) -> None:
            self._key, kind = args[-2], args[-1]["type"]
            if kind == "start":
                self._states[self._key] = State(None)
            sys.settrace(self._on_call)
            try:
                step(*args)
            finally:
                sys.settrace(None)
            if kind in ("start", "flush"):
                self._report_changes([])
            if kind == "flush":
                blocks, self._blocks = _described(list(self._blocks)), {}
                self._emit({"type": "blocks", "node": self._key[1], "blocks": blocks})

        return traced_step

    def located(self, emit: Callable[..., None]) -> Callable[..., None]:
        """Wraps the method of IO that emits an effect."""

        def located_emit(io: object, kind: str, **fields: object) -> None:
            stack, body = _stack_of(sys._getframe()), fields.get("body")
            # The glue responds to a call after the node's handler has returned.
            if not stack and isinstance(body, dict) and "in_reply_to" in body:
                stack = self._returns[:_FRAMES]
            emit(io, kind, **fields, stack=_described(stack))

        return located_emit

    def _on_call(self, frame: FrameType, _event: str, _value: object) -> Any:
        code, line = frame.f_code, frame.f_lineno
        if not is_own_file(code.co_filename) or code.co_name == "<module>":
            return None
        if self._has_changed():
            self._report_changes(_stack_of(frame.f_back))
        self._returns.clear()
        starts = _block_starts(code.co_filename)

        def on_event(frame: FrameType, event: str, _value: object) -> Any:
            nonlocal line
            if self._has_changed():
                self._report_changes([(code, line), *_stack_of(frame.f_back)])
            if event == "line":
                line = frame.f_lineno or line
                self._returns.clear()
                # A lambda or a comprehension shares the line of its statement.
                if line in starts and not code.co_name.startswith("<"):
                    self._blocks[code, starts[line]] = None
            elif event == "return":
                self._returns.append((code, line))
            return frame.f_trace

        return on_event

    def _has_changed(self) -> bool:
        return self._states[self._key].is_stale()

    def _report_changes(self, stack: list[Place]) -> None:
        node = self._node_of(self._key)
        if node is None:
            return
        before = self._states[self._key].fields
        self._states[self._key] = State(node)
        after = self._states[self._key].fields
        changes = {
            path: after.get(path) for path in after | before if before.get(path) != after.get(path)
        }
        if changes:
            effect = {"type": "state", "node": self._key[1], "changes": changes}
            self._emit({**effect, "stack": _described(stack)})
