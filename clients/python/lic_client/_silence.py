"""Decides when a connection without answers is given up (guarantee F4 Finding control)."""

from __future__ import annotations

import math

from ._servers import LOST_REDIAL_S
from ._session import Session

# How long an answer may usually be overdue. The time doubles, since the server may just be slow.
OVERDUE_S_MIN, OVERDUE_S_MAX = 3, 20
# While seats are given back, and after a sleep, a connection gets this long, or so many times its last response time.
SHORT_S, RESPONSE_TIMES = 1, 4
# After a sleep, the new connection has to be ready before the seats are reported as lost.
AFTER_SLEEP_S_MAX = 2


class Silence:
    """Watches the connection that a session uses. `timeout_s` is that of the client's calls. Times are monotonic."""

    def __init__(self, session: Session, timeout_s: float) -> None:
        self._session, self._timeout_s = session, timeout_s
        self._overdue_s = OVERDUE_S_MIN
        self._heard_at = -math.inf
        # The limit from a sleep or a close until the next message. It also applies to a resume.
        self._doubt_s = math.inf

    @property
    def is_in_doubt(self) -> bool:
        return self._doubt_s < math.inf

    @property
    def is_silent(self) -> bool:
        """Whether the server owes an answer, and has sent nothing since, not even a refusal."""
        return self._heard_at <= self._session.waiting_since < math.inf

    def note_message(self, now: float) -> None:
        """The connection has brought a message, which is the welcome if the connection is new."""
        self._heard_at, self._doubt_s = now, math.inf

    def note_all_answered(self) -> None:
        self._overdue_s = OVERDUE_S_MIN

    def note_given_up(self) -> None:
        self._overdue_s, self._doubt_s = min(2 * self._overdue_s, OVERDUE_S_MAX), math.inf

    def note_sleep(self) -> None:
        self._doubt_s = min(self._doubt_s, self._short_s, AFTER_SLEEP_S_MAX)

    def note_close(self) -> None:
        self._doubt_s = SHORT_S

    def give_up_at(self, answer_due_at: float, is_lost: bool) -> float:
        """Infinite while the server owes no answer."""
        session, limits_s = self._session, [self._doubt_s]
        if is_lost:
            limits_s.append(LOST_REDIAL_S)
        # A server that is slow to resume would otherwise get one resume after the other.
        if session.calls.awaited and not session.is_resuming:
            limits_s.append(self._timeout_s / 2)
            if session.calls.awaited.giving_back:
                limits_s.append(self._short_s)
        silent_since = max(session.waiting_since, self._heard_at)
        # A client that only holds seats keeps real time, as their leases do.
        blocked_s = session.calls.blocked.extension_s(session.waiting_since) if session.calls.awaited else 0
        return min(answer_due_at + self._overdue_s, silent_since + min(limits_s)) + blocked_s

    @property
    def _short_s(self) -> float:
        return max(SHORT_S, RESPONSE_TIMES * self._session.round_trip_s)
