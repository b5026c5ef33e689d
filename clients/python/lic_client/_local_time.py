"""The time of a license without servers. Defined by packages/core/vectors/local-time.json."""

from __future__ import annotations

import math
from typing import NamedTuple

from ._borrow_clock import PAST_END_MS_MAX
from ._encoding import Message
from ._entitlements import entitlements_of
from ._terms import DAY_MS


class Reading(NamedTuple):
    first_use_ms: int
    mark_ms: int
    floor_ms: int
    is_recorded: bool
    is_set_back: bool


def read_clock(file: Message, wall_ms: int, own: Message, shared: Message, ledger: Message) -> Reading:
    """Combines the wall clock with the times of this client and of the store's two records, which may be empty."""
    is_trial, known = any("days" in one for one in file["features"]), (own, shared, ledger)
    first_use_ms = min((one["firstUseMs"] for one in known if "firstUseMs" in one), default=max(wall_ms, own["markMs"]))
    floor_ms = max(own["floorMs"], shared.get("floorMs", 0), first_use_ms if is_trial else 0)
    mark_ms = max(floor_ms, *(one.get("markMs", 0) for one in known))
    ends = {one.pool.last_part.ends_at_ms for ones in entitlements_of([file], first_use_ms).values() for one in ones}
    last_end_ms = max(ends - {math.inf}, default=-math.inf)
    if last_end_ms <= mark_ms <= last_end_ms + PAST_END_MS_MAX:
        floor_ms = mark_ms
    # A leap may be a holiday or a wrong clock. It does not raise the floor, so a leap back undoes it.
    if abs(wall_ms - mark_ms) > (PAST_END_MS_MAX if is_trial else DAY_MS):
        mark_ms = max(wall_ms, floor_ms)
    elif wall_ms > mark_ms:
        floor_ms, mark_ms = floor_ms + wall_ms - mark_ms, wall_ms
    is_recorded = math.inf in ends or mark_ms <= last_end_ms + PAST_END_MS_MAX
    is_set_back = wall_ms + DAY_MS < mark_ms < last_end_ms
    return Reading(int(min(first_use_ms, mark_ms)), int(mark_ms), int(floor_ms), is_recorded, is_set_back)
