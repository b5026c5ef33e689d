"""What a wrong clock means for a borrow (docs/embed/borrowing.md, Borrows and the clock)."""

from __future__ import annotations

from ._encoding import Message
from ._terms import DAY_MS
from .errors import LicenseError

# A larger difference from the servers' time is reported.
DIFFERENCE_MS_MAX = 600_000
# The share of a borrow that a reported difference may cost.
COST_SHARE_MAX = 0.1
# A time that is further past a borrow's end may come from a wrong clock, and is not recorded.
PAST_END_MS_MAX = 30 * DAY_MS


def check_clock(wall_ms: float, servers_ms: float, ends: Message) -> float:
    """How far the clock is ahead, or 0 if that is not worth reporting. Raises `CLOCK_AHEAD` if it costs too much.

    Nothing unsigned may move a borrow's end, so the difference can't be compensated.
    """
    ahead_ms = round(wall_ms - servers_ms)
    if abs(ahead_ms) <= DIFFERENCE_MS_MAX:
        return 0
    duration_ms = ends["inMs"] if "inMs" in ends else ends["atMs"] - servers_ms
    # The servers deny an end in the past.
    if duration_ms <= 0 or ahead_ms <= duration_ms * COST_SHARE_MAX:
        return ahead_ms
    hours, minutes = divmod(round(ahead_ms / 60_000), 60)
    message = (
        f"This machine's clock is {hours} h {minutes} min ahead of the license servers, so the borrow would expire "
        "early. Correct the clock and borrow again. "
        "If the clock is right, retry in ten minutes: the servers may have just restarted after a long outage."
    )
    raise LicenseError("CLOCK_AHEAD", message, {"aheadMs": ahead_ms})


def next_mark_ms(mark_ms: float, wall_ms: float, until_ms: float) -> float:
    """The time to record for a borrow that ends at `until_ms`."""
    return mark_ms if wall_ms > until_ms + PAST_END_MS_MAX else max(mark_ms, wall_ms)
