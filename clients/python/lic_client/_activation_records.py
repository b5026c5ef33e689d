"""Keeps the records of activations in the license directories (docs/reference/activation.md, Records)."""

from __future__ import annotations

import math
import os
import re
import threading
from contextlib import suppress
from typing import Iterator, NamedTuple

from ._encoding import Message
from ._host_facts import host_facts
from ._host_ids import is_host
from ._lease import Clock
from ._license_texts import LicenseChecks, Usable
from ._record_files import ID_FORM, files_in, has_forms, remove_files, write_file
from ._refresh_attempts import Attempt, Attempts
from ._settings import Site
from ._text_files import content_of
from ._vendor_service import ANSWER_BYTES_MAX, object_in
from .errors import LicenseError

DIRECTORY_RECORDS_MAX = 256

_TEXTS = {
    "license": ".*",
    "licenseId": ID_FORM,
    "keyId": ID_FORM,
    "hostId": ".+",
    "licensee": ".*",
    "token": ".{1,1024}",
}
# Only the optional times have a default that is valid.
_TIMES: Message = {"issuedAtMs": None, "refreshAtMs": None, "urgentAtMs": None, "paidUntilMs": 0, "fileEndsAtMs": 0}


class Record(NamedTuple):
    """An answer of the service, and its state when it was read."""

    content: bytes
    fields: Message
    license: Usable | LicenseError
    directory: str
    read_at_ms: float
    attempt: Attempt = Attempt({}, {}, 0)

    @property
    def id(self) -> str:
        return str(self.fields["licenseId"])

    @property
    def is_expired(self) -> bool:
        return not isinstance(self.license, Usable) or self.read_at_ms >= self.time_ms("fileEndsAtMs")

    @property
    def is_wanted(self) -> bool:
        """Whether it is due, and no process has taken the hour."""
        is_due = self.is_expired or self.read_at_ms >= self.time_ms("refreshAtMs")
        return is_due and not self.attempt.has_hour

    @property
    def purchased(self) -> list[Message] | None:
        """The features of its license without their dates, which every refresh moves."""
        if not isinstance(self.license, Usable):
            return None
        features = self.license.file["features"]
        return [{name: one[name] for name in one.keys() - {"startsAt", "expiresAt"}} for one in features]

    def is_paid_after(self, time_ms: float) -> bool:
        return time_ms < self.time_ms("paidUntilMs") and "refusal" not in self.attempt

    def is_of_this_host(self) -> bool:
        # The check of a usable license has read the machine's facts already, which starts programs on some systems.
        is_checked = isinstance(self.license, Usable) and self.license.file.get("hostId") == self.fields["hostId"]
        return is_checked or is_host(self.fields["hostId"], host_facts())

    def time_ms(self, field: str) -> float:
        return float(self.fields.get(field, math.inf))

    def path(self, extension: str) -> str:
        return os.path.join(self.directory, f"activated-{self.id}.{self.fields['keyId']}.{extension}")


class Records:
    """Any thread may use it. Its methods block on the disk."""

    def __init__(self, site: Site, checks: LicenseChecks, clock: Clock) -> None:
        self._site, self._checks, self._clock = site, checks, clock
        self._of_user = site.directories[0]
        self._lock = threading.RLock()
        self._unsaved: dict[str, Record] = {}
        self.attempts = Attempts(self._of_user, checks.trust.key_ids[0])
        # The last content of each path, and its record unless that is ignored.
        self._known: dict[str, tuple[bytes, Record | None]] = {}

    def parse(self, content: bytes, directory: str = "") -> Record | None:
        """Returns None if the content is no record, or has another license than it says."""
        fields = {name: value for name, value in object_in(content).items() if value is not None}
        if not has_forms(fields, _TEXTS, _TIMES):
            return None
        license, *others = self._checks.of(fields["license"], f"The activated license {fields['licenseId']}")
        key = f"{self._site.vendor} {fields['licenseId']}"
        if others or (isinstance(license, Usable) and (license.addresses or license.key != key)):
            return None
        return Record(content, fields, license, directory or self._of_user, self._clock().wall_ms)

    def read(self) -> list[Record]:
        """Returns the record that counts for each license id, sorted by id."""
        with self._lock:
            found = [*self._unsaved.values(), *(one for path in self._site.directories for one in self._in(path))]
            ranked = sorted(found[::-1], key=lambda one: (isinstance(one.license, Usable), one.time_ms("issuedAtMs")))
        return [self._now(one, self.attempts.read(id)) for id, one in sorted({one.id: one for one in ranked}.items())]

    def with_attempt(self, id: str) -> tuple[Message, Record | None]:
        """Reads the attempt first: whoever has finished it has saved the record before."""
        seen = self.attempts.read(id)
        return seen, next((self._now(one, seen) for one in self.read() if one.id == id), None)

    def save(self, record: Record, old: Record | None = None) -> None:
        """A refresh passes the `old` record. If no directory takes the new one, it stays in memory: `STORE_FAILED`."""
        with self._lock:
            if old is not None and all(one.id != old.id for one in self.read()):
                return
            directories = self._site.directories if old is None else [old.directory, self._of_user]
            self._unsaved[record.id], causes = record._replace(directory=directories[0]), []
            for placed in (record._replace(directory=one) for one in dict.fromkeys(directories)):
                try:
                    write_file(placed.path("json"), record.content, self._of_user, is_private=True)
                    write_file(placed.path("lic"), record.fields["license"].encode(errors="replace"), self._of_user)
                    del self._unsaved[record.id]
                    return
                except LicenseError as error:
                    causes.append(error.message)
        raise LicenseError(
            "STORE_FAILED", f"The license can't be saved, so it lasts only until this program exits. {' '.join(causes)}"
        )

    def paths_of(self, id: str) -> list[str]:
        """The files that have a record of this id."""
        return self._files(rf"activated-{re.escape(id)}\.[^.]+\.json")

    def remove(self, id: str) -> None:
        """Removes the files of a released place. Raises `STORE_FAILED` if one remains."""
        with self._lock:
            self._unsaved.pop(id, None)
            self.attempts.forget(id)
            causes = remove_files(self._files(rf"activated-{re.escape(id)}\.([^.]+\.(json|lic|attempt)|paused)"))
        if causes:
            raise LicenseError("STORE_FAILED", f"This machine's activation slot was released, but {causes}.")

    def note(self, id: str, result: Message) -> None:
        if any(one.id == id for one in self.read()):
            self.attempts.write(id, result)

    def _now(self, record: Record, attempt: Message) -> Record:
        # The clock is read last, so that an attempt that has just begun is not in the future.
        now_ms = self._clock().wall_ms
        return record._replace(read_at_ms=now_ms, attempt=Attempt(attempt, record.fields, now_ms))

    def _files(self, pattern: str) -> list[str]:
        return [one for directory in self._site.directories for one in files_in(directory, pattern)]

    def _in(self, directory: str) -> Iterator[Record]:
        for path in files_in(directory, r"activated-.+\.json")[:DIRECTORY_RECORDS_MAX]:
            with suppress(OSError):
                content = content_of(path, ANSWER_BYTES_MAX)
                if path not in self._known or self._known[path][0] != content:
                    parsed = self.parse(content, directory)
                    self._known[path] = content, parsed if parsed and parsed.is_of_this_host() else None
                if record := self._known[path][1]:
                    yield record
