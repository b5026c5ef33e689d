"""Notifies the program when the state of a seat changes."""

from __future__ import annotations

import threading
from functools import partial
from queue import SimpleQueue
from typing import Callable

from ._log import log_exception
from ._seat import Seat, Seats, State


class Watchers:
    """Callbacks run one after the other in a thread of their own, so a slow one delays no heartbeat."""

    def __init__(self) -> None:
        self._watched: dict[Seat, tuple[State, Callable[[Seat], object]]] = {}
        self._due: SimpleQueue[Callable[[], object] | None] = SimpleQueue()
        self._thread = threading.Thread(target=self._run, name="lic-callbacks", daemon=True)

    def add(self, seats: Seats, on_change: Callable[[Seat], object]) -> None:
        if self._thread.ident is None:
            self._thread.start()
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
            # The program needs no notification of its own checkins.
            if seat.ended != "checkedIn":
                self._due.put(partial(on_change, seat))

    def stop(self) -> None:
        self._due.put(None)

    def _run(self) -> None:
        while (callback := self._due.get()) is not None:
            try:
                callback()
            except BaseException:
                # `sys.exit()` would end only this thread, and with it all later callbacks.
                log_exception("on_change has raised an exception")
