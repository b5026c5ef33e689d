"""Notices when the state of a seat changes."""

from __future__ import annotations

from collections import deque
from functools import partial
from typing import Callable, NamedTuple

from ._held import State
from ._lease import Cohort
from ._seat import Seat, Seats


class _Group(NamedTuple):
    """Seats whose state the clocks change together. Those without a cohort are looked at in every poll."""

    cohort: Cohort | None
    reported: State

    @property
    def may_be_outdated(self) -> bool:
        if self.cohort is None:
            return True
        is_in_grace = self.cohort.skew_grace_s() > 0
        if self.cohort.is_confirmed:
            return self.reported != "holding"
        return self.reported != "lost" and not is_in_grace


class Watchers:
    """The callbacks run in the client's thread, so they only pass the change on."""

    def __init__(self) -> None:
        self._watched: dict[Seat, tuple[_Group, Callable[[Seat], object]]] = {}
        self._groups: dict[_Group, dict[Seat, None]] = {}
        # Any thread appends.
        self._changed: deque[Seat] = deque()

    def add(self, seats: Seats, on_change: Callable[[Seat], object]) -> None:
        for seat in seats:
            seat._holding.on_change = partial(self._changed.append, seat)
            self._join(seat, _Group(None, "holding"), on_change)

    def poll(self) -> None:
        for _ in range(len(self._changed)):
            self._review(self._changed[0])
            self._changed.popleft()
        for seat in [seat for group, seats in self._groups.items() if group.may_be_outdated for seat in seats]:
            self._review(seat)

    def _review(self, seat: Seat) -> None:
        if seat not in self._watched:
            return
        group, on_change = self._watched[seat]
        state = seat._change_since(group.reported)
        reported = state or group.reported
        # The program awaits the end of a loss that it has seen, even if that loss is never reported.
        awaits_return = reported == "holding" and seat._was_seen_lost
        next_group = _Group(None if awaits_return else seat._holding.cohort, reported)
        if state == "ended":
            self._leave(seat, group)
            del self._watched[seat]
            seat._holding.on_change = lambda: None
        elif next_group != group:
            self._join(seat, next_group, on_change)
            self._leave(seat, group)
        # The program needs no notification of its own checkins, but it does of a loss before them.
        if state is not None and (seat.ended != "checkedIn" or (seat.was_lost and group.reported != "lost")):
            on_change(seat)

    def _join(self, seat: Seat, group: _Group, on_change: Callable[[Seat], object]) -> None:
        self._groups.setdefault(group, {})[seat] = None
        self._watched[seat] = (group, on_change)

    def _leave(self, seat: Seat, group: _Group) -> None:
        del self._groups[group][seat]
        if not self._groups[group]:
            del self._groups[group]
