"""Runs the routes of all calls, and the triads. It has no thread and no socket, so it also runs on virtual time."""

from __future__ import annotations

import math
from collections import deque
from functools import partial
from typing import TYPE_CHECKING, Callable, NamedTuple

from ._addresses import Address
from ._calls import TIMEOUT_S, Call
from ._file_sources import FileSources
from ._held import Held
from ._hosted_triad import HostedTriad
from ._link import Dialler
from ._log import TRACE
from ._retaken import Retaken
from ._route import Route
from ._route_state import Parts, Result
from ._seat import Holding
from ._session import Session
from ._sources import Sources
from ._triad import TICK_S, Triad
from ._watchers import Watchers
from .errors import LicenseError

if TYPE_CHECKING:
    from ._hosted_keys import HostedKey

# How often the clocks are read for local seats.
MAINTAIN_S = 1
# How often a client that holds a seat looks for activations that are due.
CHECK_S = 600


class Routing(NamedTuple):
    sources: Sources
    new_session: Callable[[], Session]
    retakes: bool = False
    wake: Callable[[], None] = lambda: None
    timeout_s: float = TIMEOUT_S


class Router:
    def __init__(self, dialler: Dialler, routing: Routing) -> None:
        self._dialler, self._routing = dialler, routing
        self._clock, self._log = dialler.clock, partial(dialler.log, TRACE)
        self.files, self.watchers = FileSources(routing.wake), Watchers()
        # A triad outlasts the license file that named it, since its seats stay.
        self._triads: dict[frozenset[Address] | HostedKey, Triad] = {}
        self._routes: dict[Call, Route] = {}
        # The thread of the files appends too.
        self._updated: deque[Route] = deque()
        self._parts = Parts(routing.sources, self.files, self._triad_at, self._triad_of, self._clock)
        self._retaken: set[Retaken] = set()
        self._longer_close: Call | None = None
        self._maintain_at, self._checked_at = -math.inf, self._clock().monotonic

    def step(self) -> float:
        """Does what is due. Returns the seconds until the next step, unless a call or a connection needs one sooner."""
        now, triads = self._clock().monotonic, self._triads.values()
        for triad in triads:
            triad.poll(now)
        self._poll(now)
        for triad in triads:
            triad.send(now)
        self.watchers.poll()
        if self._longer_close is not None and not any(triad.needs_longer_to_close for triad in triads):
            self._end_longer_close()
        now = self._clock().monotonic
        return min([max(TICK_S, self._due_at() - now), *(triad.pause_s(now) for triad in triads)])

    def add(self, call: Call) -> None:
        if call.body["t"] == "install":
            self.files.run(call.body["job"], call)
        else:
            self._begin(call, self._routing.retakes)

    def abandon(self, call: Call) -> None:
        """Gives back whatever the call has obtained, or will obtain."""
        if route := self._routes.pop(call, None):
            route.state.abandon()
        for seat in call.seats:
            self.release(seat, Call({}))
        call.undo()

    def release(self, seat: Held, call: Call) -> None:
        """`call` gets its result once the seat is given back."""
        seat.end("checkedIn")
        if isinstance(seat, Retaken):
            self._retaken.discard(seat)
            if seat.attempt is not None:
                self.abandon(seat.attempt)
            self.release(seat.current, call)
            return
        self._log(f"giving back {seat.grant['feature']}: {seat.ended}")
        if not isinstance(seat, Holding):
            self.files.maintain(call)
            return
        for triad in self._triads.values():
            if triad.calls.holdings.by_id.get(seat.grant["id"]) is seat:
                triad.release(seat, call)
                return
        call.report({})

    def say_goodbye(self, done: Call) -> None:
        """Ends all calls and grants. `done` gets its result once all triads have answered."""
        self._end_all("checkedIn", closed)
        goodbyes = {triad: Call({"t": "goodbye"}) for triad in self._triads.values()}

        def report_if_done() -> None:
            if not any(one.updates.empty() for one in goodbyes.values()):
                done.report({})

        report_if_done()
        for triad, goodbye in goodbyes.items():
            goodbye.on_update = report_if_done
            triad.say_goodbye(goodbye)

    def extend_close(self, done: Call) -> None:
        """After `say_goodbye`: `done` gets its result once no silent connection is a reason to wait longer."""
        self._longer_close = done

    def disconnect(self) -> None:
        for triad in self._triads.values():
            triad.disconnect()

    def stop(self, error: Callable[[], LicenseError]) -> None:
        """Ends the checkouts and grants that no goodbye has ended, and closes the connections in order."""
        self._end_longer_close()
        self._end_all("failed", error)
        self.watchers.poll()
        for triad in self._triads.values():
            triad.stop()

    def fail_awaited(self, error: Callable[[], LicenseError]) -> None:
        """Answers the checkins and goodbyes that are left after `stop`."""
        for calls in (triad.calls for triad in self._triads.values()):
            for call in list(calls.awaited):
                calls.finish(call, error())

    def _triad_at(self, addresses: tuple[Address, ...]) -> Triad:
        if (key := frozenset(addresses)) not in self._triads:
            session = self._routing.new_session()
            self._triads[key] = Triad(session, list(addresses), self._dialler, self._routing.timeout_s)
        return self._triads[key]

    def _triad_of(self, key: HostedKey) -> HostedTriad:
        triad = self._triads.get(key)
        if not isinstance(triad, HostedTriad):
            session = self._routing.new_session()
            triad = self._triads[key] = HostedTriad(key, session, self._dialler, self._routing.timeout_s)
        return triad

    def _end_longer_close(self) -> None:
        if self._longer_close is not None:
            self._longer_close.report({})
        self._longer_close = None

    def _end_all(self, reason: str, error: Callable[[], LicenseError]) -> None:
        for call in list(self._routes):
            self.abandon(call)
            call.report(error())
        of_servers = (seat for triad in self._triads.values() for seat in triad.calls.holdings.by_id.values())
        for seat in (*self._retaken, *of_servers):
            seat.end(reason)
        self.files.end_all(reason)

    def _poll(self, now: float) -> None:
        # First, so that the watchers see a seat lost before its retake is granted.
        self._follow_updates()
        for seat in [one for one in self._retaken if one.due_at <= now]:
            self.release(seat.current, Call({}))
            self._begin(seat.begin_attempt(), retakes=False)
        for route in list(self._routes.values()):
            if route.state.resume_at <= now:
                self._resume(route, {})
            elif failure := route.state.early_failure():
                route.state.abandon()
                self._resume(route, failure)
        if self.files.are_in_use and now >= self._maintain_at:
            self._maintain_at = now + MAINTAIN_S
            if self.files.worker.backlog == 0:
                self.files.maintain(Call({}))
        # Renewals and heartbeats cause steps while a seat is held, so this needs no timer.
        if not (self.files.are_in_use or any(one.calls.holdings.by_id for one in self._triads.values())):
            self._checked_at = now
        elif (refresher := self._routing.sources.refresher) and now >= self._checked_at + CHECK_S:
            self._checked_at = now
            self.files.run(refresher.check, Call({}))

    def _due_at(self) -> float:
        due = [*(one.state.resume_at for one in self._routes.values()), *(one.due_at for one in self._retaken)]
        return -math.inf if self._updated else min([self._maintain_at if self.files.are_in_use else math.inf, *due])

    def _begin(self, call: Call, retakes: bool) -> None:
        route = self._routes[call] = Route(call, self._parts, retakes, self._updated.append)
        try:
            next(route.steps)
        except StopIteration as end:
            self._finish(route, end.value)

    def _follow_updates(self) -> None:
        while self._updated:
            route = self._updated.popleft()
            if route.call not in self._routes or route.state.attempt.updates.empty():
                continue
            if isinstance(update := route.state.attempt.updates.get(), int):
                route.call.report_position(update)
            else:
                self._resume(route, update)

    def _resume(self, route: Route, result: Result) -> None:
        route.state.resume_at, route.state.early_failure = math.inf, lambda: None
        try:
            route.steps.send(result)
        except StopIteration as end:
            self._finish(route, end.value)
        except MemoryError:
            # A generator that has raised can't continue, so the call starts over.
            route.state.abandon()
            self._begin(route.call, route.retakes)
            raise

    def _finish(self, route: Route, result: Result) -> None:
        call = route.call
        if isinstance(result, LicenseError):
            self._log(f"{call.body['t']} of {call.body.get('feature', 'all sources')} failed: {result}")
        elif call.body["t"] != "checkout":
            call.undo = route.state.abandon
        else:
            call.seats = route.state.attempt.seats or route.state.attempt.holdings
            call.ended_grants = route.state.attempt.ended_grants
        if route.retakes:
            pairs = zip(call.seats, call.items)
            call.seats = retaken = [Retaken(seat, request, call, self._routing.sources) for seat, request in pairs]
            self._retaken.update(retaken)
        for seat in call.seats:
            self._log(f"checkout of {seat.grant['feature']} granted by {seat.source}")
        del self._routes[call]
        call.report(result)


def closed() -> LicenseError:
    return LicenseError("CLOSED", "The client is closed.")
