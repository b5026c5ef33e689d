"""Creates private files, on Windows by an ACL (docs/run/windows.md, Private files)."""

from __future__ import annotations

import os
import re
import sys
from contextlib import suppress

PRIVATE_MODE = 0o600
# LocalService, NetworkService, and the virtual account of a single service.
_SERVICE = r"LS|NS|S-1-5-80(?:-\d+){5}"
# The rights and the account of an entry that a directory passes on to its files.
_SERVICE_ENTRY = re.compile(rf"\(A;(?:[A-Z]{{2}})*OI[A-Z]*;(\w+);;;({_SERVICE})\)")


def open_file(path: str, flags: int, mode: int = PRIVATE_MODE) -> int:
    """`os.open` for writing, with `O_CREAT`. A file that exists keeps its permissions."""
    if sys.platform == "win32" and mode == PRIVATE_MODE and not is_in_profile(path):
        # A bundled Python may lack `ctypes`, and a file server may refuse an ACL. `os.open` repeats any other error.
        with suppress(ImportError, OSError):
            from ._windows_acl import acl_of, open_with_acl, own_sid

            inherited = ""
            with suppress(OSError):
                inherited = acl_of(os.path.dirname(path))
            return open_with_acl(path, flags, private_acl(own_sid(), inherited))
    return os.open(path, flags, mode)


def is_in_profile(path: str) -> bool:
    """Whether an absolute path is in the user's profile, which Windows makes private."""
    # It is slow to import, and only Windows needs it.
    from pathlib import PureWindowsPath

    profile = os.environ.get("USERPROFILE", "")
    return profile != "" and PureWindowsPath(path).is_relative_to(profile)


def private_acl(user: str, directory_acl: str) -> str:
    """In SDDL. It names the owner too, since a file server outside a domain knows the user by another SID."""
    entries = [("FA", account) for account in (user, "OW", "SY", "BA")] + _SERVICE_ENTRY.findall(directory_acl)
    return "D:P" + "".join(f"(A;;{rights};;;{account})" for rights, account in entries)
