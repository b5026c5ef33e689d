"""Tells whether processes of this machine have ended. In doubt, a process is running."""

from __future__ import annotations

import os
import sys
from contextlib import suppress

PROCESS_ID_MAX = 2**31 - 1
# The indexes of the state and the number of threads in /proc/PID/stat, counted from the end of the program's name.
_STATE, _THREADS = 0, 17
_WINDOWS_INVALID_PARAMETER = 87


def has_process_ended(pid: int) -> bool:
    """Whether the process is gone, or is a zombie. /proc must belong to this process's namespace."""
    # `kill` takes other numbers for groups of processes.
    if not 1 <= pid <= PROCESS_ID_MAX or pid == os.getpid():
        return False
    # In this order, since the parent may reap a zombie in between.
    return _is_zombie(pid) or is_missing(pid)


def is_missing(pid: int) -> bool:
    """Whether the system says that no such process exists. /proc may hide the processes of other users."""
    try:
        if sys.platform == "win32":
            import _winapi

            # There `os.kill` would end the process.
            _winapi.CloseHandle(_winapi.OpenProcess(_winapi.SYNCHRONIZE, False, pid))
        else:
            os.kill(pid, 0)
    except OSError as error:
        return isinstance(error, ProcessLookupError) or getattr(error, "winerror", 0) == _WINDOWS_INVALID_PARAMETER
    return False


def _is_zombie(pid: int) -> bool:
    # A bundled Python may lack `ctypes`.
    with suppress(ImportError, IndexError, OSError, ValueError):
        if sys.platform == "win32":
            from ._windows import has_exited

            return has_exited(pid)
        elif sys.platform == "darwin":
            from ._macos import is_zombie

            return is_zombie(pid)
        else:
            return _is_linux_zombie(pid)
    return False


def _is_linux_zombie(pid: int) -> bool:
    with open(f"/proc/{pid}/stat", "rb") as file:
        # The program's name may contain parentheses and spaces.
        fields = file.read().rpartition(b")")[2].split()
    # A process also has the state Z while other threads outlive its main thread.
    return fields[_STATE] in (b"Z", b"X") and int(fields[_THREADS]) <= 1
