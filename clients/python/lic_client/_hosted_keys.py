"""A client's keys for hosted seats, and their refreshes (clients/README.md, Refreshing hosted seats)."""

from __future__ import annotations

import math
import os
import threading
from abc import ABC, abstractmethod
from contextlib import suppress
from typing import Callable, NamedTuple

from ._activations import Activations
from ._addresses import Address, parse_address
from ._encoding import Message
from ._hosted_records import HostedRecord
from ._hosted_servers import HostedServers, Ways
from ._lease import Clock
from ._refresh_attempts import (
    LOOK_S,
    PAUSE_MS_MIN,
    Attempt,
    first_pause_ms,
    leaves_first_pause,
    next_pause_ms,
    request_for,
)
from ._refresh_cause import Cause
from ._retries import NO_RETRIES, Fault, Patience
from ._settings import key_variable
from ._shared_file import process_id
from ._threads import no_resources
from ._user import is_setuid
from .errors import Denied, InvalidArgument, LicenseError, Unavailable

# After these failures, each call asks again for the first record of the key in a variable.
PASSING_CODES = ("ACTIVATION_UNAVAILABLE", "NEEDS_CLERK")


class KeyParts(NamedTuple):
    """What the keys of a client share."""

    activations: Activations
    clock: Clock
    # Runs a job in a new thread, or raises OSError.
    in_thread: Callable[[Callable[[], object]], None]
    ways: Ways
    tls_only: bool
    timeout_s: float


class HostedKey(ABC):
    """A customer's right to hosted seats. For the client's thread; a refresh runs in a thread of its own."""

    def __init__(self, name: str, parts: KeyParts) -> None:
        self.name, self._parts = name, parts
        # The key in the variable has none until the service has answered.
        self.record: HostedRecord | None = None
        # Why the service has sent no record when it was last asked.
        self.error: LicenseError | None = None
        self.is_refreshing = False
        self.has_lost_seat = False
        # When the last refresh began, monotonic.
        self.refreshed_at = -math.inf
        # The route at which a call has last found an outage, until when that counts, and the call's error.
        self.outage: tuple[object, float, LicenseError] | None = None
        # How often a server has refused the proof.
        self.refusals = 0
        # The calls that wait for the first record.
        self.waiting: set[object] = set()
        # The end of the pause that follows `error`, monotonic.
        self._error_until = -math.inf
        self._lock = threading.Lock()
        self._cause = Cause.DUE

    @property
    def is_due(self) -> bool:
        return self.record is None or self._parts.clock().wall_ms >= self.record.fields["refreshAtMs"]

    @property
    def refusal(self) -> LicenseError | None:
        """The service's final refusal, with what the user can do."""
        if (error := self.error) is None or self.is_refreshing:
            return None
        if error.code == "LICENSE_KEY_UNKNOWN":
            cure = "Ask your administrator for the new key, and enter it."
            cause = f"The vendor no longer recognizes {self.name}: the key has been replaced or is no longer valid."
            return Denied(error.code, f"{cause} {cure}")
        if error.code == "SALE_ENDED":
            return Denied(error.code, f"The hosted seats of {self.name} have ended. {error.message}")
        return None

    @property
    def move_notice(self) -> LicenseError | None:
        """The outage of a sale that is being moved, while the service's word on it is recent."""
        error = self.error
        if error is None or error.code != "NEEDS_CLERK" or self.is_refreshing:
            return None
        if self._parts.clock().monotonic >= self._error_until:
            return None
        return Unavailable("NO_SERVER", f"The hosted seats of {self.name} are paused. {error.message}")

    def addresses_in(self, record: HostedRecord) -> tuple[Address, ...]:
        """Those that this client can dial."""
        schemes, addresses = ("tls://",) if self._parts.tls_only else ("tls://", "tcp://"), []
        for text in record.fields["addresses"]:
            with suppress(InvalidArgument):
                if text.startswith(schemes):
                    addresses.append(parse_address(text))
        return tuple(addresses)

    def new_servers(self, record: HostedRecord) -> HostedServers | None:
        """None for the customer's own servers."""
        if record.access is None:
            return None
        return HostedServers(
            self.addresses_in(record),
            record.access,
            self._parts.ways,
            newest_access=self._newest_access,
            on_refusal=self._note_refusal,
        )

    def _newest_access(self) -> Message | None:
        record = self.record
        return None if record is None else record.access

    def _note_refusal(self) -> None:
        self.refusals += 1
        self.refresh(Cause.OUTDATED)

    def refresh(self, cause: Cause) -> None:
        """Begins a refresh of a record that is due or may be outdated, unless one is running."""
        with self._lock:
            self._cause = max(self._cause, cause)
            if self.is_refreshing:
                return
            self.is_refreshing, self.refreshed_at = True, self._parts.clock().monotonic
        try:
            self._parts.in_thread(self._run)
        except OSError as error:
            self.error = Unavailable("ACTIVATION_UNAVAILABLE", no_resources(error).message)
            self._end_refresh()

    def _run(self) -> None:
        try:
            cause = self._cause
            has_asked = self._refresh(min(cause, Cause.OUTDATED))
            if cause is Cause.WANTED and not has_asked:
                has_asked = self._refresh(cause)
            with self._lock:
                # A stronger cause may have arrived while the last attempt was being looked at.
                if has_asked or self._cause is cause:
                    self._end_refresh()
                    return
        except BaseException:
            self.is_refreshing = False
            raise
        self._run()

    def _end_refresh(self) -> None:
        self._cause = Cause.DUE
        self.is_refreshing = False

    def _patience(self, cause: Cause) -> Patience:
        if cause is Cause.WANTED:
            return NO_RETRIES
        return Patience(0, faults=(), is_hurried=True, has_lost_seat=self.has_lost_seat)

    @abstractmethod
    def _refresh(self, cause: Cause) -> bool:
        """Sets `record` and `error`. Returns whether it has asked the service, which a pause or the hour prevents."""


