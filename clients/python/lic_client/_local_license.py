"""A client's seats of a license without servers (clients/README.md, A transaction)."""

from __future__ import annotations

import math
from typing import Callable, NamedTuple, Sequence

from ._coverage import Covered
from ._encoding import Message, random_id
from ._entitlements import Pool, entitlements_of
from ._features import Feature, features_of
from ._file_source import FileSource
from ._held import Held, SeatSource
from ._host_facts import host_facts, host_id_clause
from ._lease import Clock, seconds_between
from ._local_decision import Decision, pool_of
from ._local_time import is_trial
from ._local_transaction import Requester, Transaction
from ._shared_file import process_id
from ._store_chain import Records, StoreChain
from ._tally import Use
from ._terms import day_text
from .errors import Denied, LicenseError

RENEW_S, LEASE_S = 15, 60


class Holder(NamedTuple):
    """The client, as its local licenses see it. Without `store` they use the default."""

    user: str
    host: str
    store: str | None
    clock: Clock
    log: Callable[[str], None]
    # Looks for new editions, so that a seat outlives an activated file that any process has refreshed.
    before_renewal: Callable[[], None] = lambda: None


class _LocalSeat(Held):
    def __init__(self, license: LocalLicense, request: Message, decision: Decision, transaction: Transaction) -> None:
        pool, count = decision.source.pool, decision.seats
        grant = {"id": random_id(9), "feature": request["feature"], "version": decision.source.version, "count": count}
        is_in_grace = transaction.time.at_ms >= pool.last_part.expires_at_ms
        super().__init__({**grant, "inGrace": is_in_grace}, license.name, license.holder.clock)
        self.stored = decision.stored
        self.confirm(pool, transaction)

    def confirm(self, pool: Pool, transaction: Transaction) -> None:
        self.pool = pool
        # One value, since other threads read it: when the seat was confirmed, and the seconds from then to its end.
        self._lease = transaction.at, (pool.last_part.ends_at_ms - transaction.time.at_ms) / 1000

    @property
    def terms(self) -> Covered:
        pool, part = self.pool, self.pool.last_part
        return Covered(
            license_id=part.file["id"],
            licensee=part.file["licensee"],
            vendor_data=pool.terms.get("vendorData"),
            expires_at_ms=None if part.expires_at_ms == math.inf else part.expires_at_ms,
            valid_until_ms=part.ends_at_ms,
            takes=None,
            use=Use(pool.key, self.grant["count"]),
        )

    @property
    def is_confirmed(self) -> bool:
        return seconds_between(self._lease[0], self.clock()) < LEASE_S

    @property
    def ended(self) -> str | None:
        confirmed_at, left_s = self._lease
        # After its lease the seat is lost, and a transaction decides: the clock may only have been corrected.
        if left_s <= min(LEASE_S, seconds_between(confirmed_at, self.clock())):
            self.end("expired")
        return self._ended


class LocalLicense(FileSource):
    seats: Sequence[_LocalSeat]

    def __init__(self, name: SeatSource, file: Message, holder: Holder) -> None:
        super().__init__(name)
        self._file, self.holder = file, holder
        self._stores = StoreChain(file, holder.store, holder.log)
        self._holder_key = random_id(16)
        self._written: Transaction | None = None
        self._finished_at = holder.clock()

    def replace(self, name: SeatSource, file: Message) -> None:
        """The seats continue under this edition."""
        if file is not self._file and self._written is not None:
            licensed = entitlements_of([file], self._written.time.first_use_ms)
            for seat in self.seats:
                seat.confirm(pool_of(licensed, seat.stored) or seat.pool, self._written)
        self.name, self._file = name, file

    def has_begun(self) -> bool:
        return self._written is not None or any(self._stores.read())

    def checkout(self, requests: Sequence[Message]) -> Sequence[Held]:
        done = self._transact(requests)
        if done.denial is not None:
            raise self._expiry(done.denial) if done.denial.code == "EXPIRED" else done.denial
        granted = [_LocalSeat(self, *pair, done) for pair in zip(requests, done.granted)]
        self.seats = [*self.seats, *granted]
        return granted

    def features(self) -> list[Feature]:
        time = self._begin(self._stores.read(), []).time
        return features_of(entitlements_of([self._file], time.first_use_ms), self.name)

    def check_unexpired(self) -> None:
        time = self._begin(self._stores.read(), []).time
        licensed = entitlements_of([self._file], time.first_use_ms)
        if all(one.pool.last_part.ends_at_ms <= time.at_ms for sources in licensed.values() for one in sources):
            raise self._expiry(Denied("EXPIRED", "All features of the license have expired."))

    def maintain(self) -> None:
        is_due = seconds_between(self._finished_at, self.holder.clock()) >= RENEW_S
        if is_due and self.seats:
            self.holder.before_renewal()
        if any(is_due or seat.state != "holding" for seat in self.seats):
            self._transact([])

    def _transact(self, requests: Sequence[Message]) -> Transaction:
        held = [seat for seat in self.seats if not seat.ended]

        def run(records: Records, no_file: LicenseError | None) -> Transaction:
            transaction = self._begin(records, held)
            if requests:
                transaction.checkout(requests, no_file)
            return transaction

        if (done := self._stores.update(run)).is_optional:
            return done
        for seat, fate in zip(held, done.fates):
            if isinstance(fate, str):
                seat.end(fate)
            else:
                seat.confirm(fate, done)
        self.seats = [seat for seat, fate in zip(held, done.fates) if not isinstance(fate, str)]
        self._written, self._finished_at = done, self.holder.clock()
        return done

    def _begin(self, records: Records, held: Sequence[_LocalSeat]) -> Transaction:
        now, last = self.holder.clock(), self._written
        times = None if last is None else last.time.record.advanced(int(1000 * (now.monotonic - last.at.monotonic)))
        entry = {"processId": process_id(), "user": self.holder.user, "host": self.holder.host}
        client = Requester(self._holder_key, entry, times, [(one.stored, one.pool) for one in held], bool(self.seats))
        return Transaction(self._file, now, records, client)

    def _expiry(self, denial: LicenseError) -> Denied:
        message = f"{denial.message} This machine's date is {day_text(self.holder.clock().wall_ms)}."
        if self.name.kind == "trial" or is_trial(self._file):
            message += f" Ask the vendor for a license; {host_id_clause(host_facts())}."
        return Denied(denial.code, message, denial.details)
