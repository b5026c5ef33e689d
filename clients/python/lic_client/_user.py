"""The user's name and directories (docs/reference/local-licenses.md, The user's name)."""

from __future__ import annotations

import os
import sys
from contextlib import suppress
from typing import NamedTuple

if sys.platform != "win32":
    import pwd

_MACOS = "/Library/Application Support"


class Bases(NamedTuple):
    """The directories in which a vendor has its own."""

    of_user: str
    of_machine: str


def user_name() -> str:
    with suppress(KeyError, OSError):
        if sys.platform == "win32":
            return os.getlogin()
        return pwd.getpwuid(os.geteuid()).pw_name
    # Containers often run under a user id that has no name.
    return os.environ.get("USER") or os.environ.get("LOGNAME") or "unknown"


def home_directory() -> str:
    return (sys.platform != "win32" and os.environ.get("HOME")) or _registered_home()


def config_bases() -> Bases:
    if sys.platform == "win32":
        return _bases("APPDATA", "AppData/Roaming", os.environ.get("ProgramData") or "C:/ProgramData")
    return _bases("XDG_CONFIG_HOME", ".config", "/etc")


def state_bases() -> Bases:
    if sys.platform == "win32":
        return _bases("LOCALAPPDATA", "AppData/Local", config_bases().of_machine)
    return _bases("XDG_STATE_HOME", ".local/state", "/var/lib")


def registered_state_base() -> str:
    """The user's directory for state, whatever the variables say."""
    return os.path.join(_registered_home(), _MACOS[1:] if sys.platform == "darwin" else ".local/state")


def absolute(path: str) -> str:
    """The path stays relative if the working directory was removed."""
    with suppress(OSError, ValueError):
        return os.path.abspath(path)
    return path


def _bases(variable: str, in_home: str, of_machine: str) -> Bases:
    if sys.platform == "darwin":
        return Bases(home_directory() + _MACOS, _MACOS)
    return Bases(absolute(os.environ.get(variable) or os.path.join(home_directory(), in_home)), of_machine)


def _registered_home() -> str:
    if sys.platform == "win32":
        return os.path.expanduser("~")
    with suppress(KeyError):
        return pwd.getpwuid(os.geteuid()).pw_dir or "/"
    return "/"


def is_setuid() -> bool:
    """Whether the program is setuid or setgid, so that a less privileged caller has chosen its variables."""
    return sys.platform != "win32" and (os.getuid(), os.getgid()) != (os.geteuid(), os.getegid())
