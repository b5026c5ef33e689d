"""A seat that is taken again after it was reclaimed (docs/reference/client-calls.md)."""

from __future__ import annotations

import math
from typing import Callable

from ._call import Call
from ._coverage import Covered
from ._encoding import Message
from ._held import ACCIDENTS, Held
from ._lease import Cohort
from ._sources import Sources
from .errors import LicenseError

FINAL_DENIALS = ("EXPIRED", "UNKNOWN_FEATURE", "VERSION_NOT_LICENSED", "EXCLUDED", "NOT_INCLUDED")
RETRY_S = 10


class Retaken(Held):
    """Stands for a series of grants, and is lost between them."""

    def __init__(self, first: Held, request: Message, call: Call, sources: Sources) -> None:
        super().__init__(first.grant, first.source, first.clock)
        self.current, self._sources = first, sources
        self.attempt: Call | None = None
        self._retry_at = -math.inf
        wanted = {name: value for name, value in request.items() if name not in ("more", "countMin")}
        self._body: Message = {**wanted, "t": "checkout", "count": first.grant["count"]}
        self._timeout_s, self._fallback = call.timeout_s, call.fallback
        # Any thread calls it when `due_at` may have changed.
        self.on_due: Callable[[], None] = lambda: None
        first.on_change = self._note_change

    @property
    def terms(self) -> Covered:
        return self.current.terms

    @property
    def is_confirmed(self) -> bool:
        return self.current.state == "holding"

    @property
    def cohort(self) -> Cohort | None:
        return self.current.cohort

    @property
    def has_outlived_lease(self) -> bool:
        return self.current.has_outlived_lease

    @property
    def ended(self) -> str | None:
        current = self.current
        if (reason := current.ended) and reason not in ACCIDENTS and not self._is_refreshable(current):
            self.end(reason, current.note)
        return self._ended

    @property
    def due_at(self) -> float:
        """When the next attempt is due, monotonic."""
        return self._retry_at if self.current.ended and not self.ended and self.attempt is None else math.inf

    def skew_grace_s(self) -> float:
        return 0 if self.current.ended else self.current.skew_grace_s()

    def note_activity(self) -> None:
        self.current.note_activity()

    def begin_attempt(self) -> Call:
        attempt = self.attempt = Call(self._body, self._timeout_s)
        attempt.is_retake = True
        attempt.fallback, attempt.on_update = self._fallback, lambda: self._answered(attempt)
        return attempt

    def _note_change(self) -> None:
        self.on_change()
        self.on_due()

    def _is_refreshable(self, seat: Held) -> bool:
        is_expired = seat.ended == "expired" and seat.source.kind == "file"
        return is_expired and any(one.id == seat.terms.license_id for one in self._sources.activated)

    def _answered(self, attempt: Call) -> None:
        result = attempt.updates.get()
        if isinstance(result, LicenseError):
            self.attempt, self._retry_at = None, self.clock().monotonic + RETRY_S
            # An ended trial's error comes before that of servers which may be back soon.
            is_outage = any(one["code"] == "NO_SERVER" for one in result.details.get("sources", ()))
            expired = (one for one in self._sources.activated if one.is_expired)
            may_return = result.code == "EXPIRED" and any(one.is_paid_after(one.read_at_ms) for one in expired)
            if result.code in FINAL_DENIALS and not is_outage and not may_return:
                self.end(self.current.ended or "reclaimed", result.message)
        elif attempt.seats:
            [seat] = attempt.seats
            # A product that has reported activity stays subject to the idle rule.
            if self.current.active_at is not None:
                seat.note_activity()
            seat.on_change = self._note_change
            self.attempt, self.grant, self.source, self.current = None, seat.grant, seat.source, seat
        self._note_change()
