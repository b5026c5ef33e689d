"""A thread for work with files, so that a slow disk delays no heartbeat."""

from __future__ import annotations

import threading
from typing import Callable

from ._log import log_exception
from ._mailbox import Mailbox
from ._threads import start_thread


class Worker:
    """Runs jobs in their order. Only one thread may post them."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._jobs: Mailbox[Callable[[], object] | None] = Mailbox()
        self._thread: threading.Thread | None = None

    @property
    def backlog(self) -> int:
        return self._jobs.qsize()

    def post(self, job: Callable[[], object]) -> None:
        """The first job starts the thread, or raises OSError."""
        self._thread = self._thread or start_thread(self._name, self._run)
        self._jobs.put(job)

    def stop(self) -> None:
        """Ends the thread after the jobs that are due."""
        self._jobs.put(None)

    def join(self, timeout_s: float) -> None:
        if self._thread is not None and self._thread.ident != threading.get_ident():
            self._thread.join(timeout_s)

    def _run(self) -> None:
        while (job := self._jobs.get()) is not None:
            try:
                job()
            except Exception as error:
                log_exception(f"a job of {self._name} has failed", error)
