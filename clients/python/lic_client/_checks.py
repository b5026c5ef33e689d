"""Chooses the license that a grant is checked against, and decides when to fetch it first.

The protocol has the rules (docs/reference/protocol.md, Checking a grant).
Each function returns None while it waits for a fetch, and is then called again.
"""

from __future__ import annotations

from typing import NamedTuple

from ._coverage import Claim, Covered, NotCovered, check_coverage, check_request
from ._issuer import License, Origin
from ._tally import Tally
from .errors import NotTrusted


class Cover(NamedTuple):
    """The license that covers a claim, and what it says of the claim."""

    license: License
    terms: Covered


class Unverified(NamedTuple):
    """The answer was given under a license that the client can't verify. `error` is None if it was replaced."""

    error: NotTrusted | None


def check_new(origin: Origin, claim: Claim, now_ms: float, held: Tally) -> Cover | NotCovered | Unverified | None:
    """Checks the seats or units that a server has just granted."""
    if mismatch := check_request(claim):
        return mismatch
    license, issuer = origin.license, origin.issuer
    if license is None:
        error = issuer.license if isinstance(issuer.license, NotTrusted) else None
        return Unverified(error) if origin.fetch() else None
    coverage = check_coverage(license.entitlements, claim, now_ms, held)
    if isinstance(coverage, Covered):
        return Cover(license, coverage)
    # The grant may be older than a reload.
    for earlier in issuer.licenses:
        if isinstance(terms := check_coverage(earlier.entitlements, claim, now_ms, held), Covered):
            return Cover(earlier, terms)
    return coverage


def check_held(origin: Origin, claim: Claim, own: Cover, now_ms: float, others: Tally) -> Cover | NotCovered | None:
    """Decides whether this server may extend the lease of a held grant, and under which license."""
    license = origin.license
    refusal = NotCovered("FEATURE", "The license of the server could not be verified.")
    if license is not None:
        is_successor = bool(license.server_keys & own.license.server_keys or license.supersedes & own.license.ids)
        if is_successor:
            claim = Claim("renewal", {}, {**claim.answer, "takes": own.terms.takes})
        coverage = check_coverage(license.entitlements, claim, now_ms, others)
        if isinstance(coverage, Covered):
            return Cover(license, coverage._replace(use=own.terms.use) if is_successor else coverage)
        refusal = coverage
    if origin.issuer.key in own.license.server_keys:
        return own
    return refusal if origin.fetch() else None
