"""Reads the state of a traced node as text, without running any of its code. It needs no edits."""

from __future__ import annotations

import collections
import contextlib
import enum
import functools
import gc
import glob
import json
import os
import re
import sys
import types
from collections.abc import Iterator
from typing import Any

# As docs/source-lines.md states them.
_FIELDS, _DEPTH, _ITEMS, _CHARACTERS = 400, 6, 8, 40
_COLLECTIONS = (dict, list, tuple, set, frozenset, collections.deque)
_GLUE = re.compile(r"dissent(_(async|clock|loop|patches|state|trace))?\.py")


@functools.cache
def _library_folders() -> tuple[str, ...]:
    """The standard library, and the folders into which packages were installed."""
    others = {os.path.abspath(one) for one in sys.path[1:]} - {os.getcwd()}
    installed = [one for one in others if glob.glob(f"{glob.escape(one)}/*.*-info/RECORD")]
    return tuple(one + os.sep for one in (os.path.dirname(glob.__file__), *installed))


@functools.cache
def is_own_file(file: str) -> bool:
    return (
        os.path.isfile(file)
        and not _GLUE.fullmatch(os.path.basename(file))
        and not re.search(r"/(site|dist)-packages/|\.so$", file)
        and not os.path.abspath(file).startswith(_library_folders())
    )


@functools.cache
def _is_own_module(name: str) -> bool:
    return is_own_file(getattr(sys.modules.get(name), "__file__", None) or "")


def _text_of(value: Any) -> str:
    """Anything but a scalar is the name of its class, since its repr is code of the node."""
    kind = type(value)
    if issubclass(kind, enum.Enum):
        return str(value._name_)
    if issubclass(kind, str):
        cut = "…" if len(value) > _CHARACTERS else ""
        return json.dumps(value[:_CHARACTERS] + cut, ensure_ascii=False)
    if kind is bytes:
        return repr(value[:_CHARACTERS])
    if value is None or kind in (bool, float) or (kind is int and value.bit_length() <= 128):
        return repr(value)
    return kind.__name__


def _items_of(collection: Any, base: Any) -> Iterator[tuple[str, object]]:
    items = list(dict.items(collection) if base is dict else base.__iter__(collection))
    if base in (set, frozenset):
        items.sort(key=_text_of)
    yield ".length", len(items)
    indices, half = range(len(items)), _ITEMS // 2
    for index in (*indices[:half], *indices[half:][-half:]):
        key, item = items[index] if base is dict else (index, items[index])
        text = _text_of(key)
        yield "[{}]".format(index if text == type(key).__name__ else text.strip('"')), item


@functools.cache
def _members_of(kind: Any) -> list[tuple[str, Any]]:
    """The slots of a class, and those of its methods that are closures."""
    return [
        (name, member)
        for base in kind.__mro__
        if _is_own_module(base.__module__)
        for name, member in vars(base).items()
        if type(member) is types.MemberDescriptorType
        or (type(member) is types.FunctionType and "<locals>" in base.__qualname__)
    ]


class State:
    """The fields of a node by their path. Breadth first, so that the limit cuts the deepest."""

    def __init__(self, node: object) -> None:
        self.fields: dict[str, str] = {}
        self._holders: list[object] = []  # The objects that refer to the values of the fields.
        seen: set[int] = set()
        queue = [] if node is None else [("", node, 0)]
        for path, value, depth in queue:
            if len(self.fields) >= _FIELDS:
                break
            address, kind = object.__hash__(value), type(value)
            if path and kind not in _COLLECTIONS and not callable(value):
                self.fields[path.lstrip(".")] = _text_of(value)
            # Unrelated fields may share a constant tuple.
            if depth < _DEPTH and (address not in seen or kind is tuple):
                seen.add(address)
                queue += [(path + name, child, depth + 1) for name, child in self._children(value)]
        self._addresses = self._read_addresses()

    def is_stale(self) -> bool:
        """Much cheaper than reading the state again, so that it can follow every line."""
        return self._addresses != self._read_addresses()

    def _read_addresses(self) -> list[int]:
        # References would keep failed tasks alive, and id() would call the audit hook.
        return list(map(object.__hash__, gc.get_referents(*self._holders)))

    def _children(self, value: Any) -> Iterator[tuple[str, object]]:
        kind = type(value)
        if kind is types.FunctionType:
            yield from self._variables(value)
        elif issubclass(kind, _COLLECTIONS):
            self._holders.append(value)
            yield from _items_of(value, next(one for one in _COLLECTIONS if issubclass(kind, one)))
        is_own = kind is types.SimpleNamespace or _is_own_module(kind.__module__)
        if is_own and not issubclass(kind, (enum.Enum, type)):
            yield from self._attributes(value)

    def _attributes(self, value: Any) -> Iterator[tuple[str, object]]:
        self._holders.append(value)
        with contextlib.suppress(AttributeError):  # It has only slots.
            attributes = object.__getattribute__(value, "__dict__")
            self._holders.append(attributes)
            yield from ((f".{name}", child) for name, child in attributes.items())
        kind: Any = type(value)
        for name, member in _members_of(kind):
            if type(member) is types.FunctionType:
                yield from self._variables(member)
            else:
                with contextlib.suppress(AttributeError):  # The slot is empty.
                    yield f".{name}", member.__get__(value)

    def _variables(self, function: types.FunctionType) -> Iterator[tuple[str, object]]:
        if is_own_file(function.__code__.co_filename):
            cells = function.__closure__ or ()
            for name, cell in zip(function.__code__.co_freevars, cells, strict=True):
                self._holders.append(cell)
                with contextlib.suppress(ValueError):  # The variable is not assigned yet.
                    yield f".{name}", cell.cell_contents
