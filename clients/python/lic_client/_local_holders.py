"""Decides which other holders stay in a license's record (clients/README.md, A transaction)."""

from __future__ import annotations

from typing import Callable

from ._encoding import Message
from ._shared_file import has_ended

SILENCE_MS, SILENT_HOLDERS_MAX = 73_000, 64

Holders = dict[str, Message]


def living(holders: Holders, now_ms: int) -> Holders:
    alive = {key: one for key, one in holders.items() if not has_ended(one.get("processId", ""))}
    dropped = set(_silent(alive, now_ms)[SILENT_HOLDERS_MAX:])
    return {key: {**one, "seenMs": min(one["seenMs"], now_ms)} for key, one in alive.items() if key not in dropped}


def making_room(holders: Holders, now_ms: int, seats_beside: Callable[[Holders], int]) -> Holders:
    """Leaves out the silent holders whose seats a request needs. `seats_beside` is how many seats it would get."""
    silent = _silent(holders, now_ms)
    kept = {key: one for key, one in holders.items() if key not in silent}
    if not silent or (most := seats_beside(kept)) <= seats_beside(holders):
        return holders
    for key in silent:
        if seats_beside({**kept, key: holders[key]}) >= most:
            kept[key] = holders[key]
    return kept


def _silent(holders: Holders, now_ms: int) -> list[str]:
    """The keys of the silent holders, the last seen first."""
    keys = (key for key, one in holders.items() if now_ms - one["seenMs"] >= SILENCE_MS)
    return sorted(keys, key=lambda key: -float(holders[key]["seenMs"]))
