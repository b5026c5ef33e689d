"""A client's seats and units, and whether licenses still cover them (docs/reference/protocol.md, Checking a grant)."""

from __future__ import annotations

import math
from collections import Counter
from typing import NamedTuple

from ._checks import Cover, check_held
from ._coverage import NotCovered, Use
from ._encoding import Message
from ._issuer import Origin
from ._lease import Clock, Lease
from ._seat import Holding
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


class Holdings:
    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        # Extended by the server that the session is bound to. A grant uses it once that server passes its check.
        self.lease = Lease(clock)
        self.by_id: dict[str, Holding] = {}
        self._renewals: dict[Holding, _Renewal] = {}
        self._units: dict[tuple[object, ...], int] = {}

    @property
    def _held(self) -> dict[Holding, Cover]:
        return {one: one.cover for one in self.by_id.values() if one.ended is None and one.cover is not None}

    @property
    def lost(self) -> list[Holding]:
        """The grants whose lease has run out, or can't be measured after a sleep."""
        return [one for one in self._held if one.lease.age_s() >= one.lease_s]

    def uses(self) -> list[Use]:
        """What counts against the license. Seats that are not shared are summed, which keeps each check short."""
        sums, shared = dict(self._units), []
        for use, times in Counter(cover.terms.use for cover in self._held.values()).items():
            if use.share is None:
                sums[use.pool] = sums.get(use.pool, 0) + times * use.amount
            else:
                shared += [use] * times
        return shared + [Use(pool, amount) for pool, amount in sums.items()]

    def count_units(self, use: Use, sign: int = 1) -> None:
        self._units[use.pool] = self._units.get(use.pool, 0) + sign * use.amount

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
        return True

    def staying_lost(self, listed: list[Message]) -> list[Holding]:
        """The lost grants whose seats other servers may have given away before a recovery (guarantee M5 Recovery)."""
        closed = {grant["id"] for grant in listed if grant.get("notOpen") and grant["state"] == "active"}
        return [one for grant, one in self.by_id.items() if grant in closed and not (one.ended or one.is_confirmed)]

    def review(self) -> list[Holding]:
        """Ends the grants that no license covers any more, and returns them."""
        held = self._held
        self._renewals = {one: self._renewals[one] for one in held if one in self._renewals}
        return [holding for holding in held if not (self._follow_server(holding) and self._renew(holding))]

    def due_in_s(self) -> float:
        """When a lease runs out or `review` is due next, unless a message arrives first."""
        wall_ms, due_s = self._clock().wall_ms, math.inf
        for holding in self._held:
            expiry_s = (holding.valid_until_ms - wall_ms) / 1000
            coming = (expiry_s - RENEWAL_LEAD_MS / 1000, holding.lease_s - holding.lease.age_s())
            due_s = min(due_s, expiry_s, *(one for one in (*coming, holding.skew_grace_s()) if one > 0))
        return due_s

    def _follow_server(self, holding: Holding) -> bool:
        """Checks a grant against the new server after a resume. Returns False if the grant has ended."""
        verdict = None if holding.lease is self.lease else self._check(holding, holding.origin)
        if isinstance(verdict, NotCovered):
            holding.end("expired" if verdict.reason == "EXPIRED" else "removed", verdict.message)
            return False
        if verdict is not None:
            holding.cover, holding.lease = verdict, self.lease
        return True

    def _renew(self, holding: Holding) -> bool:
        """Checks for a renewal near the license's expiry. Returns False if the grant has ended."""
        now, until_ms, issuer = self._clock(), holding.valid_until_ms, holding.origin.issuer
        due_ms = until_ms if now.wall_ms >= until_ms else until_ms - RENEWAL_LEAD_MS
        if now.wall_ms < due_ms:
            return True
        renewal = self._renewals.get(holding)
        if renewal is None or renewal.due_ms != due_ms or renewal.origin.issuer is not issuer:
            renewal = self._renewals[holding] = _Renewal(due_ms, Origin(issuer), now.monotonic)
        is_fetched = renewal.origin.fetch()
        if is_fetched and isinstance(verdict := self._check(holding, renewal.origin), Cover):
            holding.cover = verdict
        may_wait = not is_fetched and now.monotonic < renewal.since + RENEWAL_WAIT_S
        if now.wall_ms < holding.valid_until_ms or may_wait:
            return True
        holding.end("expired")
        return False

    def _check(self, holding: Holding, origin: Origin) -> Cover | NotCovered | None:
        assert holding.cover is not None
        key = origin.issuer.key
        # For a server of another triad the grants count again one by one, so that as many continue as it may grant.
        counted = {} if key in holding.cover.license.server_keys else self._held
        others = [
            cover.terms.use
            for other, cover in counted.items()
            if other is not holding and (other.lease is self.lease or key in cover.license.server_keys)
        ]
        return check_held(origin, holding.claim, holding.cover, self._clock().wall_ms, others)


def _seats_in(grant: Message) -> object:
    return grant["feature"], parse_version(grant["version"]), grant["count"]
