"""How long seats are held without an answer (guarantee L1 Lease and L4 Lost)."""

from __future__ import annotations

import math
import time
from typing import Callable, NamedTuple

# If the two clocks diverge by more, the machine slept or a clock was set.
CLOCK_PARTING_S_MAX = 1
# After that, the servers get this long to answer before a loss is reported.
SKEW_GRACE_S = 5
# Servers extend a lease by at most this much.
EXTENSION_S_MAX = 600


class Instant(NamedTuple):
    """A reading of both clocks, in seconds."""

    monotonic: float
    wall: float

    @property
    def wall_ms(self) -> float:
        return self.wall * 1000

    def is_skewed_from(self, other: Instant) -> bool:
        return abs((self.wall - self.monotonic) - (other.wall - other.monotonic)) > CLOCK_PARTING_S_MAX


Clock = Callable[[], Instant]


def system_clock() -> Instant:
    return Instant(time.monotonic(), time.time())


class LeaseSpan(NamedTuple):
    """The shortest lease of a session with its extension, and what is left of it."""

    length_s: float
    left_s: float


class Lease:
    """The moment from which the leases of a session count. Any thread may read it."""

    def __init__(self, clock: Clock) -> None:
        self.clock = clock
        self._start: Instant | None = None
        self._skewed_since = math.inf
        # When the last message was sent that a quorum has answered, monotonic.
        self._confirmed_at = -math.inf

    @property
    def extension_s(self) -> float:
        """The active extension. Only the client's thread may read it."""
        return 0 if self._start is None else max(0, self._start.monotonic - self._confirmed_at)

    def confirm(self, sent: Instant, extension_s: float) -> None:
        """A quorum has answered a message that was sent at `sent`."""
        self._confirmed_at = max(self._confirmed_at, sent.monotonic)
        extension_s = min(extension_s, EXTENSION_S_MAX)
        start = Instant(sent.monotonic + extension_s, sent.wall + extension_s)
        if self._start is None or start > self._start or start.is_skewed_from(self._start):
            self._start, self._skewed_since = start, math.inf

    def age_s(self) -> float:
        """How much of the leases is used up. Infinite after a sleep, which the monotonic clock may have missed."""
        start, now = self._start, self.clock()
        return math.inf if start is None or now.is_skewed_from(start) else now.monotonic - start.monotonic

    def unconfirmed_s(self) -> float:
        """The time since the last confirmation. Unlike `age_s`, it ignores the extension."""
        return self.age_s() + self.extension_s

    def skew_grace_s(self, lease_s: float) -> float:
        """For how much longer skewed clocks are not reported as a loss. Only the client's thread may call it."""
        start, now = self._start, self.clock()
        if start is None or not now.is_skewed_from(start):
            self._skewed_since = math.inf
            return 0
        self._skewed_since = min(self._skewed_since, now.monotonic)
        return max(0, min(self._skewed_since + SKEW_GRACE_S, start.monotonic + lease_s) - now.monotonic)


class Cohort(NamedTuple):
    """The grants of a server that the clocks affect alike. A client has few cohorts, however many grants it has."""

    lease: Lease
    lease_s: float
    valid_until_ms: float
    # They have passed their check, and have not ended.
    is_held: bool

    @property
    def left_s(self) -> float:
        return self.lease_s - self.lease.age_s()

    @property
    def is_confirmed(self) -> bool:
        return self.is_held and self.left_s > 0 and self.lease.clock().wall_ms < self.valid_until_ms

    def skew_grace_s(self) -> float:
        return self.lease.skew_grace_s(self.lease_s)


def seconds_between(then: Instant, now: Instant) -> float:
    """By the clock that has advanced more, since the monotonic one may miss a sleep."""
    return max(now.monotonic - then.monotonic, now.wall - then.wall)
