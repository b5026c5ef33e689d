"""Leads one call through the sources (docs/reference/local-licenses.md, The order). It does no I/O."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Callable, Sequence

from ._call import Call
from ._calls import wait_over
from ._encoding import Message
from ._failures import IF_BEGUN, NEVER, NOT_LICENSED, OUTAGES, Failures, with_origin
from ._features import Feature
from ._file_sources import Post
from ._health import local_health
from ._held import SERVER
from ._hosted_call import HostedCall
from ._route_state import Parts, Result, RouteState, Steps
from ._sources import Source
from .errors import Denied, LicenseError

if TYPE_CHECKING:
    from ._activation_records import Record
    from ._refresher import Flight

# How often a checkout that waits for a local seat tries again.
RETRY_S = 0.5
# If the disk hangs for longer, a call goes on with the license files as they were.
SCAN_WAIT_S = 10
# A denied call may wait for another process's refresh and then for its own. Only a disk that hangs takes longer.
REFRESH_WAIT_S = 80
# How long a denied call waits for files that may have a new purchase.
PURCHASE_WAIT_S = 1
# The calls that a license without servers can answer. `health` is the background check of all sources.
LOCAL_KINDS = ("checkout", "features", "connect", "health")


class Route:
    """Times are monotonic."""

    def __init__(self, call: Call, parts: Parts, retakes: bool, on_update: Callable[[Route], None]) -> None:
        self.call, self._parts, self.retakes = call, parts, retakes
        self.state = RouteState(call, parts.clock, partial(on_update, self))
        self._kind: str = call.body["t"]
        self._needs_servers = self._kind not in LOCAL_KINDS
        self._seeks_issuer = self._kind in ("return", "present")
        # Whether an error has ruled out all further attempts.
        self._is_over = False
        self._hosted = HostedCall(self.state, parts)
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
            self.state.report_position(1)
            self.state.resume_at, self.state.is_polling = min(now + RETRY_S, call.wait_until), True
            yield

    def _round_or_borrow(self) -> Steps[Result]:
        if (borrow := self.call.fallback) is None:
            return (yield from self._round())
        self.state.has_borrow = isinstance((yield from self._with_files(partial(borrow.examine, self.call.body))), dict)
        result = yield from self._round()
        if isinstance(result, dict) or not self.state.has_borrow or self._failures.have_servers_decided:
            return result
        return {} if isinstance((yield from self._ask(Source(borrow.name, borrow))), dict) else result

    def _round(self) -> Steps[Result]:
        yield from self._scan()
        sources, refresher = self._parts.sources, self._parts.sources.refresher
        if refresher is None or self.state.is_polling or self._kind not in (*LOCAL_KINDS, "consume"):
            return (yield from self._try_sources())
        awaited = refresher.for_due(sources.activated)
        yield from self._await(awaited)
        # A scan for another call may find a new file meanwhile.
        tried = sources.activated
        result = yield from self._try_sources()
        if self._may_repeat(result) and (expired := self._failures.expired_of(tried)):
            flights = refresher.for_denied(expired.values(), awaited)
            awaited += flights
            yield from self._await(flights, REFRESH_WAIT_S)
            if self._has_news(tried):
                tried = sources.activated
                result = yield from self._try_sources()
            else:
                result = self._failures.most_telling()
        if self._may_repeat(result) and (lacking := self._failures.lacking_of(tried)):
            yield from self._await(refresher.for_purchases(lacking, awaited), PURCHASE_WAIT_S)
            if self._has_news(tried):
                result = yield from self._try_sources()
        return result

    def _may_repeat(self, result: Result) -> bool:
        return isinstance(result, LicenseError) and not self._is_over

    def _has_news(self, tried: Sequence[Record]) -> bool:
        return [one.content for one in tried] != [one.content for one in self._parts.sources.activated]

    def _await(self, flights: list[Flight], wait_s: float | None = None) -> Steps[None]:
        """Without `wait_s`, each flight says for how long."""
        began_at = now = self._parts.clock().monotonic
        while any(one.is_running and now < (began_at + wait_s if wait_s else one.awaited_until) for one in flights):
            # The router resumes the route at its next tick.
            self.state.resume_at = now
            yield
            now = self._parts.clock().monotonic
        if flights:
            yield from self._scan()

    def _scan(self) -> Steps[None]:
        if self._parts.sources.site.has_files:
            self.state.resume_at = self._parts.clock().monotonic + SCAN_WAIT_S
            yield from self._with_files(self._parts.sources.scan)

    def _try_sources(self) -> Steps[Result]:
        self._failures.clear()
        self.state.readers.clear()
        sources = [one for one in self._parts.sources.current if one.name == SERVER or not self._needs_servers]
        if self._seeks_issuer and sources:
            return (yield from self._ask_issuer(sources))
        outages = {one: why for one in sources if (why := self._outage_of(one))}
        result = yield from self._walk(sources, outages)
        if result is None and outages and not (self._answers or self.state.is_polling):
            # A trial that was passed over may start if the servers turn out to be another vendor's.
            result = yield from self._walk([one for one in sources if one in outages or one not in self._failures], {})
        if result is None and not (self._answers or self.state.is_polling):
            result = yield from self._review_hosted(sources)
        if result is not None:
            return result
        if self._answers:
            return {"features": self._features()} if self._kind == "features" else {}
        site = self._parts.sources.site
        return self._failures.most_telling() if self._failures else site.not_configured(not self._needs_servers)

    def _ask_issuer(self, sources: list[Source]) -> Steps[Result]:
        """Servers confirm the return of a borrow that they don't know, so only the issuer's answer ends the search."""
        sources = sorted(sources, key=lambda one: (self._outage_of(one) is not None, one.hosted is None))
        result = yield from self._walk(sources, {})
        if result is None:
            result = yield from self._review_hosted(sources)
        if result is not None:
            return result
        unreached = self._failures.possible_issuers
        # A request that has got no token must not block its file forever.
        if self._answers and (self.call.issuer_key is None or not unreached):
            return {}
        if self._failures:
            return self._failures.most_telling(unreached)
        return self._parts.sources.site.not_configured(False)

    def _outage_of(self, source: Source) -> LicenseError | None:
        if self._kind == "health":
            return None
        if source.hosted is not None:
            return self._hosted.outage_of(source.hosted)
        return self._parts.triad_at(source.addresses).outage if source.addresses else None

    def _review_hosted(self, sources: list[Source]) -> Steps[Result | None]:
        """All sources have failed, so the call waits for records that may be outdated, unless a borrow serves it."""
        if self.state.has_borrow and not self._failures.have_servers_decided:
            return None
        yield from self._hosted.await_refreshes()
        last_attempt = self.state.attempt
        for source in list(self._failures):
            if source.hosted is None:
                continue
            before = self.state.attempt
            result = yield from self._hosted.review(source.hosted)
            if result is not None and self._ends_with(source, result, was_asked=self.state.attempt is not before):
                return result
        if self.state.attempt is last_attempt:
            return None
        # A trial that was passed over may start if the hosted license turns out to lack the feature.
        return (yield from self._walk([one for one in sources if one not in (*self._failures, *self._answers)], {}))

    def _walk(self, sources: list[Source], outages: dict[Source, LicenseError]) -> Steps[Result | None]:
        """Returns the result that ends the call, if there is one. Sources in `outages` are not asked."""
        for source in sources:
            if not (yield from self._may_use(source)):
                continue
            result = (known := source.error or outages.get(source)) or (yield from self._ask(source))
            if self._ends_with(source, result, was_asked=not known):
                return self._failures[source] if isinstance(result, LicenseError) else result
        return None

    def _ends_with(self, source: Source, result: Result, was_asked: bool) -> bool:
        """Notes a source's result, and returns whether it ends the call."""
        if isinstance(result, LicenseError):
            self._failures[source] = with_origin(source, result)
            self._is_over = was_asked and self._is_final(source, result)
            return self._is_over
        goes_on = self._kind in ("features", "health") or (self._kind == "return" and not self._has_issuer_answered)
        if goes_on:
            self._answers[source] = result
        return not goes_on

    @property
    def _has_issuer_answered(self) -> bool:
        issuer = self.state.issuer
        return issuer is not None and any(self.call.issuer_key in one.server_keys for one in issuer.licenses)

    def _may_use(self, source: Source) -> Steps[bool]:
        if source in self._failures:
            return source.hosted is not None or not self._failures.have_servers_answered
        if source.name.kind != "trial" and not source.is_fallback:
            return True
        # Hosted seats may lack a feature of the trial, but only a leader could say so.
        has_servers = any(one.has_servers if self._kind == "health" else one.addresses for one in self._answers)
        use = NEVER if has_servers else self._failures.trial_use
        if use != IF_BEGUN or source.is_fallback:
            return use != NEVER
        return source.local is not None and (yield from self._with_files(source.local.has_begun)) == {"value": True}

    def _is_final(self, source: Source, error: LicenseError) -> bool:
        """Other servers would count the units again, and know nothing of a borrow that these may have lent."""
        if self._kind == "consume":
            may_have_counted = self.state.attempt.was_sent and (error.code in OUTAGES or not isinstance(error, Denied))
            return may_have_counted or error.code == "UPGRADE_REQUIRED"
        if self._seeks_issuer:
            return error.code == "BORROW_REFUSED" and error.details.get("reason") != "BORROW_OTHER_TRIAD"
        if error.code in NOT_LICENSED:
            # The next hosted key, or other servers, may have the feature.
            return False
        return self._needs_servers and (self.state.attempt.was_sent or error.code not in OUTAGES)

    def _features(self) -> list[Feature]:
        features: list[Feature] = [one for answer in self._answers.values() for one in answer["features"]]
        licensed = {one.feature for one in features if one.source.kind != "trial"}
        return [one for one in features if one.source.kind != "trial" or one.feature not in licensed]

    def _ask(self, source: Source) -> Steps[Result]:
        if source.local is not None:
            self._parts.files.ask(source.local, self.state.begin_attempt(self.call.body, self._parts.files.abandon))
            if isinstance(result := (yield), dict) and source.name.kind != "borrow":
                self.state.readers.append(local_health)
            return result
        if source.hosted is not None:
            # A key without a record makes no attempt, and that of the last source must not count for it.
            self.state.begin_attempt({}, lambda _: None)
            return (yield from self._hosted.ask(source.hosted, self.state.is_polling))
        return (yield from self.state.ask_triad(self._parts.triad_at(source.addresses)))

    def _with_files(self, job: Callable[[], object], post: Post | None = None) -> Steps[Result]:
        self._parts.files.run(lambda: {"value": job()}, self.state.begin_attempt({}, lambda _: None), post)
        return (yield)
