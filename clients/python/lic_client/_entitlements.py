"""What a set of license files allows, by feature. A port of `entitlementsOf` in @lic/core."""

from __future__ import annotations

import math
from typing import Iterator, NamedTuple, Sequence

from ._encoding import Message
from ._terms import DAY_MS, end_ms, parse_version, start_ms

# Entries of the same feature and version add up if they differ in these fields only.
_COUNT_FIELDS = {"name", "version", "count", "overdraft"}
_DATE_FIELDS = {"startsAt", "expiresAt", "days", "graceDays"}


class Part(NamedTuple):
    """The seats or units that one license file adds to a pool. `ends_at_ms` includes the grace period."""

    file: Message
    seats: float
    overdraft: float
    starts_at_ms: float
    expires_at_ms: float
    ends_at_ms: float


class Pool(NamedTuple):
    """The seats or units of one version of a feature, from all license files."""

    key: tuple[object, ...]
    terms: Message
    parts: list[Part]

    @property
    def last_part(self) -> Part:
        return max(self.parts, key=lambda part: part.ends_at_ms)


class Source(NamedTuple):
    """A pool that can serve one version of a feature. `price` is None if the pool is the feature's own."""

    pool: Pool
    version: str
    price: int | None


Entitlements = dict[str, list[Source]]


def active_files(files: Sequence[Message]) -> list[Message]:
    """The files that no other file supersedes."""
    superseded = {one for file in files for one in file.get("supersedes", ())}
    return [file for file in files if file["id"] not in superseded]


def entitlements_of(files: Sequence[Message], first_use_ms: float = math.inf) -> Entitlements:
    """Raises ValueError for entries that don't add up: the terms of one file would apply to the seats of another."""
    pools: dict[object, Pool] = {}
    for file in active_files(files):
        for terms in _unpacked(file["features"]):
            key = (terms["name"], parse_version(terms["version"]))
            pool = pools.setdefault(key, Pool(key, terms, []))
            if pool.parts and _fixed_terms(terms) != _fixed_terms(pool.terms):
                raise ValueError("the terms of a feature differ")
            pool.parts.append(_part_of(file, terms, first_use_ms))
    sources: Entitlements = {}
    for pool in pools.values():
        versions = sources.setdefault(pool.terms["name"], [])
        if versions and ("metered" in pool.terms) != ("metered" in versions[0].pool.terms):
            raise ValueError("a feature has both seats and units")
        versions.append(Source(pool, pool.terms["version"], None))
    for pool in pools.values():
        for served in (*pool.terms.get("suite", ()), *pool.terms.get("tokens", ())):
            sources.setdefault(served["name"], []).append(Source(pool, served["version"], served.get("tokens", 1)))
    return sources


def ends_of_pools(file: Message, first_use_ms: float) -> set[float]:
    """When the grace periods of a license end. The end of a permanent pool is infinite."""
    return {_part_of(file, terms, first_use_ms).ends_at_ms for terms in _unpacked(file["features"])}


def _unpacked(features: Sequence[Message]) -> Iterator[Message]:
    """Replaces each package by its features. Entries with `partOf` add no seats."""
    for feature in features:
        if "partOf" in feature:
            continue
        terms = {field: value for field, value in feature.items() if field != "package"}
        count = math.inf if terms["count"] == "uncounted" else terms["count"]
        for one in feature.get("package", [feature]):
            seats = one.get("seats", 1)
            counts = {"count": count * seats, "overdraft": terms.get("overdraft", 0) * seats}
            yield {**terms, **counts, "name": one["name"], "version": one["version"]}


def _fixed_terms(terms: Message) -> Message:
    variable = _COUNT_FIELDS if terms.get("metered") == "once" else _COUNT_FIELDS | _DATE_FIELDS
    return {field: value for field, value in terms.items() if field not in variable}


def _part_of(file: Message, terms: Message, first_use_ms: float) -> Part:
    starts_at_ms = start_ms(terms["startsAt"]) if "startsAt" in terms else 0
    expires_at_ms = min(end_ms(terms.get("expiresAt")), first_use_ms + terms.get("days", math.inf) * DAY_MS)
    ends_at_ms = expires_at_ms + terms.get("graceDays", 0) * DAY_MS
    return Part(file, terms["count"], terms["overdraft"], starts_at_ms, expires_at_ms, ends_at_ms)
