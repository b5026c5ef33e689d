"""Decides when a request to the vendor's service is repeated (docs/reference/activation.md, Requests)."""

from __future__ import annotations

import re
from enum import Enum, auto
from typing import Callable, NamedTuple

from ._encoding import random_fraction

PASSING_STATUSES = (429, 502, 503, 504)
PAUSE_S_MIN, PAUSE_S_MAX, JITTER = 0.25, 2, 1 / 4


class Fault(Enum):
    # One of `PASSING_STATUSES`, or a connection that broke.
    PASSING = auto()
    CONNECTION_REFUSED = auto()
    LASTING = auto()


class Failure(NamedTuple):
    """Why a request has brought neither an answer nor a refusal."""

    fault: Fault
    cause: str
    # The network may have answered with its login page in place of the service.
    suggests_sign_in: bool = False
    retry_after: str = ""


class Patience(NamedTuple):
    """A repeat begins only within `limit_s` of the first request, and only while the result `is_wanted`."""

    limit_s: float
    is_wanted: Callable[[], bool] = lambda: True
    faults: tuple[Fault, ...] = (Fault.PASSING,)
    # For a refresh in the background: a request that a dead network has swallowed must soon make way for the next.
    is_hurried: bool = False
    has_lost_seat: bool = False

    def pause_s(self, failure: Failure, repeats: int, elapsed_s: float) -> float | None:
        """The pause before the next request, after so many `repeats`. None if the failure stands."""
        pause_s: float = min(PAUSE_S_MIN * 2 ** min(repeats, 10), PAUSE_S_MAX) * (1 + JITTER * random_fraction())
        if re.fullmatch("[0-9]+", failure.retry_after):
            pause_s = max(pause_s, float(failure.retry_after))
        return pause_s if failure.fault in self.faults and elapsed_s + pause_s <= self.limit_s else None


NO_REPEATS = Patience(0, faults=())
