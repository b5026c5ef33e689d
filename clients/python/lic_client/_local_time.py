"""The time of a license without servers (clients/README.md, The time)."""

from __future__ import annotations

import math
from typing import NamedTuple

from ._encoding import Message
from ._entitlements import ends_of_pools
from ._messages import is_number
from ._terms import DAY_MS, start_ms

# A corrected clock may be this far behind an earlier correct reading.
DRIFT_MS_MAX = 3_600_000
FIELDS = ("firstUseMs", "markMs", "floorMs", "usedMs", "endedMs", "jumpMs")


class Times(NamedTuple):
    """The `FIELDS` of a record, UTC ms. The defaults stand for absent fields."""

    first_use: float
    mark: float
    floor: float
    used: float = -math.inf
    ended: float = -math.inf
    jump: float = 0

    @property
    def fields(self) -> Message:
        absent = map(self._field_defaults.get, self._fields)
        return {name: int(ms) for name, ms, default in zip(FIELDS, self, absent) if ms != default}

    def advanced(self, ms: float) -> Times:
        return self._replace(mark=self.mark + ms, floor=self.floor + ms)


class Reading(NamedTuple):
    """The time by which a transaction decides, and the record that it stores if it writes."""

    at_ms: int
    first_use_ms: int
    is_set_back: bool
    record: Times


def is_trial(file: Message) -> bool:
    return any("days" in one for one in file["features"])


def stored_times(file: Message, shared: Message, ledger: Message) -> Times | None:
    """Combines a store's two records, which may be empty."""
    if not (records := [one for one in (shared, ledger) if one]):
        return None
    first_use, mark = min(one["firstUseMs"] for one in records), max(one["markMs"] for one in records)
    optional = {name: shared[f"{name}Ms"] for name in Times._field_defaults if is_number(shared.get(f"{name}Ms"))}
    return Times(first_use, mark, shared.get("floorMs", start_ms(file["issuedAt"])), **optional)


def read_clock(file: Message, wall: int, own: Times | None, stored: Times | None) -> Reading:
    """`own` is the record that this client wrote last, advanced by the monotonic clock."""
    last = _last_record(file, wall, own, stored)
    now = _next_record(file, last, wall)
    at_ms, first_use_ms, end = int(now.mark), int(now.first_use), _end_of(file, now)
    if at_ms < end:
        return Reading(at_ms, first_use_ms, end < math.inf and at_ms > wall + DAY_MS, now._replace(used=at_ms))
    # The clock may be wrong, so a time after the end is recorded only if seats can still be granted.
    kept = now if math.inf in ends_of_pools(file, first_use_ms) else stored or last
    return Reading(at_ms, first_use_ms, False, kept._replace(used=last.used, ended=max(now.ended, end), jump=0))


def _end_of(file: Message, times: Times) -> float:
    return max(ends_of_pools(file, times.first_use) - {math.inf}, default=math.inf)


def _last_record(file: Message, wall: int, own: Times | None, stored: Times | None) -> Times:
    if own and (not stored or (own.first_use == stored.first_use and own.mark > stored.mark)):
        last = own._replace(ended=max(own.ended, (stored or own).ended))
    else:
        issued = start_ms(file["issuedAt"])
        last = stored or Times(max(wall, issued), max(wall, issued), issued, used=issued)
        if last.mark < _end_of(file, last):
            return last._replace(used=last.mark)
    # Clients up to 0.4.0 don't record the last use, so it is estimated in the user's favour.
    estimate = max(last.floor, last.first_use) if is_trial(file) else last.first_use
    return last if last.used > -math.inf else last._replace(used=estimate)


def _next_record(file: Message, last: Times, wall: int) -> Times:
    if wall < (end := _end_of(file, last)) <= max(last.mark, last.ended):
        if wall < last.used - DRIFT_MS_MAX:
            return last._replace(mark=max(last.mark, end))
        last = Times(last.first_use, last.used, min(last.floor, last.used), last.used)
    if abs(wall - last.mark) <= DAY_MS:
        last = last.advanced(max(0, wall - last.mark))
    elif not is_trial(file):
        mark = max(wall, last.floor)
        last = last._replace(mark=mark, first_use=min(last.first_use, mark))
    elif wall >= start_ms(file["issuedAt"]) - DAY_MS:
        last = _trial_after_jump(last, wall)
    return last._replace(floor=last.mark) if is_trial(file) else last


def _trial_after_jump(last: Times, wall: int) -> Times:
    """A trial keeps the days that have passed. But a clock that returns from its last jump undoes that jump."""
    step = wall - last.mark
    if -DRIFT_MS_MAX <= step + last.jump < abs(last.jump) / 2:
        return last._replace(first_use=last.first_use - min(last.jump, 0), mark=wall, jump=0)
    return last._replace(first_use=max(0, last.first_use + min(step, 0)), mark=wall, jump=step)
