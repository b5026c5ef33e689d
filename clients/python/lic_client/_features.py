"""The list of licensed features (docs/reference/client-calls.md)."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, NamedTuple

from ._entitlements import Entitlements, Source
from ._held import SeatSource
from ._terms import parse_version, utc_time

if TYPE_CHECKING:
    from datetime import datetime


class Feature(NamedTuple):
    """A licensed version of a feature. `expires_at` is without the grace period, and None if it is permanent."""

    feature: str
    version: str
    expires_at: datetime | None
    vendor_data: str | None
    licensee: str
    license_id: str
    source: SeatSource


def features_of(licensed: Entitlements, source: SeatSource) -> list[Feature]:
    features = []
    for name in sorted(licensed):
        for one in sorted(licensed[name], key=lambda one: (parse_version(one.version), _expiry_ms(one))):
            expires_at = None if _expiry_ms(one) == math.inf else utc_time(_expiry_ms(one))
            file, vendor_data = one.pool.last_part.file, one.pool.terms.get("vendorData")
            features.append(Feature(name, one.version, expires_at, vendor_data, file["licensee"], file["id"], source))
    return features


def _expiry_ms(source: Source) -> float:
    return max(part.expires_at_ms for part in source.pool.parts)
