"""Leads each call to its sources, in their order (docs/reference/local-licenses.md). It does no I/O."""

from __future__ import annotations

import math
from collections import deque
from functools import partial
from typing import Callable, Generator, NamedTuple, Sequence, Union

from ._calls import Call, Calls, wait_over
from ._encoding import Message
from ._failures import Failures, most_telling, no_servers
from ._features import features_of
from ._file_sources import FileSource, FileSources
from ._held import SERVER, Held
from ._issuer import License
from ._link import Dialler
from ._log import TRACE
from ._retaken import Retaken
from ._seat import Holding
from ._servers import Servers
from .errors import Denied, LicenseError

# How often a checkout that waits for a local seat tries again, and how often the clocks are read for such seats.
RETRY_S, MAINTAIN_S = 0.5, 1

Result = Union[Message, LicenseError]
# Yields whenever it waits for an attempt, and is resumed with that attempt's result.
Steps = Generator[None, Result, Result]


class Routing(NamedTuple):
    local: Sequence[FileSource] = ()
    retakes: bool = False
    wake: Callable[[], None] = lambda: None


class _Route:
    """A call on its way through the sources. Times are monotonic."""

    def __init__(self, call: Call, steps: Callable[[_Route], Steps], retakes: bool) -> None:
        self.call, self.steps, self.retakes = call, steps(self), retakes
        self.attempt = call
        self.abandon: Callable[[Call], None] = lambda _: None
        self.resume_at = math.inf
        # With a usable borrow, the attempt fails once every server has failed since this time.
        self.fails_fast_from = math.inf


