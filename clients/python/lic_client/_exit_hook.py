"""Runs actions when the process exits, also if it is a worker of `multiprocessing`."""

from __future__ import annotations

import atexit
import os
import sys
import threading
from typing import Callable

THREAD_NAME = "lic-exit"


class ExitHook:
    """`begin` must not wait. It returns a function that does, so that the waits of all hooks overlap.

    Before Python 3.13 a forked worker ends without `atexit`, and runs only the finalizers of `multiprocessing`.
    """

    def __init__(self, begin: Callable[[], Callable[[], None]]) -> None:
        self.begin = begin
        self._pid = os.getpid()
        self._cancel_finalizer: Callable[[], None] = lambda: None
        _hooks.add(self)
        # Every worker has imported the module. Other programs are spared that import.
        if "multiprocessing" in sys.modules:
            from multiprocessing import util

            self._add_finalizer()
            # A worker of a fork server imports the main module first, and then discards all finalizers.
            util.register_after_fork(self, ExitHook._add_finalizer)

    def cancel(self) -> None:
        _hooks.discard(self)
        self._cancel_finalizer()

    def _add_finalizer(self) -> None:
        from multiprocessing import parent_process, util

        if parent_process() is not None and os.getpid() == self._pid:
            # With a negative priority it runs after the worker's own child processes have ended.
            self._cancel_finalizer = util.Finalize(None, _finalize, exitpriority=-1).cancel


_hooks: set[ExitHook] = set()


# Registered on import, so that it runs after the program's own handlers, which may still use their seats.
@atexit.register
def _run_hooks() -> None:
    for finish in [hook.begin() for hook in list(_hooks)]:
        finish()


def _finalize() -> None:
    # Unlike `atexit`, finalizers run before the worker waits for its threads, which may still use their seats.
    if _working_threads():
        threading.Thread(target=_run_after_threads, name=THREAD_NAME, daemon=False).start()
    else:
        _run_hooks()


def _run_after_threads() -> None:
    while threads := _working_threads():
        threads[0].join()
    _run_hooks()


def _working_threads() -> list[threading.Thread]:
    """The program's threads that keep the process alive after its main thread."""
    others = (one for one in threading.enumerate() if one is not threading.main_thread() and one.name != THREAD_NAME)
    return [one for one in others if one.is_alive() and not one.daemon]
