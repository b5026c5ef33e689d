"""Decides a checkout from a license without servers. Defined by packages/core/vectors/local-decisions.json."""

from __future__ import annotations

from typing import NamedTuple, Sequence

from ._coverage import Claim, check_release, licensed_pool
from ._encoding import Message
from ._entitlements import Entitlements, Pool, Source
from ._terms import end_text, parse_version, time_text
from .errors import Denied


class Decision(NamedTuple):
    source: Source
    seats: int

    @property
    def stored(self) -> Message:
        """What the store records."""
        terms = self.source.pool.terms
        return {"feature": terms["name"], "version": terms["version"], "count": self.seats}


def decide(licensed: Entitlements, holders: list[Message], now_ms: int, requests: Sequence[Message]) -> list[Decision]:
    """The last of the holders is the requester. Raises `Denied`."""
    decisions = []
    for request in requests:
        decision = _choose(_candidates(licensed, request, now_ms), licensed, holders, request)
        holders = [*holders, {**holders[-1], "seats": [decision.stored]}]
        decisions.append(decision)
    return decisions


def pool_of(licensed: Entitlements, seat: Message) -> Pool | None:
    """The pool that a stored seat counts against."""
    key = licensed_pool(licensed, (seat["feature"], parse_version(seat["version"])))
    return next((one.pool for one in licensed.get(seat["feature"], ()) if one.pool.key == key), None)


def has_room(licensed: Entitlements, holders: list[Message], pool: Pool, count: int) -> bool:
    """The last of the holders is the requester."""
    return _shared_and_available(pool, licensed, holders)[1] >= count


def _candidates(licensed: Entitlements, request: Message, now_ms: int) -> list[Source]:
    left = sorted(licensed.get(request["feature"], ()), key=lambda one: (bool(one.price), parse_version(one.version)))
    if not left:
        raise _denial("UNKNOWN_FEATURE", request, "is not licensed")
    lowest = parse_version(request.get("version", "0"))
    if not (left := [one for one in left if lowest and (parse_version(one.version) or ()) >= lowest]):
        raise _denial("VERSION_NOT_LICENSED", request, f"is not licensed in version {request['version']}")
    if not (left := [one for one in left if not check_release(one.pool.terms, Claim("grant", request, {}))]):
        release = f"the release of {request['releasedAt']}" if "releasedAt" in request else "a release without a date"
        raise _denial("RELEASE_NOT_COVERED", request, f"is not licensed for {release}")
    parts = [one.pool.last_part for one in left]
    if valid := [one for one, part in zip(left, parts) if part.starts_at_ms <= now_ms < part.ends_at_ms]:
        return valid
    if starts := [part.starts_at_ms for part in parts if part.starts_at_ms > now_ms]:
        raise _denial("NOT_STARTED", request, f"is licensed from {time_text(min(starts))} UTC")
    end = end_text(max(part.expires_at_ms for part in parts))
    raise _denial("EXPIRED", request, f"expired on {end}")


def _choose(left: list[Source], licensed: Entitlements, holders: list[Message], request: Message) -> Decision:
    count, count_min = request["count"], request.get("countMin", request["count"])
    if (most := max(one.pool.last_part.seats for one in left)) < count_min:
        raise _denial("COUNT_TOO_HIGH", request, f"is licensed with a count of {most}, not {count_min}")
    offers = [(one, *_shared_and_available(one.pool, licensed, holders)) for one in left]
    if not (offers := [offer for offer in offers if min(offer[2], offer[0].pool.last_part.seats) >= count_min]):
        raise _denial("NO_SEATS", request, "has too few free seats on this machine")
    source, _, available = min(offers, key=lambda offer: (offer[1] < count, offer[2] < count))
    return Decision(source, min(count, available))


def _shared_and_available(pool: Pool, licensed: Entitlements, holders: list[Message]) -> tuple[int, float]:
    counts: dict[tuple[str, str], list[int]] = {}
    for holder in holders:
        for seat in holder["seats"]:
            if pool_of(licensed, seat) is pool:
                counts.setdefault((holder["user"], holder["host"]), []).append(seat["count"])
    is_shared = "suite" in pool.terms
    taken = sum(max(ones) if is_shared else sum(ones) for ones in counts.values())
    shared = max(counts.get((holders[-1]["user"], holders[-1]["host"]), [0])) if is_shared else 0
    return shared, shared + max(0, pool.last_part.seats - taken)


def _denial(code: str, request: Message, problem: str) -> Denied:
    return Denied(code, f'"{request["feature"]}" {problem}.', {"feature": request["feature"]})
