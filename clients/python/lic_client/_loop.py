"""Waits for sockets and for other threads. Importing asyncio would take longer than a whole checkout."""

from __future__ import annotations

import math
import selectors
import socket
import threading
from collections import deque
from contextlib import suppress
from typing import Callable

from ._fork_guard import ForkGuard

Action = Callable[[], object]

# Operating systems refuse longer timeouts.
WAIT_S_MAX = 86_400


class Loop:
    """Other threads may use only `post` and `guard`."""

    def __init__(self) -> None:
        self._selector = selectors.DefaultSelector()
        self._posted: deque[Action] = deque()
        # Reentrant, because a signal handler may close the client.
        self._lock = threading.RLock()
        # Separate, so that no thread waits for another's system call in order to post.
        self._writer_lock = threading.RLock()
        self._is_closed = self._is_woken = False
        self._reader, self._writer = socket.socketpair()
        self._writer.setblocking(False)
        self.guard = ForkGuard()
        self.guard.selectors.add(self._selector)
        self.guard.sockets.update((self._reader, self._writer))

    def post(self, action: Action) -> bool:
        """Lets the loop's thread run `action`. Returns False if the loop is closed."""
        with self._lock:
            if self._is_closed:
                return False
            self._posted.append(action)
        if not self._is_woken:
            self._wake()
        return True

    def watch(self, connection: socket.socket, on_ready: Action, is_writing: bool = False) -> None:
        """Calls `on_ready` whenever the socket is readable, and with `is_writing` also when it is writable."""
        events = selectors.EVENT_READ | (selectors.EVENT_WRITE if is_writing else 0)
        is_watched = connection in self._selector.get_map()
        (self._selector.modify if is_watched else self._selector.register)(connection, events, on_ready)

    def forget(self, connection: socket.socket) -> None:
        with suppress(KeyError, ValueError):
            self._selector.unregister(connection)

    def wait(self, timeout_s: float) -> None:
        """Returns once something has happened and was handled, or after the timeout."""
        if not self._selector.get_map():
            # Not in the constructor, because gevent's selector belongs to the thread that first registers a socket.
            self.watch(self._reader, lambda: self._reader.recv(4096))
        ready = self._selector.select(None if timeout_s == math.inf else min(timeout_s, WAIT_S_MAX))
        with self.guard.lock:
            for key, _ in ready:
                key.data()
            self._run_posted()

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
        self._run_posted()
        self._selector.close()
        with self._writer_lock:
            self._writer.close()
        self._reader.close()
        self.guard.close()

    def _wake(self) -> None:
        """One byte serves all actions until the loop runs them. If it can't be sent, the next post tries again."""
        with suppress(OSError):
            try:
                self._is_woken = True
                with self._writer_lock:
                    self._writer.send(b"\0")
            except BaseException:
                self._is_woken = False
                raise

    def _run_posted(self) -> None:
        self._is_woken = False
        # Later actions wait for the next round, so that busy threads delay no heartbeat.
        for _ in range(len(self._posted)):
            self._posted.popleft()()
