"""What the seats of all sources have in common."""

from __future__ import annotations

from abc import ABC, abstractmethod
from typing import Callable, Literal, NamedTuple

from ._coverage import Covered
from ._encoding import Message
from ._lease import Clock, Cohort

State = Literal["holding", "lost", "ended"]

# The ends of a grant that nobody has decided on.
ACCIDENTS = ("reclaimed", "disconnected", "sessionEnded", "recovered")


class SeatSource(NamedTuple):
    """Where a seat or feature comes from. Only a `file` has a path, which is absolute."""

    kind: Literal["file", "trial", "server", "borrow"]
    path: str | None = None

    def __str__(self) -> str:
        return self.path or self.kind


SERVER = SeatSource("server")


class Held(ABC):
    """The state behind a `Seat`. Any thread may read it and end it."""

    def __init__(self, grant: Message, source: SeatSource, clock: Clock) -> None:
        self.grant, self.source, self.clock = grant, source, clock
        self._ended: str | None = None
        self.note: str | None = None
        self.ended_after_lease = False
        self.active_at: float | None = None
        self.waited_s = 0.0
        # Any thread calls it after a change that `cohort` does not show. It must neither block nor raise.
        self.on_change: Callable[[], None] = lambda: None

    @property
    @abstractmethod
    def terms(self) -> Covered:
        """What the license says of the grant."""

    @property
    @abstractmethod
    def is_confirmed(self) -> bool:
        """Whether the seats are held at this moment, unless they have ended."""

    @property
    def cohort(self) -> Cohort | None:
        """None unless the seat is a server's."""
        return None

    @property
    def has_outlived_lease(self) -> bool:
        """Whether a server's lease has run out: by now, or by the end of a grant that has ended."""
        return False

    @property
    def ended(self) -> str | None:
        return self._ended

    @property
    def state(self) -> State:
        # In this order, since another thread ends a grant before it renews the lease of the rest.
        is_confirmed = self.is_confirmed
        if self.ended is not None:
            return "ended"
        return "holding" if is_confirmed else "lost"

    def skew_grace_s(self) -> float:
        return 0

    def note_activity(self) -> None:
        self.active_at = self.clock().monotonic

    def end(self, reason: str, note: str | None = None) -> None:
        if self._ended is None:
            self.ended_after_lease = self.has_outlived_lease
            self.note, self._ended = note, reason
            self.on_change()
