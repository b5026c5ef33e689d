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
from ._lease import Clock, Instant
from ._license_texts import LicenseChecks, Usable
from ._permissions import make_machine_directory, make_own_directory
from ._refresh_attempts import Attempts
from ._settings import Site
from ._shared_file import SharedFile, has_ended
from ._text_files import content_of
from ._vendor_service import ANSWER_BYTES_MAX, object_in
from .errors import LicenseError

DIRECTORY_RECORDS_MAX, HOUR_MS, RUNNING_MS, WAIT_MS = 256, 3_600_000, 40_000, 5_000

_ID = "[A-Za-z0-9._-]{1,128}"
_TEXTS = {"license": ".*", "licenseId": _ID, "keyId": _ID, "hostId": ".+", "licensee": ".*", "token": ".{1,1024}"}
# Only the optional times have a default that is valid.
_TIMES: Message = {"issuedAtMs": None, "refreshAtMs": None, "urgentAtMs": None, "paidUntilMs": 0, "fileEndsAtMs": 0}


class Record(NamedTuple):
    """An answer of the service, and its state when it was read."""

    content: bytes
    fields: Message
    license: Usable | LicenseError
    directory: str
    read_at_ms: float
    # The fields of the last attempt that count for this record.
    attempt: Message = {}
    attempt_age_ms: float = math.inf

    @property
    def id(self) -> str:
        return str(self.fields["licenseId"])

    @property
    def is_spent(self) -> bool:
        return not isinstance(self.license, Usable) or self.read_at_ms >= self.time_ms("fileEndsAtMs")

    @property
    def is_wanted(self) -> bool:
        """Whether it is due, and no process has taken the hour."""
        is_due = self.is_spent or self.read_at_ms >= self.time_ms("refreshAtMs")
        return is_due and not 0 <= self.attempt_age_ms < HOUR_MS

    @property
    def is_being_refreshed(self) -> bool:
        process = self.attempt.get("processId")
        return process is not None and 0 <= self.attempt_age_ms < RUNNING_MS and not has_ended(process)

    def is_paid_after(self, time_ms: float) -> bool:
        return time_ms < self.time_ms("paidUntilMs") and "refusal" not in self.attempt

    def request(self, began: Instant) -> Message:
        """The first fields of an attempt to replace it."""
        return {"atMs": int(began.wall_ms), "issuedAtMs": int(self.fields["issuedAtMs"])}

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
        if not _is_well_formed(fields):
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
                    mode = 0o600 if placed.directory == self._of_user else 0o644
                    self._write(placed.path("json"), record.content, mode)
                    self._write(placed.path("lic"), record.fields["license"].encode(errors="replace"))
                    del self._unsaved[record.id]
                    return
                except LicenseError as error:
                    causes.append(error.message)
        raise LicenseError("STORE_FAILED", f"The license can't be saved, so only this run has it. {' '.join(causes)}")

    def remove(self, id: str) -> None:
        """Removes the files of a released place. Raises `STORE_FAILED` if one remains."""
        causes, name = [], rf"activated-{re.escape(id)}\.([^.]+\.(json|lic|attempt)|paused)"
        with self._lock:
            self._unsaved.pop(id, None)
            self.attempts.forget(id)
            for path in (one for directory in self._site.directories for one in _files_in(directory, name)):
                try:
                    with suppress(FileNotFoundError):
                        os.remove(path)
                except OSError as error:
                    causes.append(f"{path} can't be removed: {error.strerror}")
        if causes:
            raise LicenseError("STORE_FAILED", f"This machine's place is released, but {'; '.join(causes)}.")

    def note(self, id: str, result: Message) -> None:
        if any(one.id == id for one in self.read()):
            self.attempts.write(id, result)

    def _now(self, record: Record, attempt: Message) -> Record:
        # The clock is read last, so that an attempt that has just begun is not in the future.
        now_ms = self._clock().wall_ms
        fields = attempt if attempt.get("issuedAtMs") == record.fields["issuedAtMs"] else {}
        return record._replace(read_at_ms=now_ms, attempt=fields, attempt_age_ms=now_ms - attempt.get("atMs", math.inf))

    def _in(self, directory: str) -> Iterator[Record]:
        for path in _files_in(directory, r"activated-.+\.json")[:DIRECTORY_RECORDS_MAX]:
            with suppress(OSError):
                content = content_of(path, ANSWER_BYTES_MAX)
                if path not in self._known or self._known[path][0] != content:
                    parsed = self.parse(content, directory)
                    self._known[path] = content, parsed if parsed and parsed.is_of_this_host() else None
                if record := self._known[path][1]:
                    yield record

    def _write(self, path: str, content: bytes, mode: int = 0o644) -> None:
        make = make_own_directory if os.path.dirname(path) == self._of_user else make_machine_directory
        SharedFile(path, make, mode).write(lambda: content)


def _is_well_formed(fields: Message) -> bool:
    for name, form in _TEXTS.items():
        if not (isinstance(fields.get(name), str) and re.fullmatch(form, fields[name], re.DOTALL)):
            return False
    times = [fields.get(name, default) for name, default in _TIMES.items()]
    return all(type(one) in (int, float) and abs(one) < 2**53 and one % 1 == 0 for one in times)


def _files_in(directory: str, pattern: str) -> list[str]:
    with suppress(OSError, ValueError):
        return [os.path.join(directory, name) for name in sorted(os.listdir(directory)) if re.fullmatch(pattern, name)]
    return []
