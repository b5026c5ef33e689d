"""Names this process in a hello, so that the leader can free its seats (docs/reference/protocol.md, After a crash)."""

from __future__ import annotations

import os
import socket
import sys
from contextlib import suppress
from hashlib import sha256
from typing import NamedTuple

from ._encoding import Message, to_base64url


class _Scope(NamedTuple):
    """Within it, a process id has one meaning."""

    boot_id: str
    namespace: str = ""


def own_process() -> Message | None:
    """The `process` of a hello, or None if the client can't be sure of it. No log or error may show its `machine`.

    A session never outlives the process that it names, because a forked child can't use the client of its parent.
    """
    # A bundled Python may lack `ctypes`.
    with suppress(ImportError, OSError, ValueError):
        if (scope := _scope()) and scope.boot_id:
            text = "\n".join(["lic-machine-1", scope.boot_id, scope.namespace, socket.gethostname()])
            digest = sha256(text.encode(errors="surrogateescape")).digest()
            return {"machine": to_base64url(digest), "id": os.getpid()}
    return None


def _scope() -> _Scope | None:
    if sys.platform == "linux":
        return _linux_scope()
    elif sys.platform == "darwin":
        from ._macos import boot_id

        return _Scope(boot_id())
    elif sys.platform == "win32":
        from ._windows import boot_id, is_in_container

        return None if is_in_container() else _Scope(boot_id())
    else:
        return None


def _linux_scope() -> _Scope | None:
    # Otherwise /proc belongs to another namespace, and describes other processes under the same ids.
    if os.readlink("/proc/self") != str(os.getpid()):
        return None
    with open("/proc/sys/kernel/random/boot_id", "rb") as file:
        boot_id = "".join(file.read().decode().split())
    namespace = os.readlink("/proc/self/ns/pid")
    return _Scope(boot_id, namespace) if namespace else None
