"""The calls of activation (docs/reference/activation.md, What the product decides)."""

from __future__ import annotations

import json
from contextlib import suppress
from datetime import datetime
from typing import Callable, NamedTuple, Sequence

from . import _arguments as checked
from ._activation_choice import AnyRecord, choose_activation, features_of
from ._activation_records import Record, Records
from ._encoding import Message
from ._host_facts import host_facts, known_host_id
from ._host_ids import built_in
from ._hosted_records import HostedRecord, HostedRecords, parse_hosted_record
from ._lease import Clock
from ._record_files import may_remove
from ._refresh_attempts import MESSAGE_CHARACTERS_MAX, Attempt, first_pause_ms, leaves_first_pause, request_for
from ._retries import NO_RETRIES, Patience
from ._terms import utc_time
from ._vendor_service import VendorService, object_in
from .errors import Denied, LicenseError

KEY_BYTES_MAX = 200
FINAL_REFUSALS = ("SALE_ENDED", "MACHINE_RELEASED", "LICENSE_KEY_UNKNOWN")


class Activation(NamedTuple):
    """This machine's place of one license key, or its right to hosted seats.

    Attributes:
        paid_until: The end of what was paid for, without grace. None if the license is permanent.
        file_ends_at: When the license file stops working unless it is refreshed. None if it never does.
        is_running_out: The file ends soon, and before the paid end: ask the user to go online.
        problem: The error code of this user's last refresh, if that failed.
        is_hosted: The key is for seats on a server that the vendor runs.
    """

    license_id: str
    licensee: str
    paid_until: datetime | None
    file_ends_at: datetime | None
    is_running_out: bool
    problem: str | None
    is_hosted: bool = False


