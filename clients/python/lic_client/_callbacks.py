"""Runs the program's callbacks and log handlers."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import Callable

from ._log import log, may_log
from ._mailbox import Mailbox
from ._threads import blocked_signals, run_callback, start_thread

# While a callback blocks, further lines of the log are dropped.
BACKLOG_MAX = 1000


class Callbacks:
    """They run one after the other in a thread of their own, so a slow one delays no heartbeat."""

    def __init__(self) -> None:
        self._due: Mailbox[Callable[[], object] | None] = Mailbox()
        self._blocked_signals = blocked_signals()
        # Set ahead of the first callback, because no thread may be available when a seat is lost.
        self.is_needed = False
        self._has_thread = False

    def post(self, callback: Callable[[], object]) -> None:
        self.is_needed = True
        self._due.put(callback)

    def log(self, level: int, message: str) -> None:
        if may_log() and self._due.qsize() < BACKLOG_MAX:
            self.post(partial(log, level, message))

    def start(self) -> bool:
        """Starts the thread if it is needed. Returns False if that has to be tried again."""
        if self.is_needed and not self._has_thread:
            with suppress(OSError):
                start_thread("lic-callbacks", self._run)
                self._has_thread = True
        return self._has_thread or not self.is_needed

    def finish(self) -> None:
        """Ends the thread after the callbacks that are due. Without a thread, they run in the caller's."""
        self._due.put(None)
        if not self._has_thread:
            self._run()

    def _run(self) -> None:
        while (callback := self._due.get()) is not None:
            run_callback(callback, self._blocked_signals)
