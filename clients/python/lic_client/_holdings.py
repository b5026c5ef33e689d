"""A client's seats and units, and whether licenses still cover them (docs/reference/protocol.md, Checking a grant)."""

from __future__ import annotations

import math
from collections import Counter
from typing import NamedTuple

from ._checks import Cover, check_held
from ._coverage import NotCovered
from ._encoding import Message
from ._issuer import Origin
from ._lease import Clock, Cohort, Lease
from ._seat import Holding
from ._tally import Tally, Use
from ._terms import parse_version

# The license is fetched this long before a grant expires, and again at that time.
RENEWAL_LEAD_MS = 60_000
# An expired grant stays `lost` for at most this long while its license can't be fetched.
RENEWAL_WAIT_S = 10


class _Renewal(NamedTuple):
    """The fetch that was due at `due_ms`. It was asked for at `since`, monotonic."""

    due_ms: float
    origin: Origin
    since: float


class _Counted(NamedTuple):
    """How a grant was last counted. Only a held one has a `use`."""

    cohort: Cohort
    use: Use | None


class Holdings:
    """Only a resume and the expiry of a license make it look at all grants."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        # Extended by the server that the session is bound to. A grant uses it once that server passes its check.
        self.lease = Lease(clock)
        self.by_id: dict[str, Holding] = {}
        # What counts against the license.
        self.tally = Tally()
        self.cohorts: Counter[Cohort] = Counter()
        self._counted: dict[Holding, _Counted] = {}
        # Any thread adds to it.
        self._active: set[Holding] = set()
        self._renewals: dict[Holding, _Renewal] = {}

    @property
    def lost(self) -> list[Cohort]:
        """The grants whose lease has run out, or can't be measured after a sleep."""
        return [one for one in self.cohorts if one.is_held and one.left_s <= 0]

    def active_times(self) -> dict[str, float]:
        """When the program has last reported activity, by the id of the grant."""
        active = self._active.copy()
        # Another thread may have added a grant just as it was removed.
        self._active -= {one for one in active if one not in self._counted}
        return {one.grant["id"]: one.active_at for one in active if one in self._counted and one.active_at is not None}

    def add(self, request: Message, grant: Message, origin: Origin) -> Holding:
        holding = self.by_id[grant["id"]] = Holding(request, grant, origin, self.lease, self._active)
        self._recount(holding)
        return holding

    def cover(self, holding: Holding, cover: Cover) -> None:
        """The grant has passed the check for the session's server, whose answers extend it from here on."""
        holding.cover, holding.lease = cover, self.lease
        self._recount(holding)

    def end(self, holding: Holding, reason: str, note: str | None = None) -> None:
        holding.end(reason, note)
        self._recount(holding)

    def end_all(self, reason: str) -> None:
        for holding in self.by_id.values():
            self.end(holding, reason)

    def remove(self, holding: Holding) -> None:
        del self.by_id[holding.grant["id"]]
        self._active.discard(holding)
        self._uncount(holding)

    def new_lease(self) -> None:
        """From here on, answers extend no grant until it has been checked for their server."""
        self.lease = Lease(self._clock)

    def listed(self, grant: Message, origin: Origin) -> bool:
        """Handles a grant that a `resumed` answer lists. Returns whether the client holds that grant."""
        holding = self.by_id.get(grant["id"])
        if holding is None or _seats_in(holding.grant) != _seats_in(grant):
            return False
        # An answer that still awaits its check keeps the license that it has named.
        holding.origin = Origin(origin.issuer, holding.origin.license_hash if holding.cover is None else None)
        holding.grant = {**holding.grant, "leaseMs": min(holding.grant["leaseMs"], grant["leaseMs"])}
        self._recount(holding)
        return True

    def staying_lost(self, listed: list[Message]) -> list[Holding]:
        """The lost grants whose seats other servers may have given away before a recovery (guarantee M5 Recovery)."""
        closed = {grant["id"] for grant in listed if grant.get("notOpen") and grant["state"] == "active"}
        return [one for grant, one in self.by_id.items() if grant in closed and not (one.ended or one.is_confirmed)]

    def review(self) -> list[Holding]:
        """Ends the grants that no license covers any more, and returns them."""
        renewals_until_ms = self._clock().wall_ms + RENEWAL_LEAD_MS
        cohorts = (one for one in self.cohorts if one.is_held)
        if all(one.lease is self.lease and one.valid_until_ms > renewals_until_ms for one in cohorts):
            self._renewals.clear()
            return []
        held = {one: one.cover for one in self.by_id.values() if one.ended is None and one.cover is not None}
        self._renewals = {one: self._renewals[one] for one in held if one in self._renewals}
        # For a server of another triad the grants count again one by one, so that as many continue as it may grant.
        kept = Tally()
        for holding, cover in held.items():
            if not _is_at_other_triad(holding):
                kept.count(cover.terms.use)
        return [holding for holding in held if not (self._follow_server(holding, kept) and self._renew(holding, kept))]

    def due_in_s(self) -> float:
        """When a lease runs out or `review` is due next, unless a message arrives first."""
        wall_ms, due_s = self._clock().wall_ms, math.inf
        for cohort in (one for one in self.cohorts if one.is_held):
            expiry_s = (cohort.valid_until_ms - wall_ms) / 1000
            coming = (expiry_s - RENEWAL_LEAD_MS / 1000, cohort.left_s, cohort.skew_grace_s())
            due_s = min(due_s, expiry_s, *(one for one in coming if one > 0))
        return due_s

    def _recount(self, holding: Holding) -> None:
        cohort = holding.cohort
        counted = _Counted(cohort, holding.terms.use if cohort.is_held else None)
        if counted == self._counted.get(holding):
            return
        self._uncount(holding)
        self._counted[holding] = counted
        self.cohorts[cohort] += 1
        if counted.use is not None:
            self.tally.count(counted.use)
        holding.on_change()

    def _uncount(self, holding: Holding) -> None:
        if (counted := self._counted.pop(holding, None)) is None:
            return
        self.cohorts[counted.cohort] -= 1
        if self.cohorts[counted.cohort] == 0:
            del self.cohorts[counted.cohort]
        if counted.use is not None:
            self.tally.count(counted.use, -1)

    def _follow_server(self, holding: Holding, kept: Tally) -> bool:
        """Checks a grant against the new server after a resume. Returns False if the grant has ended."""
        verdict = None if holding.lease is self.lease else self._check(holding, holding.origin, kept)
        if isinstance(verdict, NotCovered):
            holding.end("expired" if verdict.reason == "EXPIRED" else "removed", verdict.message)
            return False
        if verdict is not None:
            if _is_at_other_triad(holding):
                kept.count(verdict.terms.use)
            self.cover(holding, verdict)
        return True

    def _renew(self, holding: Holding, kept: Tally) -> bool:
        """Checks for a renewal near the license's expiry. Returns False if the grant has ended."""
        now, until_ms, issuer = self._clock(), holding.valid_until_ms, holding.origin.issuer
        due_ms = until_ms if now.wall_ms >= until_ms else until_ms - RENEWAL_LEAD_MS
        if now.wall_ms < due_ms:
            return True
        renewal = self._renewals.get(holding)
        if renewal is None or renewal.due_ms != due_ms or renewal.origin.issuer is not issuer:
            renewal = self._renewals[holding] = _Renewal(due_ms, Origin(issuer), now.monotonic)
        is_fetched = renewal.origin.fetch()
        if is_fetched and isinstance(verdict := self._check(holding, renewal.origin, kept), Cover):
            holding.cover = verdict
            self._recount(holding)
        may_wait = not is_fetched and now.monotonic < renewal.since + RENEWAL_WAIT_S
        if now.wall_ms < holding.valid_until_ms or may_wait:
            return True
        holding.end("expired")
        return False

    def _check(self, holding: Holding, origin: Origin, kept: Tally) -> Cover | NotCovered | None:
        assert holding.cover is not None
        others = kept if _is_at_other_triad(holding) else Tally()
        return check_held(origin, holding.claim, holding.cover, self._clock().wall_ms, others)


def _is_at_other_triad(holding: Holding) -> bool:
    """Whether the license that covers the grant does not name the server that has listed it last."""
    return holding.cover is not None and holding.origin.issuer.key not in holding.cover.license.server_keys


def _seats_in(grant: Message) -> object:
    return grant["feature"], parse_version(grant["version"]), grant["count"]
