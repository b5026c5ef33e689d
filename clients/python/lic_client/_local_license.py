"""The seats of a license without servers (docs/reference/local-licenses.md, A transaction)."""

from __future__ import annotations

import math
from typing import NamedTuple, Sequence

from ._coverage import Covered, Use
from ._encoding import Message, random_id
from ._entitlements import entitlements_of
from ._features import Feature, features_of
from ._file_sources import FileSource
from ._held import Held, SeatSource
from ._lease import Clock, Instant
from ._local_decision import Decision, decide
from ._local_store import default_store, format_store, parse_store
from ._local_time import Reading, read_clock
from ._shared_file import SharedFile, has_ended, process_id
from ._terms import start_ms, time_text
from .errors import Denied, LicenseError

RENEW_S, LEASE_S, RECLAIM_MS = 15, 60, 73_000


class Holder(NamedTuple):
    """The client, as its local licenses see it. Without `store` they use the default."""

    user: str
    host: str
    store: str | None
    clock: Clock


class _Outcome(NamedTuple):
    """Of one run of a transaction. `content` is the new store, if it is to be written."""

    at: Instant
    time: Reading
    kept: list[_LocalSeat]
    granted: list[_LocalSeat]
    denial: Denied | None
    content: bytes | None = None


class _LocalSeat(Held):
    def __init__(self, license: LocalLicense, request: Message, decision: Decision, now_ms: int) -> None:
        pool, count = decision.source.pool, decision.seats
        part = pool.last_part
        grant = {"id": random_id(9), "feature": request["feature"], "version": decision.source.version, "count": count}
        super().__init__({**grant, "inGrace": now_ms >= part.expires_at_ms}, license.name, license.holder.clock)
        self._license, self.stored = license, decision.stored
        self._terms = Covered(
            license_id=part.file["id"],
            licensee=part.file["licensee"],
            vendor_data=pool.terms.get("vendorData"),
            expires_at_ms=None if part.expires_at_ms == math.inf else part.expires_at_ms,
            valid_until_ms=part.ends_at_ms,
            takes=None,
            use=Use(pool.key, count),
        )

    @property
    def terms(self) -> Covered:
        return self._terms

    @property
    def is_confirmed(self) -> bool:
        return self._license.age_s() < LEASE_S

    @property
    def ended(self) -> str | None:
        if self._license.now_ms() >= self._terms.valid_until_ms:
            self.end("expired")
        return self._ended


class LocalLicense(FileSource):
    seats: Sequence[_LocalSeat]

    def __init__(self, name: SeatSource, file: Message, holder: Holder) -> None:
        super().__init__(name)
        self.file, self.holder = file, holder
        self.key, self.issued_ms = f"{file['vendor']} {file['id']}", start_ms(file["issuedAt"])
        self._store = SharedFile(holder.store or default_store(file["vendor"]))
        self._holder_key = random_id(16)
        self._written: _Outcome | None = None

    def age_s(self) -> float:
        """Since the last written transaction."""
        return math.inf if self._written is None else self._since(self._written.at)

    def now_ms(self) -> float:
        written = self._written
        return -math.inf if written is None else written.time.mark_ms + 1000 * self._since(written.at)

    def checkout(self, requests: Sequence[Message]) -> Sequence[Held]:
        outcome = self._transact(requests)
        if outcome.denial is not None:
            raise outcome.denial
        return outcome.granted

    def features(self) -> list[Feature]:
        time = self._read_clock(parse_store(self._store.read(), self.key, self._store.path), self.holder.clock())
        return features_of(entitlements_of([self.file], time.first_use_ms), self.name)

    def maintain(self) -> None:
        if self.seats and (self.age_s() >= RENEW_S or any(seat.ended for seat in self.seats)):
            self._transact([])

    def _since(self, then: Instant) -> float:
        """By the clock that has advanced more, since the monotonic one may miss a sleep."""
        now = self.holder.clock()
        return max(now.monotonic - then.monotonic, now.wall - then.wall)

    def _transact(self, requests: Sequence[Message]) -> _Outcome:
        runs: list[_Outcome] = []

        def change(content: bytes) -> bytes | None:
            runs.append(self._run(parse_store(content, self.key, self._store.path), requests))
            return runs[-1].content

        self._store.update(change)
        outcome = runs[-1]
        if outcome.content is not None:
            self._written = outcome
        self.seats = outcome.kept + outcome.granted
        return outcome

    def _run(self, records: Message, requests: Sequence[Message]) -> _Outcome:
        now, shared = self.holder.clock(), records.get(f"shared:{self.key}", {})
        time = self._read_clock(records, now)
        if requests and time.is_set_back:
            message = f"This machine's clock was set back: the license was in use at {time_text(time.mark_ms)} UTC."
            raise LicenseError("CLOCK_SET_BACK", f"{message} Correct the clock.")
        holders = {
            key: {**one, "seenMs": min(one["seenMs"], time.mark_ms)}
            for key, one in shared.get("holders", {}).items()
            if key != self._holder_key and _is_alive(one, time.mark_ms)
        }
        kept = self._kept(self._holder_key in shared.get("holders", {}), time.mark_ms)
        outcome = _Outcome(now, time, kept, [], None)
        try:
            licensed = entitlements_of([self.file], time.first_use_ms)
            decisions = decide(licensed, [*holders.values(), self._entry(outcome)], time.mark_ms, requests)
            outcome.granted.extend(_LocalSeat(self, *pair, time.mark_ms) for pair in zip(requests, decisions))
        except Denied as denial:
            outcome = outcome._replace(denial=denial)
        # Only a seat starts a trial.
        if not time.is_recorded or not (outcome.granted or shared or self.key in records):
            return outcome
        if kept or outcome.granted:
            holders[self._holder_key] = self._entry(outcome)
        times = {"firstUseMs": time.first_use_ms, "markMs": time.mark_ms}
        records[f"shared:{self.key}"] = {**shared, **times, "floorMs": time.floor_ms, "holders": holders}
        records.get(self.key, {}).update(times)
        return outcome._replace(content=format_store(records))

    def _kept(self, is_stored: bool, now_ms: int) -> list[_LocalSeat]:
        for seat in self.seats:
            if now_ms >= seat.terms.valid_until_ms:
                seat.end("expired")
            elif not is_stored:
                seat.end("reclaimed")
        return [seat for seat in self.seats if not seat.ended]

    def _entry(self, outcome: _Outcome) -> Message:
        who = {"processId": process_id(), "user": self.holder.user, "host": self.holder.host}
        return {**who, "seenMs": outcome.time.mark_ms, "seats": [one.stored for one in outcome.kept + outcome.granted]}

    def _read_clock(self, records: Message, now: Instant) -> Reading:
        own = {"markMs": self.issued_ms, "floorMs": self.issued_ms}
        if self._written is not None:
            time, ms = self._written.time, int(1000 * (now.monotonic - self._written.at.monotonic))
            own = {"firstUseMs": time.first_use_ms, "markMs": time.mark_ms + ms, "floorMs": time.floor_ms + ms}
        shared, ledger = records.get(f"shared:{self.key}", {}), records.get(self.key, {})
        return read_clock(self.file, int(now.wall_ms), own, shared, ledger)


def _is_alive(holder: Message, now_ms: int) -> bool:
    return now_ms - holder["seenMs"] < RECLAIM_MS and not has_ended(holder.get("processId", ""))
