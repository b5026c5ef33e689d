"""Connects to the first IP address of a host that answers, without waiting for silent ones (RFC 8305)."""

from __future__ import annotations

import os
import selectors
import socket
import time
from contextlib import suppress
from itertools import zip_longest
from typing import Any

from ._fork_guard import ForkGuard
from ._names import Targets

# The next address is tried after so long without an answer.
NEXT_ADDRESS_S = 0.1
CONNECT_S_MAX = 5


def connect_to_first(targets: Targets, guard: ForkGuard) -> socket.socket:
    """Blocks. Returns a socket whose timeout is `CONNECT_S_MAX`, or raises the OSError of the last address."""
    untried, failure = interleaved(targets), OSError(0, "the name has no address")
    pending: dict[int, socket.socket] = {}
    tried_at = 0.0
    try:
        with selectors.DefaultSelector() as selector:
            guard.selectors.add(selector)
            while untried or pending:
                if untried:
                    try:
                        connection = _begin(*untried.pop(0), guard)
                    except OSError as error:
                        failure = error
                        continue
                    pending[connection.fileno()], tried_at = connection, time.monotonic()
                    selector.register(connection, selectors.EVENT_WRITE)
                ready = selector.select(NEXT_ADDRESS_S if untried else tried_at + CONNECT_S_MAX - time.monotonic())
                # A wait that a suspension has outlasted ends without a look at the sockets.
                ready = ready or selector.select(0)
                if not ready and not untried:
                    raise TimeoutError
                for key, _ in ready:
                    selector.unregister(key.fd)
                    code = pending[key.fd].getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                    if code == 0:
                        pending[key.fd].settimeout(CONNECT_S_MAX)
                        return pending.pop(key.fd)
                    failure = OSError(code, os.strerror(code) if os.name != "nt" else f"socket error {code}")
                    pending.pop(key.fd).close()
        raise failure
    finally:
        for connection in pending.values():
            connection.close()


def interleaved(targets: Targets) -> Targets:
    """Alternates between the families, beginning with the resolver's first."""
    preferred = [one for one in targets if one[0] == targets[0][0]]
    others = [one for one in targets if one[0] != targets[0][0]]
    return [one for pair in zip_longest(preferred, others) for one in pair if one is not None]


def _begin(family: int, target: Any, guard: ForkGuard) -> socket.socket:
    # Otherwise a fork could inherit the socket before the guard knows it.
    with guard.lock:
        guard.sockets.add(connection := socket.socket(family, socket.SOCK_STREAM))
    try:
        connection.setblocking(False)
        with suppress(BlockingIOError):
            connection.connect(target)
    except BaseException:
        connection.close()
        raise
    return connection
