"""The times in which the client's thread could not run, because the GIL was held or the process was suspended.

The client can read no answer in such a block, so its timeouts leave the block out. Leases keep real time.
"""

from __future__ import annotations

import math
from collections import deque
from itertools import takewhile
from typing import NamedTuple

# The lateness of a step from which the thread counts as blocked.
LATENESS_S_MIN = 0.05
# How often the thread wakes while a call waits for an answer. So a block counts as waiting for at most this long.
CHECK_EVERY_S = 0.1
# The most by which blocks extend a wait, besides the longest one. So an outage fails even in a busy process.
EXTENSION_S_MAX = 60
# How many blocks are remembered. Even the shortest ones then reach `EXTENSION_S_MAX`.
BLOCKS_MAX = 2048
# Neither the log nor an error mentions less blocked time than this.
NOTABLE_S_MIN = 1


class _Block(NamedTuple):
    began_at: float
    ended_at: float


class BlockedTime:
    """Times are monotonic."""

    def __init__(self) -> None:
        # The newest first.
        self._blocks: deque[_Block] = deque(maxlen=BLOCKS_MAX)
        self._due_at = math.inf

    def plan_step(self, at: float) -> None:
        """The thread sleeps until this time."""
        self._due_at = at

    def expect_step(self, at: float) -> None:
        """The next step is due at this time, or earlier."""
        self._due_at = min(self._due_at, at)

    def note_step(self, now: float) -> float:
        """Returns the length of the block that has delayed this step, or 0."""
        due_at, self._due_at = self._due_at, math.inf
        if now - due_at < LATENESS_S_MIN:
            return 0
        self._blocks.appendleft(_Block(due_at, now))
        return now - due_at

    def extension_s(self, since: float) -> float:
        """By how much the blocks extend a wait that began at `since`."""
        lengths_s = self._lengths_s(since)
        return min(sum(lengths_s), max(lengths_s, default=0) + EXTENSION_S_MAX)

    def advice(self, since: float, now: float) -> str:
        """The sentences that begin the message of a timeout if most of the wait was blocked, or else nothing."""
        blocked_s = sum(self._lengths_s(since))
        if blocked_s < max(NOTABLE_S_MIN, (now - since) / 2):
            return ""
        return (
            f"The client's thread was blocked or suspended for {blocked_s:.0f} s of {now - since:.0f} s, and could "
            "not read responses. Run code that holds the GIL in another process. "
        )

    def _lengths_s(self, since: float) -> list[float]:
        recent = takewhile(lambda block: block.ended_at > since, self._blocks)
        return [block.ended_at - max(block.began_at, since) for block in recent]
