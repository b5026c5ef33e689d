"""Decides when a request to the vendor's service is retried (docs/reference/activation.md, Requests)."""

from __future__ import annotations

import re
from enum import Enum, auto
from typing import Callable, NamedTuple

from ._encoding import random_fraction

TRANSIENT_STATUSES = (429, 502, 503, 504)
BACKOFF_S_MIN, BACKOFF_S_MAX, JITTER = 0.25, 2, 1 / 4


class Fault(Enum):
    # One of `TRANSIENT_STATUSES`, or a connection that broke.
    TRANSIENT = auto()
    CONNECTION_REFUSED = auto()
    PERMANENT = auto()


class Failure(NamedTuple):
    """Why a request has brought neither an answer nor a refusal."""

    fault: Fault
    cause: str
    # The network may have answered with its login page in place of the service.
    suggests_sign_in: bool = False
    retry_after: str = ""


class Patience(NamedTuple):
    """A retry begins only within `limit_s` of the first request, and only while the result `is_wanted`."""

    limit_s: float
    is_wanted: Callable[[], bool] = lambda: True
    faults: tuple[Fault, ...] = (Fault.TRANSIENT,)
    # For a refresh in the background: a request that a dead network has swallowed must soon make way for the next.
    is_hurried: bool = False
    has_lost_seat: bool = False

    def backoff_s(self, failure: Failure, retries: int, elapsed_s: float) -> float | None:
        """The backoff before the next request, after so many `retries`. None if the failure stands."""
        backoff_s: float = min(BACKOFF_S_MIN * 2 ** min(retries, 10), BACKOFF_S_MAX) * (1 + JITTER * random_fraction())
        if re.fullmatch("[0-9]+", failure.retry_after):
            backoff_s = max(backoff_s, float(failure.retry_after))
        return backoff_s if failure.fault in self.faults and elapsed_s + backoff_s <= self.limit_s else None


NO_RETRIES = Patience(0, faults=())
