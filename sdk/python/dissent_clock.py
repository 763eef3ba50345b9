"""The clocks of one incarnation of an async node. It needs no edits."""

from __future__ import annotations

import math

_EPOCH_MS = 1_700_000_000_000
# Timers that are later than this fire only once, as after a pause of a real process.
_CATCH_UP = 0.2
_DAY = 86_400
# Sums of float seconds are inexact, so a timer within this distance of the target is due.
_ROUNDING = 5e-10


class Clock:
    """`now` is Dissent's time in milliseconds. All other times are in seconds."""

    def __init__(self, now: int, seed: int) -> None:
        self.now = now
        # The loop's time moves from timer to timer, up to the target, which corresponds to `now`.
        self.time = self._target = 1000.0
        self._monotonic_reads = 0
        # Libraries take seeds and IDs from the date, so its microseconds differ between nodes.
        self._micros = self._first_micros = seed % 400
        self._last_date = 0.0

    def set_now(self, now: int) -> None:
        # The fault `clock` may set `now` back.
        self._target += max(0, now - self.now) / 1000
        self.time = max(self.time, self._target - _CATCH_UP)
        self.now = now

    def reach_target(self) -> None:
        self.time = max(self.time, self._target)

    def is_due(self, time: float) -> bool:
        return time <= self._target + _ROUNDING

    def now_at(self, time: float) -> int:
        """Returns the first later value of `now` at which the time is due, within a day."""
        delay = min(time - self._target - _ROUNDING, _DAY)
        return self.now + max(1, math.ceil(delay * 1000))

    def read_monotonic(self) -> float:
        """Each reading adds a nanosecond, because libraries divide by an elapsed time."""
        self._monotonic_reads += 1
        return self.time + self._monotonic_reads * 1e-9

    def read_date(self) -> float:
        """Each reading adds a microsecond. They are dropped again, so that the nodes agree."""
        date = (_EPOCH_MS + self.now) / 1000 - (self._target - self.time)
        is_dropped = self._micros > 900 and date > self._last_date
        self._micros = self._first_micros if is_dropped else self._micros + 1
        self._last_date = date + self._micros * 1e-6
        return self._last_date