class ActivatedKey(HostedKey):
    """Its record is in a file, and a user's processes share its refreshes."""

    def __init__(self, id: str, parts: KeyParts) -> None:
        super().__init__(f"activation {id}", parts)
        self._id, self._records = id, parts.activations.hosted
        self._attempts = parts.activations.records.attempts

    def _refresh(self, cause: Cause) -> bool:
        has_asked = self._ask(cause)
        record, attempt = self._read()
        closed = self._parts.activations.service.closed
        while cause is not Cause.DUE and attempt.is_running and not closed.wait(LOOK_S):
            record, attempt = self._read()
        self.error = None
        if record is None or attempt:
            code = attempt.get("code", "ACTIVATION_UNAVAILABLE")
            self.error = LicenseError(code, attempt.get("message", "It did not respond."))
        left_ms = PAUSE_MS_MIN if has_asked else attempt.pause_left_ms
        self._error_until = self._parts.clock().monotonic + left_ms / 1000
        return has_asked

    def _ask(self, cause: Cause) -> bool:
        record, attempt = self._read()
        if record is None:
            return False
        request = request_for(record.fields, self._parts.clock())
        claim: Message = {**request, "processId": process_id()}
        if cause is Cause.OUTDATED:
            is_free = not (attempt.is_paused or attempt.is_running)
            claim["pauseMs"] = next_pause_ms(attempt)
        elif cause is Cause.WANTED:
            is_free = not (attempt.is_recent or attempt.is_running)
        else:
            is_free = self.is_due and not attempt.has_hour
            # The last attempt is an hour old, so its pause is not carried over.
            claim["pauseMs"] = None
        if not (is_free and self._attempts.write(self._id, claim, attempt.whole)):
            return False
        # The attempt has the error.
        with suppress(LicenseError):
            self._parts.activations.refresh_hosted(record, request, self._patience(cause))
        return True

    def _read(self) -> tuple[HostedRecord | None, Attempt]:
        """Reads the attempt first: whoever has finished it has saved the record before."""
        seen = self._attempts.read(self._id)
        with self._records.lock:
            record = next((one for one in self._records.read() if one.id == self._id), None)
            self.record = record or self.record
        return record, Attempt(seen, record.fields if record else {}, self._parts.clock().wall_ms)


class VariableKey(HostedKey):
    """Its record and its pause stay in memory."""

    def __init__(self, variable: str, key: str, parts: KeyParts) -> None:
        super().__init__(f"the key in {variable}", parts)
        self._key = key
        self._asked_ms, self._pause_ms = -math.inf, 0

    def _refresh(self, cause: Cause) -> bool:
        now_ms = 1000 * self._parts.clock().monotonic
        code = self.error and self.error.code
        last = Attempt({"atMs": self._asked_ms, "pauseMs": self._pause_ms, "code": code}, {}, now_ms)
        if not self._is_free(cause, last):
            return False
        self._asked_ms = now_ms
        if cause is Cause.OUTDATED:
            self._pause_ms = next_pause_ms(last)
        elif not last.has_hour:
            self._pause_ms = 0
        patience = self._patience(cause)
        try:
            self.record, self.error = self._parts.activations.redeem(self._key, patience), None
        except LicenseError as error:
            # A new error has no traceback, whose frames have the key.
            self.error = type(error)(error.code, error.message)
            self._error_until = self._parts.clock().monotonic + PAUSE_MS_MIN / 1000
            if leaves_first_pause(error, patience.has_lost_seat) and self.record is not None:
                self._pause_ms = first_pause_ms()
        if self.record is None:
            # The rest after a refusal begins with the answer.
            self._asked_ms = 1000 * self._parts.clock().monotonic
        return True

    def _is_free(self, cause: Cause, last: Attempt) -> bool:
        if self.record is None:
            return last.whole["code"] in PASSING_CODES or not last.is_recent
        if cause is Cause.OUTDATED:
            return not last.is_paused
        if cause is Cause.WANTED:
            return not last.is_recent
        return not last.has_hour

    def _patience(self, cause: Cause) -> Patience:
        if self.record is not None:
            return super()._patience(cause)
        return Patience(self._parts.timeout_s, lambda: bool(self.waiting), (Fault.TRANSIENT, Fault.CONNECTION_REFUSED))


class HostedKeys:
    """A key stays the same object, so that its sessions do."""

    def __init__(self, vendor: str, parts: KeyParts) -> None:
        self._parts, variable = parts, key_variable(vendor)
        key = "" if is_setuid() else os.environ.get(variable, "").strip()
        self._in_variable: list[HostedKey] = [VariableKey(variable, key, parts)] if key else []
        self._activated: dict[str, HostedKey] = {}

    def scan(self) -> list[HostedKey]:
        """Blocks on the disk. Returns the key in the variable, and then the activations with their present records."""
        keys, records = list(self._in_variable), self._parts.activations.hosted
        with records.lock:
            for record in records.read():
                if record.id not in self._activated:
                    self._activated[record.id] = ActivatedKey(record.id, self._parts)
                self._activated[record.id].record = record
                keys.append(self._activated[record.id])
        return keys
