"""Creates directories that lock no other user out (docs/reference/license-store.md, Permissions)."""

from __future__ import annotations

import errno
import os
import stat
import sys
from contextlib import suppress

from ._gevent import close_descriptor


def is_in_foreign_home(directory: str) -> bool:
    """Whether this process is root, and would have to create the directory inside another user's."""
    if sys.platform == "win32":
        return False
    with suppress(OSError):
        return os.geteuid() == 0 and any(os.stat(os.path.dirname(top)).st_uid for top in _missing(directory)[:1])
    return False


def make_user_directory(directory: str) -> None:
    if is_in_foreign_home(directory):
        raise OSError(errno.EPERM, "root creates no directory inside another user's")
    _make(directory, None)


def make_own_directory(directory: str) -> None:
    """Makes the user's directory for private files, which its owner could not read if they were root's."""
    make_user_directory(directory)
    if sys.platform != "win32" and os.geteuid() == 0 and os.stat(directory).st_uid:
        raise OSError(errno.EPERM, "root does not save private files in another user's directory")


def make_machine_directory(directory: str) -> None:
    _make(directory, 0o755)


def make_shared_directory(directory: str) -> None:
    """A new directory is open to all users who could have created it."""
    is_public = any(os.stat(os.path.dirname(top)).st_mode & stat.S_IWOTH for top in _missing(directory)[:1])
    _make(directory, 0o777 if is_public or is_in_foreign_home(directory) else None)


def set_mode(descriptor: int, mode: int) -> None:
    """Overrides the umask, if the file system has modes."""
    if sys.platform != "win32":
        with suppress(OSError):
            os.fchmod(descriptor, mode)


def _make(directory: str, mode: int | None) -> None:
    for path in _missing(directory):
        with suppress(FileExistsError):
            os.mkdir(path)
            if sys.platform != "win32" and mode is not None:
                # Another user may have replaced the new directory by a link.
                descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
                set_mode(descriptor, mode)
                close_descriptor(descriptor)


def _missing(directory: str) -> list[str]:
    """The directories that the path lacks, from the top."""
    parent = os.path.dirname(directory)
    return [] if parent == directory or os.path.exists(directory) else [*_missing(parent), directory]
