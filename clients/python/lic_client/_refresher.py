"""Decides when activations are refreshed, and owns their threads (docs/reference/activation.md, Refreshing)."""

from __future__ import annotations

import math
import threading
import time
from contextlib import suppress
from functools import partial
from typing import Callable, NamedTuple, Sequence

from ._activation_records import Record
from ._activations import Activations
from ._lease import Clock
from ._threads import start_thread
from .errors import Denied, LicenseError

CHECK_S, WAIT_S, RETRY_S = 600, 5, 10
# Closing waits no longer for a thread that can't be woken: one that looks up a name, connects or writes.
JOIN_S = 0.2


class Flight(NamedTuple):
    """An automatic refresh. `began_at` is monotonic, and `pending` has the license ids that it has not finished."""

    began_at: float
    pending: set[str]

    @property
    def awaited_until(self) -> float:
        return self.began_at + WAIT_S


class Refresher:
    """The client's thread passes it the records of the last scan. Only `give_up` and `join` block."""

    def __init__(self, activations: Activations, clock: Clock) -> None:
        self.activations, self._clock = activations, clock
        self._lock = threading.RLock()
        self._threads: list[threading.Thread] = []
        self._flight = Flight(-math.inf, set())
        self._is_checking = False

    def before_call(self, records: Sequence[Record], lists: bool) -> Flight | None:
        """Returns the refresh that a checkout, consumption or list of features has to wait for."""
        flight = self.for_spent(records) if lists else None
        if flight is None and any(one.is_urgent and not one.is_paused for one in records):
            flight = self._begin(records)
        if not self._is_checking:
            with suppress(OSError):
                self.in_thread(self._keep_checking)
                self._is_checking = True
            if flight is None:
                self._begin(records)
        return flight

    def for_spent(self, records: Sequence[Record]) -> Flight | None:
        """Returns the refresh to wait for despite a pause. A recent one takes the place of a new one."""
        if not any(one.is_spent for one in records):
            return None
        is_recent = self._clock().monotonic < self._flight.began_at + RETRY_S
        return self._flight if is_recent else self._begin(records, with_spent=True)

    def give_up(self, flight: Flight) -> None:
        """Pauses the activations that a call has waited for in vain. Their refresh goes on."""
        error = self.activations.service.unavailable(f"it did not answer within {WAIT_S} s")
        for record in self.activations.records.read():
            is_noted = record.is_paused and record.id in self.activations.problems
            if record.id in flight.pending and record.is_due and not is_noted:
                self.activations.note_failure(record.id, error)

    def explained(self, error: LicenseError, records: Sequence[Record]) -> LicenseError:
        """Adds to `EXPIRED` why a spent activation was not refreshed."""
        for record in records:
            if error.code == "EXPIRED" and record.is_spent and (why := self.activations.problems.get(record.id)):
                denial, tried, sources = error.message.partition(" Tried: ")
                message = f"{denial} The license could not be refreshed. {why.message}{tried}{sources}"
                return Denied(error.code, message, error.details)
        return error

    def in_thread(self, job: Callable[[], object]) -> None:
        """Raises OSError if the process has no thread to spare."""
        with self._lock:
            self._threads = [*(one for one in self._threads if one.is_alive()), start_thread("lic-activation", job)]

    def stop(self) -> None:
        self.activations.service.close()

    def join(self, timeout_s: float) -> None:
        deadline = time.monotonic() + min(timeout_s, JOIN_S)
        for thread in self._threads:
            if thread.ident != threading.get_ident():
                thread.join(max(0, deadline - time.monotonic()))

    def _begin(self, records: Sequence[Record], with_spent: bool = False) -> Flight:
        def is_wanted(record: Record) -> bool:
            return (record.is_due and not record.is_paused) or (with_spent and record.is_spent)

        with self._lock, suppress(OSError):
            if not self._flight.pending and (ids := {one.id for one in records if is_wanted(one)}):
                flight = Flight(self._clock().monotonic, ids)
                self.in_thread(partial(self._refresh, flight, is_wanted))
                self._flight = flight
        return self._flight

    def _refresh(self, flight: Flight, is_wanted: Callable[[Record], bool]) -> None:
        try:
            # Another refresh may have ended since the scan.
            for record in self.activations.records.read():
                with suppress(LicenseError):
                    if record.id in flight.pending and is_wanted(record):
                        self.activations.refresh_one(record)
                flight.pending.discard(record.id)
        finally:
            flight.pending.clear()

    def _keep_checking(self) -> None:
        while not self.activations.service.closed.wait(CHECK_S):
            with suppress(MemoryError):
                self._begin(self.activations.records.read())
