"""Paces the return of a client that has lost its server (guarantee B4 Gradual reconnects)."""

from __future__ import annotations

from typing import NamedTuple

from ._encoding import Message, random_fraction
from ._lease import LeaseSpan

# The usual minimum of the wait for a welcome, and the minimum when the lease is nearly over.
WELCOME_WAIT_S, WELCOME_WAIT_S_MIN = 3, 1
# For this long before a lease ends, a client dials as often as a lost one.
LAST_TRIES_S_MAX = 15


class ReconnectStorm(NamedTuple):
    """What a server announces while many clients are connected."""

    # How long the next server needs for all of them.
    return_over_s: float = 0
    # The interval over which those that only hold seats spread their dials.
    spread_s: float = 0

    def delay_s(self, lease: LeaseSpan) -> float:
        """A random delay of the first dial. It ends when half of the lease is left."""
        delay_s = random_fraction() * min(self.spread_s, lease.length_s / 4)
        return max(0, min(delay_s, lease.left_s - lease.length_s / 2))

    def welcome_wait_s(self, lease: LeaseSpan, searched_s: float) -> float:
        """How long a server that has accepted a connection may take for its welcome before the next is dialled."""
        usual_s = max(WELCOME_WAIT_S, lease.length_s / 6, min(self.return_over_s, lease.length_s / 2))
        # That server may be frozen, so the next one gets as much of the lease.
        left_at_first_dial_s = lease.left_s + searched_s
        return min(usual_s, max(WELCOME_WAIT_S_MIN, left_at_first_dial_s / 2))


def last_tries_in_s(lease: LeaseSpan) -> float:
    """When a client begins to dial as often as a lost one, so that a network that is back saves the seat."""
    return lease.left_s - min(lease.length_s / 4, LAST_TRIES_S_MAX)


def storm_in(announcement: Message) -> ReconnectStorm:
    """Reads the settings of a welcome, or the answer to a heartbeat."""
    return ReconnectStorm(announcement.get("returnOverMs", 0) / 1000, announcement.get("spreadOverMs", 0) / 1000)
