"""The calls that await their results, indexed so that no step of the client looks at all of them."""

from __future__ import annotations

import math
from typing import Iterator

from ._agenda import Agenda
from ._call import Call


class Awaited:
    """The dictionaries are sets that keep the order of the calls."""

    def __init__(self) -> None:
        self._calls: dict[Call, None] = {}
        self.agenda: Agenda[Call] = Agenda()
        # Their grants or units await a check, or a fresh lease.
        self.offered: dict[Call, None] = {}
        # Their timeout is running.
        self.timed: dict[Call, None] = {}
        self.retakes: dict[Call, None] = {}
        self.giving_back: dict[Call, None] = {}
        self.connects: dict[Call, None] = {}

    def __len__(self) -> int:
        return len(self._calls)

    def __iter__(self) -> Iterator[Call]:
        return iter(self._calls)

    def __contains__(self, call: Call) -> bool:
        return call in self._calls

    def add(self, call: Call) -> None:
        self._calls[call] = None
        _include(self.retakes, call, call.is_retake)
        _include(self.giving_back, call, call.gives_back)
        _include(self.connects, call, call.body["t"] == "connect")
        self.update(call)

    def update(self, call: Call) -> None:
        """Follows each change of a call's deadline, offer, or wait for seats."""
        if call in self._calls:
            self.agenda.put(call, min(call.deadline, call.repeatable_until))
            _include(self.offered, call, bool(call.holdings) or call.consumed is not None)
            _include(self.timed, call, call.timeout_s < math.inf and call.queue_seq is None and not call.is_postponed)

    def discard(self, call: Call) -> None:
        self.agenda.discard(call)
        for calls in (self._calls, self.offered, self.timed, self.retakes, self.giving_back, self.connects):
            calls.pop(call, None)


def _include(calls: dict[Call, None], call: Call, is_member: bool) -> None:
    if is_member:
        calls[call] = None
    else:
        calls.pop(call, None)
