"""A granted checkout."""

from __future__ import annotations

import math
from functools import cached_property
from typing import TYPE_CHECKING, Protocol, Sequence

from ._checks import Cover
from ._coverage import Claim, Covered
from ._encoding import Message
from ._held import SERVER, Held, SeatSource, State
from ._issuer import Origin
from ._lease import Cohort, Lease
from ._terms import utc_time
from .errors import SeatLost

if TYPE_CHECKING:
    from datetime import datetime


class Holding(Held):
    """A session's state for one grant."""

    def __init__(self, request: Message, grant: Message, origin: Origin, lease: Lease, active: set[Holding]) -> None:
        """It joins `active` when the program reports activity."""
        super().__init__(grant, SERVER, lease.clock)
        self.request, self.lease, self._active = request, lease, active
        # The origin of the newest answer that lists the grant.
        self.origin = origin
        # None until the grant has passed its check.
        self.cover: Cover | None = None
        # The servers have ended it, and keep its seats until that is acknowledged.
        self.is_ending = grant["state"] == "ending"

    @property
    def claim(self) -> Claim:
        return Claim("grant", self.request, self.grant)

    @property
    def valid_until_ms(self) -> float:
        return -math.inf if self.cover is None else self.cover.terms.valid_until_ms

    @property
    def lease_s(self) -> float:
        return float(self.grant["leaseMs"]) / 1000

    @property
    def terms(self) -> Covered:
        assert self.cover is not None
        return self.cover.terms

    @property
    def cohort(self) -> Cohort:
        return Cohort(self.lease, self.lease_s, self.valid_until_ms, self.ended is None and self.cover is not None)

    @property
    def is_confirmed(self) -> bool:
        return self.lease.age_s() < self.lease_s and self.clock().wall_ms < self.valid_until_ms

    @property
    def has_outlived_lease(self) -> bool:
        if self.ended is not None:
            return self.ended_after_lease
        # An infinite age says only that the clocks are skewed.
        return self.lease_s <= self.lease.age_s() < math.inf

    @property
    def is_fresh(self) -> bool:
        """Whether an operation may begin on the grant: it is covered, and half of its lease is left."""
        return self.is_confirmed and self.lease.age_s() <= self.lease_s / 2

    def skew_grace_s(self) -> float:
        return self.lease.skew_grace_s(self.lease_s)

    def note_activity(self) -> None:
        super().note_activity()
        if self.ended is None:
            self._active.add(self)


class Owner(Protocol):
    """What a seat needs from its client."""

    @property
    def is_forked(self) -> bool:
        """Whether the client belongs to a parent of this process."""

    def release(self, holdings: Sequence[Held]) -> None:
        """Ends the grants, and gives them back."""

    def wake(self) -> None:
        """Makes the client read its clocks."""