class Activations:
    """Its methods block, and any thread may call them. `product` has the `vendor`, `name` and `vendorKeys`."""

    def __init__(
        self,
        service: VendorService,
        records: Records,
        hosted: HostedRecords,
        product: Message,
        clock: Clock,
        log: Callable[[str], None],
    ) -> None:
        self.service, self.records, self.hosted = service, records, hosted
        self._product, self._clock, self._log = product, clock, log

    def request(self, key: str) -> str:
        return json.dumps({**self._request(key), **_machine()})

    def activate(self, key: str, patience: Patience = NO_RETRIES) -> Activation:
        request = self._request(key)
        try:
            request.update(_machine())
        except LicenseError as no_host_id:
            # Only hosted seats need no host id.
            try:
                hosted = self.redeem(key, patience)
            except LicenseError:
                raise no_host_id from None
            return self._activate_hosted(hosted)
        answer = self.service.post("/v1/activate", request, patience)
        if record := parse_hosted_record(answer):
            return self._activate_hosted(record)
        return self._activate_desktop(self._accepted(answer))

    def redeem(self, key: str, patience: Patience) -> HostedRecord:
        """Exchanges a hosted key without a host id, and saves nothing."""
        return self._accepted_hosted(self.service.post("/v1/activate", self._request(key), patience))

    def current(self) -> list[Activation]:
        return list(map(self._described, self._all()))

    def refresh(self) -> list[Activation]:
        """Tries each record. Raises the first error, but no final refusal beside a success."""
        if not (records := self._all()):
            raise LicenseError("NOT_ACTIVATED", "This machine has no activation.")
        errors = self._refresh_each(records)
        for failure in errors:
            if failure.code not in FINAL_REFUSALS or len(errors) == len(records):
                raise failure
        return self.current()

    def deactivate(self, id_or_feature: str | None, patience: Patience = NO_RETRIES) -> None:
        checked.optional_name("license_id", id_or_feature)
        if id_or_feature is not None and all(one.id != id_or_feature for one in self._all()):
            # An older client saves a hosted record without its features.
            self._refresh_each([one for one in self.hosted.read() if not features_of(one)])
        record = choose_activation(self._all(), id_or_feature)
        # Otherwise the other users would lose the machine's place, and keep a record that hides it.
        paths_of = self.records.paths_of if isinstance(record, Record) else self.hosted.paths_of
        for path in paths_of(record.id):
            if not may_remove(path):
                why = f"The current user can't remove {path}, so nothing was released."
                raise LicenseError("STORE_FAILED", f"{why} Ask an administrator to deactivate.", {"file": path})
        self._release(record, patience)

    def refresh_one(self, old: Record, request: Message) -> None:
        try:
            new = self._accepted(self._post_token(old))
            if isinstance(new.license, LicenseError):
                raise new.license
            if new.id != old.id:
                raise self.service.unavailable("it returned a different license")
        except LicenseError as error:
            if failure := self._failed(old, request, error):
                self.records.note(old.id, failure)
            raise
        try:
            self.records.save(new, old)
        except LicenseError as error:
            self._log(error.message)
        ended_pause = {} if new.purchased == old.purchased else {"pauseMs": None}
        self.records.note(old.id, {"atMs": request["atMs"], **ended_pause})

    def refresh_hosted(self, old: HostedRecord, request: Message, patience: Patience = NO_RETRIES) -> None:
        try:
            new = self._accepted_hosted(self._post_token(old, patience), old.id)
        except LicenseError as error:
            with self.hosted.lock:
                if (failure := self._failed(old, request, error)) and self.hosted.is_current(old):
                    if leaves_first_pause(error, patience.has_lost_seat):
                        failure["pauseMs"] = first_pause_ms()
                    self._note_hosted(old, failure)
            raise
        with self.hosted.lock:
            if self.hosted.is_current(old):
                try:
                    self.hosted.save(new, old)
                except LicenseError as error:
                    self._log(error.message)
                self._note_hosted(old, {"atMs": request["atMs"]})

    def _note_hosted(self, record: HostedRecord, attempt: Message) -> None:
        """Carries over only the pause of the last hour. That of an outage long ago must not start again."""
        last = Attempt(self.records.attempts.read(record.id), record.fields, self._clock().wall_ms)
        keeps_pause = last.has_hour and last.pause_ms > 0
        self.records.attempts.write(record.id, attempt if keeps_pause else {"pauseMs": None, **attempt})

    def _activate_desktop(self, record: Record) -> Activation:
        self.records.attempts.forget(record.id)
        if isinstance(record.license, LicenseError):
            # The place is taken, and only the record's token can free it.
            if all(one.id != record.id or isinstance(one.license, LicenseError) for one in self.records.read()):
                with suppress(LicenseError):
                    self.records.save(record)
            raise record.license
        self.records.save(record)
        return self._described(record)

    def _activate_hosted(self, record: HostedRecord) -> Activation:
        with self.hosted.lock:
            # The refusal of a replaced key must neither be reported nor delay a refresh.
            self.records.attempts.forget(record.id)
            self.hosted.save(record)
        return self._described(record)

    def _refresh_each(self, records: Sequence[AnyRecord]) -> list[LicenseError]:
        errors = []
        for record in records:
            try:
                self._refresh_now(record)
            except LicenseError as error:
                errors.append(error)
        return errors

    def _refresh_now(self, record: AnyRecord) -> None:
        request = request_for(record.fields, self._clock())
        if isinstance(record, Record):
            self.refresh_one(record, request)
        else:
            self.refresh_hosted(record, request)

    def _failed(self, old: AnyRecord, request: Message, error: LicenseError) -> Message | None:
        """Returns the attempt to write. A refresh that closing has cut short says nothing about the service."""
        if self.service.closed.is_set():
            self.records.attempts.cut_short()
            return None
        self._log(f"the refresh of {old.id} failed: {error}")
        failure: Message = {**request, "code": error.code, "message": error.message[:MESSAGE_CHARACTERS_MAX]}
        return {**failure, "refusal": error.code} if error.code in FINAL_REFUSALS else failure

    def _request(self, key: str) -> Message:
        if not isinstance(key, str):
            raise checked.invalid("key", "must be a string")
        if not 1 <= len(key.encode(errors="replace")) <= KEY_BYTES_MAX:
            raise Denied("LICENSE_KEY_INVALID", f"A license key has 1 to {KEY_BYTES_MAX} bytes. Check what was typed.")
        return {"licActivation": 1, "key": key, **self._product, "hosted": True}

    def _post_token(self, record: AnyRecord, patience: Patience = NO_RETRIES) -> bytes:
        body = {"token": record.fields["token"], "vendorKeys": self._product["vendorKeys"]}
        if isinstance(record, Record):
            with suppress(LicenseError):
                body.update(_machine())
        return self.service.post("/v1/refresh", body, patience)

    def _accepted(self, answer: bytes) -> Record:
        """The record's license is usable, or has a term that this client does not support."""
        record = self.records.parse(answer)
        if record and isinstance(record.license, LicenseError) and record.license.code != "LICENSE_TERM_UNSUPPORTED":
            raise record.license
        if record is None or not record.is_of_this_host():
            raise self.service.unavailable("its response is not a license for this machine")
        return record

    def _accepted_hosted(self, answer: bytes, id: str | None = None) -> HostedRecord:
        record = parse_hosted_record(answer)
        if record is None or id not in (None, record.id):
            raise self.service.unavailable("its response is not the record for these hosted seats")
        return record

    def _release(self, record: AnyRecord, patience: Patience) -> None:
        if isinstance(record, HostedRecord):
            # The service records no machines.
            self.hosted.remove(record.id)
            return
        answer = self.service.post("/v1/deactivate", {"token": record.fields["token"]}, patience)
        if object_in(answer).get("isReleased") is not True:
            raise self.service.unavailable("its response does not confirm the release")
        self.records.remove(record.id)

    def _all(self) -> list[AnyRecord]:
        records: list[AnyRecord] = [*self.records.read(), *self.hosted.read()]
        return sorted(records, key=lambda one: one.id)

    def _described(self, record: AnyRecord) -> Activation:
        licensee, paid_until = record.fields["licensee"], utc_time(record.fields.get("paidUntilMs"))
        if isinstance(record, HostedRecord):
            attempt = Attempt(self.records.attempts.read(record.id), record.fields, self._clock().wall_ms)
            return Activation(record.id, licensee, paid_until, None, False, attempt.problem, is_hosted=True)
        is_urgent = record.is_expired or record.read_at_ms >= record.time_ms("urgentAtMs")
        is_running_out = is_urgent and record.is_paid_after(record.time_ms("fileEndsAtMs"))
        file_ends_at = utc_time(record.fields.get("fileEndsAtMs"))
        return Activation(record.id, licensee, paid_until, file_ends_at, is_running_out, record.attempt.problem)


def _machine() -> Message:
    return {"hostId": known_host_id(facts := host_facts()), "cardsVary": not built_in(facts)["cards"]}
