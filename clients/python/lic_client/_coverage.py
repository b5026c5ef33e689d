"""Decides whether a license covers what a server has granted. Defined by packages/core/vectors/coverage.json."""

from __future__ import annotations

import math
from functools import partial
from typing import Callable, Iterable, Literal, NamedTuple

from ._encoding import Message
from ._entitlements import Entitlements, Pool, Source
from ._tally import PoolKey, Share, Tallied, Tally, Use
from ._terms import DAY_MS, day_text, end_ms, end_text, parse_version, start_ms

# The client's clock may be ahead of license time by this much.
CLOCK_AHEAD_MS_MAX = 2 * DAY_MS
# The checks in their order.
REASONS = ("REQUEST", "FEATURE", "VERSION", "RELEASE", "EXPIRED", "BORROW", "COUNT")


class Claim(NamedTuple):
    """A server's answer with its request. A `renewal` concerns a held grant, and may exceed the licensed count."""

    kind: Literal["grant", "consumption", "borrow", "renewal"]
    request: Message
    answer: Message


class Covered(NamedTuple):
    """All values are those of the license. From `valid_until_ms` on, by the client's clock, nothing is held."""

    license_id: str
    licensee: str
    vendor_data: str | None
    expires_at_ms: float | None
    valid_until_ms: float
    takes: Message | None
    use: Use


class NotCovered(NamedTuple):
    reason: str
    message: str


def check_coverage(licensed: Entitlements, claim: Claim, now_ms: float, held: Tally) -> Covered | NotCovered:
    """`held` has the client's current uses. Only the expiry is compared with `now_ms`."""
    if claim.kind != "renewal" and (mismatch := check_request(claim)):
        return mismatch
    feature, version = claim.answer["feature"], claim.answer["version"]
    if feature not in licensed:
        return NotCovered("FEATURE", f'"{feature}" is not licensed.')
    tallied = partial(held.with_use, licensed_pool=partial(licensed_pool, licensed))
    refusals = []
    for source in _sources_for(licensed[feature], claim):
        coverage = _check_source(source, claim, now_ms, tallied)
        if isinstance(coverage, Covered):
            return coverage
        refusals.append(coverage)
    if not refusals:
        return NotCovered("VERSION", f'Version {version} of "{feature}" is not licensed.')
    # The source that has passed the most checks gives the best reason.
    return max(refusals, key=lambda refusal: REASONS.index(refusal.reason))


def check_request(claim: Claim) -> NotCovered | None:
    """The first check, which needs no license."""
    request, answer = claim.request, claim.answer
    feature, version, count = request["feature"], request.get("version"), request["count"]
    if answer["feature"] != feature:
        return NotCovered("REQUEST", f'"{feature}" was requested, not "{answer["feature"]}".')
    if version not in (None, answer["version"]):
        lowest, granted = parse_version(request["version"]), parse_version(answer["version"])
        if lowest is None or granted is None or granted < lowest:
            return NotCovered("REQUEST", f'Version {version} of "{feature}" was requested, not {answer["version"]}.')
    count_min = request.get("countMin", count)
    if count_min <= answer["count"] <= count:
        return None
    wanted = f"{count_min} to {count}" if count_min < count else count
    return NotCovered("REQUEST", f"Seats requested: {wanted}, granted: {answer['count']}.")


def _serving(sources: Iterable[Source], version: tuple[int, ...]) -> list[Source]:
    """The sources of this version and of higher ones, the lowest version first."""
    return sorted((source for source in sources if _version_of(source) >= version), key=_version_of)


def _version_of(source: Source) -> tuple[int, ...]:
    return parse_version(source.version) or ()


def _sources_for(sources: list[Source], claim: Claim) -> list[Source]:
    """The sources of the lowest version that serves the granted one; for a renewal, those of higher versions follow."""
    version, takes = parse_version(claim.answer["version"]), claim.answer.get("takes")
    if version is None:
        return []
    # Within a version, the source that the server names comes first.
    named = takes and (takes["feature"], parse_version(takes["version"]))
    serving = _serving(sorted(sources, key=lambda source: source.pool.key != named), version)
    return [one for one in serving if claim.kind == "renewal" or _version_of(one) == _version_of(serving[0])]


def licensed_pool(licensed: Entitlements, pool: PoolKey) -> PoolKey:
    """Seats of a pool that the license no longer has count against its next higher version."""
    name, version, *period = pool
    own = [source for source in licensed.get(str(name), ()) if source.price is None]
    if period or not isinstance(version, tuple) or any(source.pool.key == pool for source in own):
        return pool
    serving = _serving(own, version)
    return serving[0].pool.key if serving else pool


def _check_source(
    source: Source, claim: Claim, now_ms: float, tallied: Callable[[Use], Tallied]
) -> Covered | NotCovered:
    pool, terms, use = source.pool, source.pool.terms, _use_of(source, claim)
    if claim.kind == "renewal":
        refusal = _check_expiry(pool, now_ms)
    else:
        refusal = (
            _check_kind(terms, claim)
            or check_release(terms, claim)
            or _check_expiry(pool, now_ms)
            or _check_borrow(pool, claim, use)
            or _check_count(pool, use, tallied(use), _most_at_once(pool, claim, now_ms - CLOCK_AHEAD_MS_MAX))
        )
    if refusal is not None:
        return refusal
    last, expires_at_ms = pool.last_part, max(part.expires_at_ms for part in pool.parts)
    takes = {"feature": terms["name"], "version": terms["version"], "count": use.amount}
    return Covered(
        license_id=last.file["id"],
        licensee=last.file["licensee"],
        vendor_data=terms.get("vendorData"),
        expires_at_ms=None if expires_at_ms == math.inf else expires_at_ms,
        valid_until_ms=last.ends_at_ms + CLOCK_AHEAD_MS_MAX,
        takes=None if source.price is None else takes,
        use=use,
    )


