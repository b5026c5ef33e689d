"""Keeps a license's record in the first store that works (docs/reference/license-store.md, Where it is)."""

from __future__ import annotations

import os
import sys
import threading
from contextlib import suppress
from typing import Callable, NamedTuple, Protocol, TypeVar

from ._encoding import Message
from ._local_store import format_store, parse_store
from ._permissions import is_in_foreign_home, make_shared_directory, make_user_directory
from ._shared_file import SharedFile, process_id
from ._user import registered_state_base, state_bases
from .errors import LicenseError


class Records(NamedTuple):
    """A license's two records. A missing one is empty."""

    shared: Message
    ledger: Message


class Change(Protocol):
    @property
    def shared(self) -> Message | None:
        """The shared record to write, if any."""

    @property
    def is_optional(self) -> bool:
        """Whether the result stands even if the write fails."""


Result = TypeVar("Result", bound=Change)
# The second argument is the error for seats that need a file, if this store can't serve those.
Transaction = Callable[[Records, "LicenseError | None"], Result]

# The shared records that no file has taken, by the user's or the named store, and the license.
_memory: dict[tuple[str, str], Message] = {}
_memory_lock = threading.Lock()


class StoreChain:
    """`named` is the store that the product names."""

    def __init__(self, file: Message, named: str | None, log: Callable[[str], None]) -> None:
        self._vendor, self._key = file["vendor"], f"{file['vendor']} {file['id']}"
        self._named, self._bases, self._log = named, state_bases(), log
        self._memory_key = (named or self._bases.of_user, self._key)
        # Each file remembers how slow its disk is.
        self._by_path: dict[str, SharedFile] = {}
        self._logged = ""

    def read(self) -> Records:
        """The first records that can be read."""
        for file in self._files():
            with suppress(LicenseError):
                if any(records := self._records_in(parse_store(file.read(), self._key, file.path))):
                    return records
        return Records(_memory.get(self._memory_key, {}), {})

    def update(self, transaction: Transaction[Result]) -> Result:
        """The transaction may run several times."""
        failures: list[LicenseError] = []
        for file in self._files():
            try:
                result = self._update_file(file, transaction, _damage_among(failures))
                self._note(failures, f"using the license store {file.path}")
                return result
            except LicenseError as error:
                failures.append(error)
        self._note(failures, "no license store can be written, so seats are counted within this process")
        inherited = self._inherited()
        with _memory_lock:
            shared = _memory.get(self._memory_key)
            result = transaction(Records(shared, {}) if shared else inherited, _damage_among(failures) or failures[-1])
            if result.shared is not None:
                _memory[self._memory_key] = result.shared
            return result

    def _update_file(self, file: SharedFile, transaction: Transaction[Result], damage: LicenseError | None) -> Result:
        runs: list[Result] = []

        def change(content: bytes) -> bytes | None:
            records = self._records_in(store := parse_store(content, self._key, file.path))
            runs.append(transaction(self._with_memory(records if any(records) else self._inherited()), damage))
            if (shared := runs[-1].shared) is None:
                return None
            records.ledger.update(firstUseMs=shared["firstUseMs"], markMs=shared["markMs"])
            return format_store({**store, f"shared:{self._key}": shared})

        try:
            file.update(change)
        except LicenseError:
            if not (runs and runs[-1].is_optional):
                raise
        if not runs[-1].is_optional:
            _memory.pop(self._memory_key, None)
        return runs[-1]

    def _inherited(self) -> Records:
        """The records for a store that has none. The holders of other processes renew elsewhere."""
        shared, ledger = self.read()
        return Records(shared and {**shared, "holders": _holders_in(shared, are_own=True)}, ledger)

    def _with_memory(self, records: Records) -> Records:
        """A file has missed the checkouts and checkins that this process made in memory."""
        shared, remembered = records.shared, _memory.get(self._memory_key)
        if not (shared and remembered):
            return records
        return records._replace(
            shared={**shared, "holders": _holders_in(shared, are_own=False) | remembered["holders"]}
        )

    def _records_in(self, store: Message) -> Records:
        return Records(store.get(f"shared:{self._key}", {}), store.get(self._key, {}))

    def _files(self) -> list[SharedFile]:
        if self._named is not None:
            return [self._by_path.setdefault(self._named, SharedFile(self._named, make_shared_directory))]
        of_user, of_machine = map(self._directory_in, self._bases)
        if is_in_foreign_home(of_user):
            of_user = self._directory_in(registered_state_base())
        directories = [of_machine, of_user] if os.path.isdir(of_machine) else [of_user]
        paths = [os.path.join(one, "licenses.store") for one in directories]
        return [self._by_path.setdefault(path, SharedFile(path, make_user_directory)) for path in paths]

    def _directory_in(self, base: str) -> str:
        return os.path.join(base, self._vendor, "license-store")

    def _note(self, failures: list[LicenseError], consequence: str) -> None:
        """Logs a change of the reasons, and not each renewal."""
        reasons = " ".join(one.message for one in failures)
        if reasons not in ("", self._logged):
            self._log(f"{consequence}: {reasons}")
        self._logged = reasons


def _holders_in(shared: Message, are_own: bool) -> Message:
    return {key: one for key, one in shared["holders"].items() if (one.get("processId") == process_id()) == are_own}


def _damage_among(failures: list[LicenseError]) -> LicenseError | None:
    return next((one for one in failures if one.code == "LICENSE_STORE_INVALID"), None)


def _after_fork() -> None:
    """The seats, and the thread that may hold the lock, stay in the parent."""
    global _memory_lock
    _memory_lock = threading.Lock()
    _memory.clear()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_after_fork)
