"""The calls of activation (docs/reference/activation.md, What the product decides)."""

from __future__ import annotations

import json
from datetime import datetime
from typing import Callable, NamedTuple

from . import _arguments as checked
from ._activation_records import Record, Records
from ._encoding import Message
from ._host_facts import host_facts, known_host_id
from ._terms import utc_time
from ._vendor_service import VendorService, object_in
from .errors import Denied, LicenseError

KEY_BYTES_MAX = 200


class Activation(NamedTuple):
    """This machine's place of one license key.

    Attributes:
        paid_until: The end of what was paid for, without grace. None if the license is permanent.
        file_ends_at: When the license file stops working unless it is refreshed. None if it never does.
        is_running_out: The file ends soon, and before the paid end: ask the user to go online.
        problem: The error code of this client's last refresh, if that failed.
    """

    license_id: str
    licensee: str
    paid_until: datetime | None
    file_ends_at: datetime | None
    is_running_out: bool
    problem: str | None


class Activations:
    """Its methods block, and any thread may call them. `product` has the `vendor`, `name` and `vendorKeys`."""

    def __init__(self, service: VendorService, records: Records, product: Message, log: Callable[[str], None]) -> None:
        self.service, self.records, self._product, self.log = service, records, product, log
        # The error of the last refresh, by license id.
        self.problems: dict[str, LicenseError] = {}

    def request(self, key: str) -> str:
        return json.dumps(self._request(key))

    def activate(self, key: str) -> Activation:
        record = self._fetch("/v1/activate", self._request(key))
        self.problems.pop(record.id, None)
        self.records.save(record)
        return self._described(record)

    def current(self) -> list[Activation]:
        return list(map(self._described, self.records.read()))

    def refresh(self) -> list[Activation]:
        self._for_each(None, self.refresh_one)
        return self.current()

    def deactivate(self, license_id: str | None) -> None:
        self._for_each(checked.optional_name("license_id", license_id), self._release)

    def refresh_one(self, old: Record) -> None:
        try:
            new = self._fetch("/v1/refresh", {"token": old.fields["token"], "vendorKeys": self._product["vendorKeys"]})
            if new.id != old.id:
                raise self.service.unavailable("it answered with another license")
        except LicenseError as error:
            self.note_failure(old.id, error)
            raise
        try:
            self.records.save(new, old)
        except LicenseError as error:
            self.log(error.message)
        if new.is_due:
            self.records.pause(new.id)
        self.problems.pop(new.id, None)

    def note_failure(self, license_id: str, error: LicenseError) -> None:
        # A refresh that closing has cut short says nothing about the service.
        if not self.service.closed.is_set():
            self.records.pause(license_id)
            self.problems[license_id] = error
            self.log(f"the refresh of {license_id} failed: {error}")

    def _request(self, key: str) -> Message:
        if not isinstance(key, str):
            raise checked.invalid("key", "must be a string")
        if not 1 <= len(key.encode(errors="replace")) <= KEY_BYTES_MAX:
            raise Denied("LICENSE_KEY_INVALID", f"A license key has 1 to {KEY_BYTES_MAX} bytes. Check what was typed.")
        host_id = known_host_id(facts := host_facts())
        return {"licActivation": 1, "key": key, "hostId": host_id, "cardsVary": not facts.get("cards"), **self._product}

    def _fetch(self, path: str, body: Message) -> Record:
        record = self.records.parse(self.service.post(path, body))
        if record is not None and isinstance(record.license, LicenseError):
            raise record.license
        if record is None or not record.is_of_this_host():
            raise self.service.unavailable("its answer is no license for this machine")
        return record

    def _release(self, record: Record) -> None:
        answer = self.service.post("/v1/deactivate", {"token": record.fields["token"]})
        if object_in(answer).get("isReleased") is not True:
            raise self.service.unavailable("its answer does not confirm the release")
        self.records.remove(record.id)

    def _for_each(self, license_id: str | None, action: Callable[[Record], None]) -> None:
        """Tries each activation, or the named one, and then raises the first error."""
        if not (records := [one for one in self.records.read() if license_id in (None, one.id)]):
            raise LicenseError("NOT_ACTIVATED", f"This machine has no {'such ' if license_id else ''}activation.")
        errors = []
        for record in records:
            try:
                action(record)
            except LicenseError as error:
                errors.append(error)
        if errors:
            raise errors[0]

    def _described(self, record: Record) -> Activation:
        fields, problem = record.fields, self.problems.get(record.id)
        return Activation(
            license_id=record.id,
            licensee=fields["licensee"],
            paid_until=utc_time(fields.get("paidUntilMs")),
            file_ends_at=utc_time(fields.get("fileEndsAtMs")),
            is_running_out=record.is_urgent and record.time_ms("fileEndsAtMs") < record.time_ms("paidUntilMs"),
            problem=problem.code if problem else None,
        )
