"""Notices when the state of a seat changes."""

from __future__ import annotations

from typing import Callable

from ._held import State
from ._seat import Seat, Seats


class Watchers:
    """The callbacks run in the client's thread, so they only pass the change on."""

    def __init__(self) -> None:
        self._watched: dict[Seat, tuple[State, Callable[[Seat], object]]] = {}

    def add(self, seats: Seats, on_change: Callable[[Seat], object]) -> None:
        for seat in seats:
            self._watched[seat] = ("holding", on_change)

    def poll(self) -> None:
        for seat, (reported, on_change) in list(self._watched.items()):
            state = seat._change_since(reported)
            if state is None:
                continue
            self._watched[seat] = (state, on_change)
            if state == "ended":
                del self._watched[seat]
            # The program needs no notification of its own checkins, but it does of a loss before them.
            if seat.ended != "checkedIn" or (seat.was_lost and reported != "lost"):
                on_change(seat)
