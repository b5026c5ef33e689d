"""The file of a borrow, in the format of all clients (docs/reference/protocol.md, The borrow token)."""

from __future__ import annotations

import json
import os
import sys
import threading
from contextlib import suppress
from typing import Callable
from weakref import WeakValueDictionary

from . import _arguments as checked
from ._encoding import Message, random_id
from ._gevent import close_descriptor
from ._messages import is_stored_borrow
from ._private_file import open_file
from ._token import unusable
from .errors import LicenseError


class BorrowFile:
    """Its methods raise `STORE_FAILED` for an error of the file system."""

    def __init__(self, path: str) -> None:
        self.path = path
        # Each ends an open borrow of this process.
        self.users: set[Callable[[], None]] = set()
        self.make_locks()

    def make_locks(self) -> None:
        # Held during a whole borrow or return. Two concurrent ones would both find the file empty, and borrow twice.
        self.transaction = threading.RLock()
        # Held from reading the file until writing it.
        self.update = threading.RLock()

    @property
    def is_empty(self) -> bool:
        """Whether it has zero bytes, like a temporary file that a program has just made."""
        with suppress(OSError):
            return os.path.getsize(self.path) == 0
        return False

    def load(self) -> Message:
        """Empty if there is no file. Raises `BORROW_INVALID` if it is damaged."""
        try:
            with open(self.path, "rb") as file:
                stored: Message = json.load(file)
        except FileNotFoundError:
            return {}
        except OSError as error:
            raise self._failure("read", error) from None
        except (RecursionError, ValueError):
            stored = {}
        if not is_stored_borrow(stored):
            raise unusable("BORROW_INVALID", f"{self.path} is damaged")
        return stored

    def save(self, stored: Message) -> None:
        """Replaces the file atomically and durably. Only its owner may read it, since its id returns the borrow."""
        directory, name = os.path.split(self.path)
        draft = os.path.join(directory, f".{name}.{random_id(9)}")
        try:
            os.makedirs(directory, 0o700, exist_ok=True)
            with open(draft, "xb", opener=open_file) as file:
                file.write(json.dumps(stored).encode())
                file.flush()
                os.fsync(file.fileno())
            os.replace(draft, self.path)
            sync_directory(directory)
        except OSError as error:
            with suppress(OSError):
                os.remove(draft)
            raise self._failure("written", error) from None

    @property
    def aside(self) -> BorrowFile:
        """Has the borrow while it is being returned on a full disk."""
        directory, name = os.path.split(self.path)
        return BorrowFile(os.path.join(directory, f".{name}.returning"))

    def move_to(self, other: BorrowFile) -> None:
        """This needs no space on the disk."""
        try:
            os.replace(self.path, other.path)
        except OSError as error:
            raise self._failure("renamed", error) from None
        with suppress(OSError):
            sync_directory(os.path.dirname(self.path))

    def shrink_to(self, stored: Message) -> None:
        """Saves a shorter content, on a full disk by overwriting the file."""
        with suppress(LicenseError):
            return self.save(stored)
        try:
            with open(self.path, "r+b") as file:
                file.write(json.dumps(stored).encode().ljust(os.path.getsize(self.path)))
        except OSError as error:
            raise self._failure("written", error) from None

    def remove(self) -> None:
        try:
            with suppress(FileNotFoundError):
                os.remove(self.path)
        except OSError as error:
            raise self._failure("removed", error) from None
        with suppress(OSError):
            sync_directory(os.path.dirname(self.path))

    def _failure(self, what: str, error: OSError) -> LicenseError:
        return LicenseError("STORE_FAILED", f"{self.path} can't be {what}: {error.strerror}.", {"file": self.path})


_files: WeakValueDictionary[str, BorrowFile] = WeakValueDictionary()
_files_lock = threading.Lock()


def borrow_file(path: str | os.PathLike[str]) -> BorrowFile:
    """A process has one object for each path, so that a return finds all users of the borrow."""
    whole = checked.path("file", path)
    with _files_lock:
        return _files.setdefault(whole, BorrowFile(whole))


def _after_fork() -> None:
    """The threads that hold the locks stay in the parent."""
    global _files_lock
    _files_lock = threading.Lock()
    for file in _files.values():
        file.make_locks()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_after_fork)


def sync_directory(directory: str) -> None:
    """A rename is durable once its directory is synced. Windows needs no sync and has none."""
    if sys.platform != "win32":
        descriptor = os.open(directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            close_descriptor(descriptor)
