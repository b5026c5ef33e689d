"""Leads one call through the sources (docs/reference/local-licenses.md, The order). It does no I/O."""

from __future__ import annotations

import math
from functools import partial
from typing import TYPE_CHECKING, Callable, Generator, NamedTuple, TypeVar, Union

from ._addresses import Address
from ._calls import Call, wait_over
from ._encoding import Message
from ._failures import IF_BEGUN, NEVER, OUTAGES, Failures, with_origin
from ._features import Feature
from ._file_sources import FileSources, Post
from ._held import SERVER
from ._lease import Clock
from ._sources import Source, Sources
from ._triad import Triad
from .errors import Denied, LicenseError

if TYPE_CHECKING:
    from ._refresher import Flight

# How often a checkout that waits for a local seat tries again.
RETRY_S = 0.5
# If the disk hangs for longer, a call goes on with the license files as they were.
SCAN_WAIT_S = 10
# A denied call may wait for another process's refresh and then for its own. Only a disk that hangs takes longer.
REFRESH_WAIT_S = 80

Result = Union[Message, LicenseError]
Value = TypeVar("Value")
# Yields whenever it waits for an attempt, and is resumed with that attempt's result.
Steps = Generator[None, Result, Value]


class Parts(NamedTuple):
    """What the routes of a client share."""

    sources: Sources
    files: FileSources
    triad_at: Callable[[tuple[Address, ...]], Triad]
    clock: Clock
    on_update: Callable[[Route], None]


