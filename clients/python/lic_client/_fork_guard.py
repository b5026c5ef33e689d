"""Keeps a client's locks and connections out of the processes that the program forks."""

from __future__ import annotations

import os
import selectors
import socket
import sys
import threading
from contextlib import suppress
from weakref import WeakSet

# A fork goes ahead after this long: the client's thread may be waiting for an import in the thread that forks.
FORK_WAIT_S = 2


class ForkGuard:
    def __init__(self) -> None:
        # A fork waits for it. The client's threads hold it while they work, since a child would inherit the locks of
        # OpenSSL and of pending imports, but no thread that releases them.
        self.lock = threading.RLock()
        # A child closes them. Its copies would hide the parent's end (guarantee L6 Release on disconnect).
        self.sockets: WeakSet[socket.socket] = WeakSet()
        # These too: gevent's event loop survives a fork, and aborts if it watches a closed socket.
        self.selectors: WeakSet[selectors.BaseSelector] = WeakSet()
        _guards.append(self)

    def close_copies(self) -> None:
        """This sends nothing, and unregisters nothing, since the registrations are shared with the parent."""
        copies: list[selectors.BaseSelector | socket.socket] = [*self.selectors, *self.sockets]
        for copy in copies:
            with suppress(OSError):
                copy.close()

    def close(self) -> None:
        _guards.remove(self)


_guards: list[ForkGuard] = []
# By the id of the thread that forks.
_locked: dict[int, list[ForkGuard]] = {}


def _before_fork() -> None:
    locked = _locked[threading.get_ident()] = []
    locked.extend(guard for guard in list(_guards) if guard.lock.acquire(timeout=FORK_WAIT_S))


def _in_parent() -> None:
    for guard in _locked.pop(threading.get_ident(), ()):
        guard.lock.release()


def _in_child() -> None:
    for guard in _guards:
        guard.close_copies()
    _guards.clear()
    _locked.clear()


if sys.platform != "win32":
    os.register_at_fork(before=_before_fork, after_in_parent=_in_parent, after_in_child=_in_child)
