"""Dials an address again that has accepted a connection and sends no welcome (guarantee F4 Finding control).

The address may be a proxy that has passed the connection to a frozen server. It may also be a busy server, so the first
connection keeps its place in that server's queue, a client has only one second dial at a time, and the pauses double
(guarantee B4 Gradual reconnects).
"""

from __future__ import annotations

import math
from typing import Sequence

from ._encoding import random_fraction
from ._link import Link

# The jitter makes a pause longer by up to this fraction.
JITTER = 1 / 4


class SecondDial:
    """The schedule of second dials. `silent` are the links that owe a welcome. Times are monotonic."""

    def __init__(self) -> None:
        self._count = 0
        # The next pause is the shortest, however many addresses are silent.
        self._is_hurried = False
        self._dialled_at = -math.inf
        self._jitter = JITTER * random_fraction()

    def take_due(self, silent: Sequence[Link], now: float, wait_s: float) -> Link | None:
        """Returns the link whose address is to be dialled again now. The addresses take turns."""
        if not silent:
            return None
        since = max(self._dialled_at, *(link.accepted_at or link.dialled_at for link in silent))
        doublings = 0 if self._is_hurried else len(silent) - 1 + self._count
        if now < since + wait_s * 2**doublings * (1 + self._jitter):
            return None
        first = silent[self._count % len(silent)]
        self._count, self._dialled_at, self._jitter = self._count + 1, now, JITTER * random_fraction()
        self._is_hurried = False
        return first

    def review(self, silent: Sequence[Link]) -> None:
        if not silent:
            self._count = 0
            self._is_hurried = False

    def hurry(self) -> None:
        """Makes the next pause the shortest, since a new call may be on another network."""
        self._count = 0
        self._is_hurried = True
