"""The calls of activation (docs/reference/activation.md, What the product decides)."""

from __future__ import annotations

import json
from contextlib import suppress
from datetime import datetime
from typing import Callable, NamedTuple, Sequence

from . import _arguments as checked
from ._activation_records import WAIT_MS, Record, Records
from ._encoding import Message
from ._host_facts import host_facts, known_host_id
from ._host_ids import built_in
from ._lease import Clock
from ._refresh_attempts import MESSAGE_CHARACTERS_MAX
from ._terms import utc_time
from ._vendor_service import VendorService, object_in
from .errors import Denied, LicenseError

KEY_BYTES_MAX = 200
FINAL_REFUSALS = ("SALE_ENDED", "MACHINE_RELEASED", "LICENSE_KEY_UNKNOWN")


class Activation(NamedTuple):
    """This machine's place of one license key.

    Attributes:
        paid_until: The end of what was paid for, without grace. None if the license is permanent.
        file_ends_at: When the license file stops working unless it is refreshed. None if it never does.
        is_running_out: The file ends soon, and before the paid end: ask the user to go online.
        problem: The error code of this user's last refresh, if that failed.
    """

    license_id: str
    licensee: str
    paid_until: datetime | None
    file_ends_at: datetime | None
    is_running_out: bool
    problem: str | None


class Activations:
    """Its methods block, and any thread may call them. `product` has the `vendor`, `name` and `vendorKeys`."""

    def __init__(
        self, service: VendorService, records: Records, product: Message, clock: Clock, log: Callable[[str], None]
    ) -> None:
        self.service, self.records, self._product, self._clock, self._log = service, records, product, clock, log

    def request(self, key: str) -> str:
        return json.dumps(self._request(key))

    def activate(self, key: str) -> Activation:
        record = self._fetch("/v1/activate", self._request(key))
        self.records.attempts.forget(record.id)
        if isinstance(record.license, LicenseError):
            # The place is taken, and only the record's token can free it.
            if all(one.id != record.id or isinstance(one.license, LicenseError) for one in self.records.read()):
                with suppress(LicenseError):
                    self.records.save(record)
            raise record.license
        self.records.save(record)
        return _described(record)

    def current(self) -> list[Activation]:
        return list(map(_described, self.records.read()))

    def refresh(self) -> list[Activation]:
        self._for_each(None, lambda one: self.refresh_one(one, one.request(self._clock())), FINAL_REFUSALS)
        return self.current()

    def deactivate(self, license_id: str | None) -> None:
        self._for_each(checked.optional_name("license_id", license_id), self._release)

    def refresh_one(self, old: Record, request: Message) -> None:
        body = {"token": old.fields["token"], "vendorKeys": self._product["vendorKeys"]}
        with suppress(LicenseError):
            body.update(_machine())
        try:
            new = self._fetch("/v1/refresh", body)
            if isinstance(new.license, LicenseError):
                raise new.license
            if new.id != old.id:
                raise self.service.unavailable("it answered with another license")
        except LicenseError as error:
            # A refresh that closing has cut short says nothing about the service.
            if self.service.closed.is_set():
                self.records.attempts.cut_short()
                raise
            self._log(f"the refresh of {old.id} failed: {error}")
            failure = {**request, "code": error.code, "message": error.message[:MESSAGE_CHARACTERS_MAX]}
            self.records.note(old.id, {**failure, "refusal": error.code} if error.code in FINAL_REFUSALS else failure)
            raise
        try:
            self.records.save(new, old)
        except LicenseError as error:
            self._log(error.message)
        self.records.note(old.id, {"atMs": request["atMs"]})

    def _request(self, key: str) -> Message:
        if not isinstance(key, str):
            raise checked.invalid("key", "must be a string")
        if not 1 <= len(key.encode(errors="replace")) <= KEY_BYTES_MAX:
            raise Denied("LICENSE_KEY_INVALID", f"A license key has 1 to {KEY_BYTES_MAX} bytes. Check what was typed.")
        return {"licActivation": 1, "key": key, **_machine(), **self._product}

    def _fetch(self, path: str, body: Message) -> Record:
        """The record's license is usable, or has a term that this client does not support."""
        record = self.records.parse(self.service.post(path, body))
        if record and isinstance(record.license, LicenseError) and record.license.code != "LICENSE_TERM_UNSUPPORTED":
            raise record.license
        if record is None or not record.is_of_this_host():
            raise self.service.unavailable("its answer is no license for this machine")
        return record

    def _release(self, record: Record) -> None:
        answer = self.service.post("/v1/deactivate", {"token": record.fields["token"]})
        if object_in(answer).get("isReleased") is not True:
            raise self.service.unavailable("its answer does not confirm the release")
        self.records.remove(record.id)

    def _for_each(self, license_id: str | None, action: Callable[[Record], None], excused: Sequence[str] = ()) -> None:
        """Tries each activation, or the named one. Raises the first error, but no `excused` one beside a success."""
        if not (records := [one for one in self.records.read() if license_id in (None, one.id)]):
            raise LicenseError("NOT_ACTIVATED", f"This machine has no {'such ' if license_id else ''}activation.")
        errors = []
        for record in records:
            try:
                action(record)
            except LicenseError as error:
                errors.append(error)
        for failure in errors:
            if failure.code not in excused or len(errors) == len(records):
                raise failure


def _machine() -> Message:
    return {"hostId": known_host_id(facts := host_facts()), "cardsVary": not built_in(facts)["cards"]}


def _described(record: Record) -> Activation:
    paid_until, file_ends_at = (utc_time(record.fields.get(one)) for one in ("paidUntilMs", "fileEndsAtMs"))
    is_urgent = record.is_spent or record.read_at_ms >= record.time_ms("urgentAtMs")
    is_running_out = is_urgent and record.is_paid_after(record.time_ms("fileEndsAtMs"))
    is_unanswered = record.attempt and record.attempt_age_ms >= WAIT_MS
    problem = record.attempt.get("code", "ACTIVATION_UNAVAILABLE" if is_unanswered else record.attempt.get("refusal"))
    return Activation(record.id, record.fields["licensee"], paid_until, file_ends_at, is_running_out, problem)