class Router:
    def __init__(self, calls: Calls, servers: Servers, dialler: Dialler, routing: Routing) -> None:
        self._calls, self._servers, self._routing = calls, servers, routing
        self._clock, self._log = dialler.clock, partial(dialler.log, TRACE)
        self.files = FileSources(routing.wake)
        self._routes: dict[Call, _Route] = {}
        # The thread of the files appends too.
        self._updated: deque[_Route] = deque()
        self._retaken: set[Retaken] = set()
        self._maintain_at = -math.inf

    def add(self, call: Call) -> None:
        if call.body["t"] in ("checkout", "features"):
            self._begin(call, self._routing.retakes)
        elif self._servers.are_configured:
            self._calls.add(call)
        else:
            call.report(no_servers())

    def abandon(self, call: Call) -> None:
        """Gives back whatever the call has obtained, or will obtain."""
        if route := self._routes.pop(call, None):
            route.abandon(route.attempt)
        for seat in call.seats:
            self.release(seat, Call({}))
        self._calls.abandon(call)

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
        if isinstance(seat, Holding):
            self._calls.release(seat, call)
        else:
            self.files.maintain(call)

    def end_all(self, reason: str, error: Callable[[], LicenseError]) -> None:
        for call in list(self._routes):
            self.abandon(call)
            call.report(error())
        for seat in (*self._retaken, *self._calls.holdings.by_id.values()):
            seat.end(reason)
        self.files.end_all(reason)

    def poll(self, now: float) -> None:
        # First, so that the watchers see a seat lost before its retake is granted.
        self._follow_updates()
        for seat in [one for one in self._retaken if one.due_at <= now]:
            self.release(seat.current, Call({}))
            self._begin(seat.begin_attempt(), retakes=False)
        all_failed_at = self._servers.all_failed_at
        for route in list(self._routes.values()):
            if route.resume_at <= now:
                self._resume(route, {})
            elif route.fails_fast_from <= all_failed_at:
                route.abandon(route.attempt)
                self._resume(route, self._servers.failure())
        if self.files.are_in_use and now >= self._maintain_at:
            self._maintain_at = now + MAINTAIN_S
            if self.files.worker.backlog == 0:
                self.files.maintain(Call({}))

    def due_at(self) -> float:
        due = [*(one.resume_at for one in self._routes.values()), *(one.due_at for one in self._retaken)]
        return -math.inf if self._updated else min([self._maintain_at if self.files.are_in_use else math.inf, *due])

    def _begin(self, call: Call, retakes: bool) -> None:
        self._routes[call] = _Route(call, self._checkout if call.takes else self._features, retakes)
        next(self._routes[call].steps)

    def _follow_updates(self) -> None:
        while self._updated:
            route = self._updated.popleft()
            if route.call not in self._routes or route.attempt.updates.empty():
                continue
            if isinstance(update := route.attempt.updates.get(), int):
                route.call.report_position(update)
            else:
                self._resume(route, update)

    def _resume(self, route: _Route, result: Result) -> None:
        route.resume_at = route.fails_fast_from = math.inf
        try:
            route.steps.send(result)
        except StopIteration as end:
            self._finish(route, end.value)
        except MemoryError:
            # A generator that has raised can't continue, so the call starts over.
            route.abandon(route.attempt)
            self._begin(route.call, route.retakes)
            raise

    def _finish(self, route: _Route, result: Result) -> None:
        call = route.call
        if isinstance(result, LicenseError):
            self._log(f"{call.body['t']} of {call.body.get('feature', 'all sources')} failed: {result}")
        else:
            call.seats = route.attempt.seats or route.attempt.holdings
        if route.retakes:
            call.seats = retaken = [Retaken(seat, request, call) for seat, request in zip(call.seats, call.items)]
            self._retaken.update(retaken)
        for seat in call.seats:
            self._log(f"checkout of {seat.grant['feature']} granted by {seat.source}")
        del self._routes[call]
        call.report(result)

    def _checkout(self, route: _Route) -> Steps:
        call = route.call
        while True:
            result = yield from self._checkout_once(route)
            is_full = isinstance(result, LicenseError) and result.code == "NO_SEATS"
            if isinstance(result, dict) or not is_full or call.wait_until is None or self._servers.are_configured:
                return result
            if (now := self._clock().monotonic) >= call.wait_until:
                return Denied("WAIT_OVER", f"{wait_over(call).message} {result.message}", result.details)
            call.report_position(1)
            route.resume_at = min(now + RETRY_S, call.wait_until)
            yield

    def _checkout_once(self, route: _Route) -> Steps:
        call, borrow = route.call, route.call.fallback
        failures: Failures = []
        if borrow is not None:
            self.files.run(partial(borrow.examine, call.body), self._attempt(route, {}, self.files.abandon))
            borrow = None if isinstance((yield), LicenseError) else borrow
        for source in self._sources():
            if source is None and borrow is not None:
                route.fails_fast_from = self._clock().monotonic
            if not isinstance(result := (yield from self._ask(route, source)), LicenseError):
                return result
            failures.append((SERVER if source is None else source.name, result))
        is_decided = any(one == SERVER and why.code not in ("NO_SERVER", "NO_QUORUM") for one, why in failures)
        if borrow is not None and not is_decided and isinstance((yield from self._ask(route, borrow)), dict):
            return {}
        return most_telling(failures)

    def _features(self, route: _Route) -> Steps:
        features = []
        failures: Failures = []
        for source in self._sources():
            if isinstance(result := (yield from self._ask(route, source)), LicenseError):
                failures.append((SERVER if source is None else source.name, result))
            elif source is not None:
                features += result["features"]
            elif issuer := self._calls.issuer:
                license = issuer.license if isinstance(issuer.license, License) else issuer.licenses[0]
                features += features_of(license.entitlements, SERVER)
        return most_telling(failures) if failures and not features else {"features": features}

    def _sources(self) -> Sequence[FileSource | None]:
        """None stands for the servers."""
        return [*self._routing.local, None] if self._servers.are_configured else self._routing.local

    def _ask(self, route: _Route, source: FileSource | None) -> Steps:
        body = route.call.body
        if source is None:
            self._calls.add(self._attempt(route, body if route.call.takes else {"t": "status"}, self._calls.abandon))
        else:
            self.files.ask(source, self._attempt(route, body, self.files.abandon))
        return (yield)

    def _attempt(self, route: _Route, body: Message, abandon: Callable[[Call], None]) -> Call:
        route.attempt, route.abandon = Call(body, route.call.timeout_s, route.call.wait_until), abandon
        route.attempt.on_update = partial(self._updated.append, route)
        return route.attempt
