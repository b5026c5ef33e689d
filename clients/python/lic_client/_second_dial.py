"""Dials an address again that has accepted a connection and sends no welcome (guarantee F4 Finding control).

The address may be a proxy that has passed the connection to a frozen server. It may also be a busy server, so the first
connection keeps its place in that server's queue, a client has only one second dial at a time, and the pauses double
(guarantee B4 Gradual reconnects).
"""

from __future__ import annotations

import math
from typing import Callable, Sequence

from ._encoding import random_fraction
from ._link import Link

# The jitter makes a pause longer by up to this fraction.
JITTER = 1 / 4


class SecondDial:
    """`silent` are the links that owe a welcome. Times are monotonic."""

    def __init__(self) -> None:
        self._link: Link | None = None
        self._first: Link | None = None
        self._count = 0
        self._dialled_at = -math.inf
        self._jitter = JITTER * random_fraction()

    def dial_if_due(self, silent: Sequence[Link], now: float, wait_s: float, dial: Callable[[Link], Link]) -> None:
        """`dial` connects to the address of a link. The addresses take turns."""
        if not silent:
            return
        since = max(self._dialled_at, *(link.accepted_at or link.dialled_at for link in silent))
        if now < since + wait_s * 2 ** (len(silent) - 1 + self._count) * (1 + self._jitter):
            return
        self._close()
        self._first = silent[self._count % len(silent)]
        self._count, self._dialled_at, self._jitter = self._count + 1, now, JITTER * random_fraction()
        self._link = dial(self._first)

    def replace(self, first: Link) -> Link:
        """Returns the link to use for an address: the second dial if only that has a welcome, otherwise `first`."""
        link = self._link
        if link is None or first is not self._first or first.welcome or not link.welcome:
            return first
        first.close()
        self._link = self._first = None
        return link

    def review(self, silent: Sequence[Link]) -> None:
        """Ends the second dial unless the first one is still silent."""
        if self._first not in silent:
            self._close()
        if not silent:
            self._count = 0

    def _close(self) -> None:
        if self._link is not None:
            self._link.close()
        self._link = self._first = None
