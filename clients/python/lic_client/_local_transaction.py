"""Computes one transaction of a license's record (clients/README.md, A transaction)."""

from __future__ import annotations

from contextlib import suppress
from typing import NamedTuple, Sequence

from ._encoding import Message
from ._entitlements import Pool, entitlements_of
from ._lease import Instant
from ._local_decision import Decision, decide, has_room, pool_of
from ._local_holders import Holders, living, making_room
from ._local_time import FIELDS, Times, read_clock, stored_times
from ._store_chain import Records
from ._terms import day_text
from .errors import Denied, LicenseError


class Requester(NamedTuple):
    """A client before a transaction. `entry` is its holder without seats, and `times` its remembered record."""

    key: str
    entry: Message
    times: Times | None
    # Each seat as the store records it, with its pool.
    seats: Sequence[tuple[Message, Pool]]
    had_seats: bool


class Transaction:
    """It changes nothing outside itself, since its write may fail."""

    def __init__(self, file: Message, now: Instant, records: Records, client: Requester) -> None:
        self.at, self._client, self._before = now, client, records.shared
        self._stored = stored_times(file, *records)
        self.time = read_clock(file, int(now.wall_ms), client.times, self._stored)
        self._licensed = entitlements_of([file], self.time.first_use_ms)
        self._entry: Message = {**client.entry, "seenMs": self.time.at_ms, "seats": []}
        others = dict(self._before.get("holders", {}))
        self._is_gone = others.pop(client.key, None) is None
        self._others = living(others, self.time.at_ms)
        # For each of the client's seats, its present pool or why it ends.
        self.fates = [self._keep(*seat) for seat in client.seats]
        self.granted: list[Decision] = []
        self.denial: LicenseError | None = None
        # A refused transaction has no effect at all.
        self._is_refused = False

    @property
    def is_optional(self) -> bool:
        return self._is_refused or not (self._client.had_seats or self.granted)

    @property
    def shared(self) -> Message | None:
        # Only a seat starts a trial.
        has_new_end = self._stored is not None and self.time.record.ended > self._stored.ended
        if self._is_refused or (self.is_optional and not has_new_end):
            return None
        unknown = {name: value for name, value in self._before.items() if name not in FIELDS}
        own = {self._client.key: self._entry} if self._entry["seats"] else {}
        return {**unknown, **self.time.record.fields, "holders": {**self._others, **own}}

    def checkout(self, requests: Sequence[Message], no_file: LicenseError | None) -> None:
        """`no_file` is the error for seats of a pool with days, if this store can't count them."""
        if self.time.is_set_back:
            today, latest = day_text(self.at.wall_ms), day_text(self.time.at_ms)
            message = f"This machine's date is {today}, but the license was issued or used on {latest}."
            self.denial, self._is_refused = LicenseError("CLOCK_SET_BACK", f"{message} Correct the clock."), True
            return
        self._others = making_room(self._others, self.time.at_ms, lambda some: self._seats_beside(some, requests))
        try:
            self.granted = self._decide(self._others, requests)
        except Denied as denial:
            self.denial = denial
        if no_file is not None and any("days" in one.source.pool.terms for one in self.granted):
            self.denial, self._is_refused = no_file, True
        self._entry["seats"] += [one.stored for one in self.granted]

    def _keep(self, seat: Message, pool: Pool) -> Pool | str:
        pool = pool_of(self._licensed, seat) or pool
        if self.time.at_ms >= pool.last_part.ends_at_ms:
            return "expired"
        if self._is_gone and not has_room(self._licensed, [*self._others.values(), self._entry], pool, seat["count"]):
            return "reclaimed"
        self._entry["seats"].append(seat)
        return pool

    def _seats_beside(self, others: Holders, requests: Sequence[Message]) -> int:
        with suppress(Denied):
            return sum(one.seats for one in self._decide(others, requests))
        return 0

    def _decide(self, others: Holders, requests: Sequence[Message]) -> list[Decision]:
        return decide(self._licensed, [*others.values(), self._entry], self.time.at_ms, requests)
