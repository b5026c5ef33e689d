"""Schedules refreshes, and owns their threads (clients/README.md, When a client refreshes)."""

from __future__ import annotations

import math
import threading
import time
from contextlib import suppress
from functools import partial
from typing import Callable, Iterable, Sequence

from ._activation_records import Record
from ._activations import Activations
from ._encoding import Message
from ._lease import Clock, Instant, seconds_between
from ._refresh_attempts import HOUR_MS, LOOK_S, WAIT_MS, request_for
from ._shared_file import process_id
from ._threads import start_thread
from .errors import LicenseError

RETRY_S = 10
# The first pause after a request for a denial that a purchase could end.
PAUSE_MS_MIN = 60_000
# Closing waits no longer for a thread that can't be woken: one that looks up a name, connects or writes.
JOIN_S = 0.2


class Flight:
    """The automatic refresh of one activation. It `is_denied` once a call that this one has denied waits for it."""

    def __init__(self, id: str, is_denied: bool = False, seeks_purchase: bool = False) -> None:
        self.id, self.is_denied, self.seeks_purchase, self.is_running = id, is_denied, seeks_purchase, True
        # Until when other calls wait for it, monotonic.
        self.awaited_until = -math.inf
        # Stays None if the hour was another process's.
        self.ended: Instant | None = None


class Refresher:
    """Only `check`, `cut_short` and `join` block."""

    def __init__(self, activations: Activations, clock: Clock) -> None:
        self.activations, self._records, self._clock = activations, activations.records, clock
        self._lock = threading.RLock()
        self._threads: list[threading.Thread] = []
        # The last one of each license id.
        self._flights: dict[str, Flight] = {}

    def for_due(self, records: Sequence[Record]) -> list[Flight]:
        """Refreshes the activations that are due and whose hour is free. Returns all flights that are running."""
        with self._lock:
            running = {id: one for id, one in self._flights.items() if one.is_running}
            due = [one.id for one in records if one.is_wanted and one.id not in running]
            return [*running.values(), *(self._begin(Flight(id)) for id in due)]

    def for_denied(self, records: Iterable[Record], awaited: Sequence[Flight]) -> list[Flight]:
        """Returns the flights that a call has to wait for, which these records have denied after the `awaited` ones."""

        def flight_of(id: str) -> Flight:
            if last := self._flights.get(id):
                is_recent = last.is_denied and last.ended and seconds_between(last.ended, self._clock()) < RETRY_S
                if last.is_running or is_recent or (last.ended and last in awaited):
                    last.is_denied = True
                    return last
            return self._begin(Flight(id, is_denied=True))

        with self._lock:
            return [flight_of(one.id) for one in records]

    def for_purchases(self, records: Iterable[Record], awaited: Sequence[Flight]) -> list[Flight]:
        """Refreshes activations that have denied what the user may have bought since. Returns the new flights."""
        with self._lock:
            asked = {one.id for one in awaited if one.ended} | {
                id for id, one in self._flights.items() if one.is_running
            }
            wanted = [one.id for one in records if one.id not in asked and _may_seek_purchase(one)]
            return [self._begin(Flight(id, seeks_purchase=True)) for id in wanted]

    def check(self) -> None:
        self.for_due(self._records.read())

    def in_thread(self, job: Callable[[], object]) -> None:
        """Raises OSError if the process has no thread to spare."""
        with self._lock:
            self._threads = [*(one for one in self._threads if one.is_alive()), start_thread("lic-activation", job)]

    def cut_short(self) -> None:
        """Does not wait for the threads, which may be looking up a name."""
        self.activations.service.closed.set()
        self._records.attempts.cut_short()

    def stop(self) -> None:
        self.activations.service.close()

    def join(self, timeout_s: float) -> None:
        deadline = time.monotonic() + min(timeout_s, JOIN_S)
        for thread in self._threads:
            if thread.ident != threading.get_ident():
                thread.join(max(0, deadline - time.monotonic()))

    def _begin(self, flight: Flight) -> Flight:
        now, self._flights[flight.id] = self._clock(), flight
        if not (flight.is_denied or flight.seeks_purchase):
            flight.awaited_until = now.monotonic + WAIT_MS / 1000
        try:
            self.in_thread(partial(self._run, flight, now))
        except OSError:
            flight.is_running = False
        return flight

    def _run(self, flight: Flight, began: Instant) -> None:
        try:
            seen, record = self._records.with_attempt(flight.id)
            is_wanted = record and (_may_seek_purchase(record) if flight.seeks_purchase else record.is_wanted)
            if not (record and is_wanted and self._request(record, seen, began, flight.seeks_purchase)):
                with self._lock:
                    if not flight.is_denied:
                        flight.is_running = False
                        return
                self._despite_hour(flight)
            flight.ended = self._clock()
        finally:
            flight.is_running = False

    def _despite_hour(self, flight: Flight) -> None:
        has_waited = False
        while True:
            flight.awaited_until, (seen, record) = -math.inf, self._records.with_attempt(flight.id)
            if record is None or not record.is_expired or (has_waited and "code" in record.attempt):
                return
            if not record.attempt.is_running and self._request(record, seen, self._clock()):
                return
            has_waited = True
            if self.activations.service.closed.wait(LOOK_S):
                return

    def _request(self, record: Record, seen: Message, began: Instant, pauses: bool = False) -> bool:
        """Returns False if another process was faster."""
        request = request_for(record.fields, began)
        claim: Message = {**request, "processId": process_id()}
        if pauses:
            claim["pauseMs"] = min(max(2 * record.attempt.pause_ms, PAUSE_MS_MIN), HOUR_MS)
        if is_own := self._records.attempts.write(record.id, claim, seen):
            with suppress(LicenseError):
                self.activations.refresh_one(record, request)
        return is_own


def _may_seek_purchase(record: Record) -> bool:
    return not (record.attempt.is_paused or record.attempt.is_running)