class Route:
    """Times are monotonic."""

    def __init__(self, call: Call, parts: Parts, retakes: bool) -> None:
        self.call, self._parts, self.retakes = call, parts, retakes
        self.attempt = call
        # Gives back whatever the attempt has obtained, or will obtain.
        self.abandon: Callable[[], None] = lambda: None
        self.resume_at = math.inf
        # The error that ends the attempt before its timeout, if a borrow or a local seat may serve instead.
        self.early_failure: Callable[[], LicenseError | None] = lambda: None
        self._kind: str = call.body["t"]
        self._needs_servers = self._kind not in ("checkout", "features")
        self._has_borrow = self._is_polling = False
        self._failures = Failures(parts.sources)
        self._answers: dict[Source, Message] = {}
        self.steps = {"checkout": self._checkout, "activation": self._activation}.get(self._kind, self._round)()

    def _activation(self) -> Steps[Result]:
        result = yield from self._with_files(self.call.body["job"], self.call.body["post"])
        # Seats that are held get the new file's terms before the call returns.
        yield from self._scan()
        return result

    def _checkout(self) -> Steps[Result]:
        call = self.call
        while True:
            result = yield from self._round_or_borrow()
            if isinstance(result, dict) or call.wait_until is None or not self._failures.is_worth_waiting:
                return result
            if (now := self._parts.clock().monotonic) >= call.wait_until:
                return Denied("WAIT_OVER", f"{wait_over(call).message} {result.message}", result.details)
            call.report_position(1)
            self.resume_at, self._is_polling = min(now + RETRY_S, call.wait_until), True
            yield

    def _round_or_borrow(self) -> Steps[Result]:
        if (borrow := self.call.fallback) is None:
            return (yield from self._round())
        self._has_borrow = isinstance((yield from self._with_files(partial(borrow.examine, self.call.body))), dict)
        result = yield from self._round()
        if isinstance(result, dict) or not self._has_borrow or self._failures.have_servers_decided:
            return result
        return {} if isinstance((yield from self._ask(Source(borrow.name, borrow))), dict) else result

    def _round(self) -> Steps[Result]:
        yield from self._scan()
        sources, refresher = self._parts.sources, self._parts.sources.refresher
        if refresher is None or self._is_polling or self._kind not in ("checkout", "consume", "features"):
            return (yield from self._try_sources())
        yield from self._await(awaited := refresher.for_due(sources.activated), is_denied=False)
        tried = sources.activated
        if isinstance(result := (yield from self._try_sources()), dict):
            return result
        # A scan for another call may have found the new file meanwhile.
        if not (spent := self._failures.spent_of(tried)):
            return result
        yield from self._await(refresher.for_denied(spent.values(), awaited), is_denied=True)
        if [one.content for one in tried] == [one.content for one in sources.activated]:
            return self._failures.most_telling()
        return (yield from self._try_sources())

    def _await(self, flights: list[Flight], is_denied: bool) -> Steps[None]:
        until = (now := self._parts.clock().monotonic) + REFRESH_WAIT_S
        while any(one.is_running and now < (until if is_denied else one.awaited_until) for one in flights):
            # The router resumes the route at its next tick.
            self.resume_at = now
            yield
            now = self._parts.clock().monotonic
        if flights:
            yield from self._scan()

    def _scan(self) -> Steps[None]:
        if self._parts.sources.site.has_files:
            self.resume_at = self._parts.clock().monotonic + SCAN_WAIT_S
            yield from self._with_files(self._parts.sources.scan)

    def _try_sources(self) -> Steps[Result]:
        self._failures.clear()
        sources = [one for one in self._parts.sources.current if one.name == SERVER or not self._needs_servers]
        outages = {one: why for one in sources if one.addresses and (why := self._parts.triad_at(one.addresses).outage)}
        result = yield from self._walk(sources, outages)
        if result is None and outages and not (self._answers or self._is_polling):
            # A trial that was passed over may start if the servers turn out to be another vendor's.
            result = yield from self._walk([one for one in sources if one in outages or one not in self._failures], {})
        if result is not None:
            return result
        if self._answers:
            return {"features": self._features()}
        site = self._parts.sources.site
        return self._failures.most_telling() if self._failures else site.not_configured(not self._needs_servers)

    def _walk(self, sources: list[Source], outages: dict[Source, LicenseError]) -> Steps[Result | None]:
        """Returns the result that ends the call, if there is one. Sources in `outages` are not asked."""
        for source in sources:
            if not (yield from self._may_use(source)):
                continue
            result = (known := source.error or outages.get(source)) or (yield from self._ask(source))
            if isinstance(result, LicenseError):
                self._failures[source] = with_origin(source, result)
                if not known and self._is_final(result):
                    return self._failures[source]
            elif self._kind == "features":
                self._answers[source] = result
            else:
                return result
        return None

    def _may_use(self, source: Source) -> Steps[bool]:
        if source in self._failures:
            return not self._failures.have_servers_answered
        if source.name.kind != "trial" and not source.is_fallback:
            return True
        use = NEVER if any(one.addresses for one in self._answers) else self._failures.trial_use
        if use != IF_BEGUN or source.is_fallback:
            return use != NEVER
        return source.local is not None and (yield from self._with_files(source.local.has_begun)) == {"value": True}

    def _is_final(self, error: LicenseError) -> bool:
        """Other servers would count the units again, and know nothing of a borrow that these may have lent."""
        if self._kind == "consume":
            return self.attempt.was_sent and not isinstance(error, Denied)
        return self._needs_servers and (self.attempt.was_sent or error.code not in OUTAGES)

    def _features(self) -> list[Feature]:
        features: list[Feature] = [one for answer in self._answers.values() for one in answer["features"]]
        licensed = {one.feature for one in features if one.source.kind != "trial"}
        return [one for one in features if one.source.kind != "trial" or one.feature not in licensed]

    def _ask(self, source: Source) -> Steps[Result]:
        if source.local is not None:
            self._parts.files.ask(source.local, self._begin_attempt(self.call.body, self._parts.files.abandon))
            return (yield)
        triad, lists = self._parts.triad_at(source.addresses), self._kind == "features"
        if self._has_borrow or self._is_polling:
            self.early_failure = partial(triad.failure_since, self._parts.clock().monotonic)
        triad.calls.add(self._begin_attempt({"t": "status"} if lists else self.call.body, triad.calls.abandon))
        if isinstance(result := (yield), LicenseError) and result.code in OUTAGES:
            triad.note_outage(result)
        return {"features": triad.features()} if lists and isinstance(result, dict) else result

    def _with_files(self, job: Callable[[], object], post: Post | None = None) -> Steps[Result]:
        self._parts.files.run(lambda: {"value": job()}, self._begin_attempt({}, lambda _: None), post)
        return (yield)

    def _begin_attempt(self, body: Message, abandon: Callable[[Call], None]) -> Call:
        self.attempt = Call(body, self.call.timeout_s, self.call.wait_until)
        self.attempt.on_update, self.abandon = partial(self._parts.on_update, self), partial(abandon, self.attempt)
        return self.attempt
