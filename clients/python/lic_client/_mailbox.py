"""A queue between threads that works however gevent has patched the standard library."""

from __future__ import annotations

import threading
import time
from collections import deque
from contextlib import suppress
from queue import Empty
from typing import Generic, TypeVar

Item = TypeVar("Item")


class Mailbox(Generic[Item]):
    """A `queue.SimpleQueue` for one reader at a time. `put` is reentrant, so a finalizer or signal handler may call it.

    gevent replaces the classes of `queue` even if it leaves threads alone, and its own work only within one thread.
    `threading.Lock` always matches the threads.
    """

    def __init__(self) -> None:
        self._items: deque[Item] = deque()
        # The reader waits by acquiring it, and `put` releases it.
        self._wake_up = threading.Lock()

    def qsize(self) -> int:
        return len(self._items)

    def empty(self) -> bool:
        return not self._items

    def put(self, item: Item) -> None:
        self._items.append(item)
        # It is still unlocked if the reader has not waited since the last item.
        with suppress(RuntimeError):
            self._wake_up.release()

    def get(self, timeout: float | None = None) -> Item:
        """Raises `Empty` if no item arrives within so many seconds."""
        deadline = None if timeout is None else time.monotonic() + timeout
        while not self._items:
            if deadline is None:
                self._wake_up.acquire()
            elif (left_s := deadline - time.monotonic()) > 0:
                self._wake_up.acquire(timeout=left_s)
            else:
                raise Empty
        return self._items.popleft()
