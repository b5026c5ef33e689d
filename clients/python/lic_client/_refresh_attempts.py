"""Keeps the file by which a user's processes agree on a refresh (docs/reference/activation.md, The last attempt)."""

from __future__ import annotations

import json
import os
import threading
from contextlib import suppress

from ._encoding import Message, given
from ._permissions import make_own_directory
from ._shared_file import SharedFile
from ._text_files import content_of
from ._vendor_service import object_in
from .errors import LicenseError

FILE_BYTES_MAX, MESSAGE_CHARACTERS_MAX = 65_536, 4096
_TYPES = {"atMs": int, "issuedAtMs": int, "processId": str, "code": str, "message": str, "refusal": str}


class Attempts:
    """Any thread may use it. Its methods block on the disk, take a license id, and never fail."""

    def __init__(self, directory: str, key_id: str) -> None:
        # Only writers take the lock, so that a look at an attempt waits for nobody.
        self._directory, self._key_id, self._lock = directory, key_id, threading.RLock()
        # This client's last attempts. One that could not be saved counts while the file has the fields beside it.
        self._own: dict[str, tuple[Message, Message | None]] = {}

    def read(self, id: str) -> Message:
        (own, beside), saved = self._own.get(id, ({}, None)), self._saved(id)
        return own if beside == saved else saved

    def write(self, id: str, attempt: Message, seen: Message | None = None) -> bool:
        """Keeps a final refusal of the same record. Returns False if another attempt has followed the `seen` one."""
        new: Message = {}

        def content() -> bytes | None:
            nonlocal new
            last = self.read(id)
            refusal = last.get("refusal") if last.get("issuedAtMs") == attempt.get("issuedAtMs") else None
            new = given(**{"refusal": refusal, **attempt}) if seen in (None, last) else {}
            return json.dumps(new).encode() if new else None

        with self._lock:
            try:
                SharedFile(self._path(id), make_own_directory, 0o600).write(content)
                self._own[id] = new, None
            except LicenseError:
                if content():
                    self._own[id] = new, self._saved(id)
        return bool(new)

    def cut_short(self) -> None:
        """Gives up this client's requests, so that no other process waits for them. They keep their hour."""
        with self._lock:
            for id, (own, _) in self._own.copy().items():
                if "processId" in own:
                    self.write(id, {**own, "processId": None}, own)

    def forget(self, id: str) -> None:
        self._own.pop(id, None)
        with suppress(OSError):
            os.remove(self._path(id))

    def _saved(self, id: str) -> Message:
        with suppress(OSError, ValueError):
            found = object_in(content_of(self._path(id), FILE_BYTES_MAX))
            fields = given(**{name: found.get(name) for name in _TYPES})
            if (
                all(type(fields[name]) is _TYPES[name] for name in fields)
                and abs(fields.get("atMs", 2**53)) < 2**53
            ):
                return fields
        return {}

    def _path(self, id: str) -> str:
        return os.path.join(self._directory, f"activated-{id}.{self._key_id}.attempt")
