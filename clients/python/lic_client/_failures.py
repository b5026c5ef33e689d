"""Combines the errors of several sources (docs/reference/local-licenses.md, The order)."""

from __future__ import annotations

from ._encoding import given
from ._held import SERVER, SeatSource
from .errors import LicenseError

Failures = list[tuple[SeatSource, LicenseError]]

_RANKS = {"NO_SEATS": -1, "WAIT_OVER": -1, "UNKNOWN_FEATURE": 1, "LICENSE_SIGNATURE": 2}


def most_telling(failures: Failures) -> LicenseError:
    source, error = min(failures, key=lambda one: (_RANKS.get(one[1].code, 0), one[0] != SERVER))
    if source == SERVER and len(failures) == 1:
        return error
    sources = [given(kind=one.kind, path=one.path, code=why.code, message=why.message) for one, why in failures]
    tried = ", ".join(f"{one} ({why.code})" for one, why in failures)
    return type(error)(error.code, f"{error.message} Tried: {tried}.", {**error.details, "sources": sources})


def no_servers() -> LicenseError:
    return LicenseError("SERVERS_NOT_CONFIGURED", "This call needs license servers, and none are configured.")