def _use_of(source: Source, claim: Claim) -> Use:
    pool, amount = source.pool, claim.answer["count"] * (source.price or 1)
    if claim.kind == "grant":
        return Use(pool.key, amount, _share_of(pool.terms, claim.request), claim.request.get("user"))
    if claim.kind != "consumption":
        return Use(pool.key, amount)
    # Units that never reset count from the start of their license. Other periods follow the servers' license time.
    metered = pool.terms.get("metered")
    period = pool.terms.get("startsAt") if metered == "once" else claim.answer.get("resetsAtMs")
    return Use((*pool.key, metered, period), amount)


def _share_of(terms: Message, request: Message) -> Share | None:
    """The host is the same for all grants of a client, so it is not part of the key."""
    if "named" in terms:
        fields, sharers_max = ["user"], 0
    else:
        fields = terms.get("sharedBy", ["user", "host"] if "suite" in terms else [])
        sharers_max = int(terms.get("sharersMax", 0))
    values = [request.get(name) for field, name in (("display", "display"), ("key", "shareKey")) if field in fields]
    login = _login_of(request.get("user", "")) if "user" in fields else ""
    # A request that leaves out one of the fields shares with nobody.
    return Share((frozenset(fields), login, *values), sharers_max) if fields and None not in values else None


def _login_of(user: str) -> str:
    """The client does not know the policy, so all names that any policy could treat as one user share their seats."""
    return user.rpartition("\\")[2].partition("@")[0].lower().replace("ς", "σ")


def _check_kind(terms: Message, claim: Claim) -> NotCovered | None:
    if ("metered" in terms) == (claim.kind == "consumption"):
        return None
    has = "units, not seats" if "metered" in terms else "seats, not units"
    return NotCovered("FEATURE", f'"{claim.answer["feature"]}" is licensed as {has}.')


def check_release(terms: Message, claim: Claim) -> NotCovered | None:
    feature, released_at = claim.request["feature"], claim.request.get("releasedAt")
    # A borrow may be opened by a program that does not state its release.
    if "supportedUntil" not in terms or (claim.kind == "borrow" and released_at is None):
        return None
    until_ms = end_ms(terms["supportedUntil"])
    try:
        if start_ms(released_at or "") < until_ms:
            return None
        release = f"the release of {released_at}"
    except ValueError:
        release = "a release without a date"
    return NotCovered("RELEASE", f'"{feature}" is licensed for releases until {end_text(until_ms)}, not for {release}.')


def _check_expiry(pool: Pool, now_ms: float) -> NotCovered | None:
    ends_at_ms = pool.last_part.ends_at_ms
    if now_ms < ends_at_ms + CLOCK_AHEAD_MS_MAX:
        return None
    return NotCovered(
        "EXPIRED",
        f'The license for "{pool.terms["name"]}" expired on {end_text(ends_at_ms)}, and this machine\'s date is '
        f"{day_text(now_ms)}. If that date is wrong, correct the clock.",
    )


def _check_borrow(pool: Pool, claim: Claim, use: Use) -> NotCovered | None:
    if claim.kind != "borrow":
        return None
    answer, feature, borrow = claim.answer, claim.answer["feature"], pool.terms.get("borrow")
    if borrow is None:
        return NotCovered("BORROW", f'"{feature}" may not be borrowed.')
    if answer["untilMs"] > pool.last_part.ends_at_ms:
        return NotCovered("BORROW", f'"{feature}" cannot be borrowed past {end_text(pool.last_part.ends_at_ms)}.')
    if answer["untilMs"] - answer["sinceMs"] > borrow["longestSeconds"] * 1000:
        return NotCovered("BORROW", f'"{feature}" may be borrowed for up to {borrow["longestSeconds"]} s.')
    if use.amount > borrow["countMax"]:
        return NotCovered("BORROW", f'The borrow limit for "{pool.terms["name"]}" is {borrow["countMax"]}.')
    return None


def _check_count(pool: Pool, use: Use, tallied: Tallied, licensed: float) -> NotCovered | None:
    terms, name = pool.terms, pool.terms["name"]
    if "named" in terms and use.amount > 1:
        return NotCovered("COUNT", f'"{name}" allows one seat per named user; got {use.amount}.')
    if "named" in terms and tallied.sharers >= terms.get("sharersMax", math.inf):
        return NotCovered("COUNT", f'"{name}" allows {terms["sharersMax"]} checkouts per named user.')
    # A grant that only shares held seats adds none, even if a smaller license has fewer than are held.
    count = tallied.seats if tallied.added else use.amount
    if count <= licensed:
        return None
    return NotCovered("COUNT", f'The license limit for "{name}" is {licensed}; this client would hold {count}.')


def _most_at_once(pool: Pool, claim: Claim, from_ms: float) -> float:
    """The highest count at any one time from `from_ms` on. The clock may be behind, so a later start counts too."""
    return max(
        sum(
            # Overdraft seats are never borrowed.
            part.seats + (0 if claim.kind == "borrow" else part.overdraft)
            for part in pool.parts
            if part.starts_at_ms <= at_ms < part.ends_at_ms
        )
        for at_ms in {max(from_ms, part.starts_at_ms) for part in pool.parts}
    )