class Seat:
    """One or more seats of a feature, from `Client.seat`. At the end of a `with` statement they are checked in.

    `vendor_data`, `expires_at`, `licensee` and `license_id` are those of the verified license at the checkout.
    `waited` is the time in the queue, in seconds, and 0 if the checkout did not wait.
    """

    def __init__(self, holding: Held, owner: Owner) -> None:
        self._holding, self._owner = holding, owner
        self._last_state: State = "holding"
        # Then the program may wait for a callback with `holding`, even if it had none with `lost`.
        self._was_seen_lost = False
        self._woke_client_at = holding.clock()
        grant, terms = holding.grant, holding.terms
        self.feature: str = grant["feature"]
        self.version: str = grant["version"]
        self.count: int = grant["count"]
        self.in_grace: bool = grant.get("inGrace", False)
        self.overdraft: bool = grant.get("overdraft", False)
        self.vendor_data: str | None = terms.vendor_data
        self._expires_at_ms = terms.expires_at_ms
        self.licensee: str = terms.licensee
        self.license_id: str = terms.license_id
        self.waited: float = holding.waited_s

    @property
    def id(self) -> str:
        """Like `source`, it may change when the seat is taken again."""
        return str(self._holding.grant["id"])

    @property
    def source(self) -> SeatSource:
        return self._holding.source

    @cached_property
    def expires_at(self) -> datetime | None:
        return utc_time(self._expires_at_ms)

    @property
    def state(self) -> State:
        """`lost`: the lease expired without an answer. The client keeps trying, and `holding` or `ended` follows."""
        if self.ended is not None:
            return "ended"
        before, self._last_state = self._last_state, (state := self._holding.state)
        if state != "lost":
            return state
        now = self._holding.clock()
        if before != "lost" or not self._was_seen_lost or now.is_skewed_from(self._woke_client_at):
            self._was_seen_lost, self._woke_client_at = True, now
            self._holding.on_change()
            # After the machine has slept, the client's thread would notice that only at its next heartbeat.
            self._owner.wake()
        return state

    @property
    def holds(self) -> bool:
        """Whether the seats are certainly held at this moment. It reads clocks only, so ask as often as you like."""
        return self.state == "holding"

    @property
    def ended(self) -> str | None:
        """Why the grant has ended: `checkedIn`, `revoked`, `expired`, `reclaimed`, `forked` and others."""
        return "forked" if self._owner.is_forked else self._holding.ended

    @property
    def was_lost(self) -> bool:
        """Whether the seat has ended after its lease had run out, as when an operation has held the GIL for so long."""
        return self._holding.ended_after_lease

    def check(self) -> None:
        """Raises `SeatLost` unless the seats are held."""
        state, note = self.state, self._holding.note
        if state == "lost":
            who = "servers have" if self.source == SERVER else "store has"
            message = f'The license {who} not confirmed the seat of "{self.feature}" in time.'
            raise SeatLost("LOST", message, {"feature": self.feature, "reason": "lost"})
        if state == "ended":
            why = f"{self.ended}, {note}" if note else self.ended
            details = {"feature": self.feature, "reason": self.ended, "note": note}
            raise SeatLost("ENDED", f'The seat of "{self.feature}" has ended: {why}.', details)

    def active(self) -> None:
        """Reports activity of the user. From the first call on, the administrator's policy may end the seat as idle."""
        self._holding.note_activity()

    def checkin(self) -> None:
        """Gives the seats back. Waits at most 2 s, then continues in the background. Idempotent; never raises."""
        self._owner.release([self._holding])

    def _change_since(self, reported: State) -> State | None:
        """The state for which a callback is due, if any. Only the client's thread may call it."""
        # In this order, since the state must be newer than the loss that the program has seen.
        was_seen_lost, state = self._was_seen_lost, self._holding.state
        if self._holding.skew_grace_s() > 0 and state == "lost":
            return None
        if state == reported and not (state == "holding" and was_seen_lost):
            return None
        self._was_seen_lost = False
        return state

    def __enter__(self) -> Seat:
        return self

    def __exit__(self, *_: object) -> None:
        self.checkin()

    def __repr__(self) -> str:
        return f"<Seat {self.id}: {self.count} of {self.feature} {self.version}, {self.state}>"


class Seats(tuple[Seat, ...]):
    """The result of `Client.seats`: a `Seat` for each request. At the end of a `with` statement all are checked in."""

    @property
    def holds(self) -> bool:
        """Whether all seats are certainly held at this moment."""
        return all(seat.holds for seat in self)

    def check(self) -> None:
        """Raises `SeatLost` unless all seats are held."""
        for seat in self:
            seat.check()

    def checkin(self) -> None:
        """See `Seat.checkin`."""
        for owner in dict.fromkeys(seat._owner for seat in self):
            owner.release([seat._holding for seat in self if seat._owner is owner])

    def __enter__(self) -> Seats:
        return self

    def __exit__(self, *_: object) -> None:
        self.checkin()
