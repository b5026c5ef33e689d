"""Starts the package's threads so that they take no signal from the program."""

from __future__ import annotations

import errno
import signal
import sys
import threading
from contextlib import contextmanager, nullcontext
from typing import Callable, Iterable, Iterator

from ._gevent import destroy_own_hub
from ._log import log_exception
from .errors import Unavailable

# A fault goes to the thread that has caused it, where the program's crash handler must be able to run.
_FAULTS = {getattr(signal, name, None) for name in ("SIGABRT", "SIGBUS", "SIGFPE", "SIGILL", "SIGSEGV", "SIGSYS")}
# gevent replaces `get_ident`, but not `get_native_id`, which a few systems lack.
_os_thread_id: Callable[[], int] = getattr(threading, "get_native_id", threading.get_ident)
# Has `blocks_signals` in the package's OS threads. A greenlet shares its mask with the program, and never changes it.
# Has `has_run_callback` once the program's code has run in the thread.
_current = threading.local()


def start_thread(name: str, target: Callable[[], object]) -> threading.Thread:
    """Starts a daemon thread, which does not delay the program's exit. Raises OSError if there is none to be had.

    It blocks signals: otherwise a write to a closed socket would kill a program that has restored SIGPIPE's default,
    and the thread would receive what the program has blocked for `sigwait`.
    """
    starter, is_ready = _os_thread_id(), threading.Event()

    def run() -> None:
        is_os_thread = _os_thread_id() != starter
        # Not inherited from the starter: under gevent, `start` yields, and other greenlets would run with that mask.
        try:
            if is_os_thread:
                _current.blocks_signals = True
                _set_mask(one for one in signal.valid_signals() if one not in _FAULTS)
        finally:
            is_ready.set()
        try:
            target()
        finally:
            # The program may still use sockets that its callbacks have made.
            if is_os_thread and not hasattr(_current, "has_run_callback"):
                destroy_own_hub()

    thread = threading.Thread(target=run, name=name, daemon=True)
    try:
        thread.start()
    except RuntimeError:
        raise OSError(errno.EAGAIN, "this process can't start a thread") from None
    # Until then it accepts the signals that the starter accepts, so the starter must not go on to block one.
    is_ready.wait()
    return thread


def blocked_signals() -> Iterable[int]:
    if sys.platform == "win32":
        return ()
    return signal.pthread_sigmask(signal.SIG_BLOCK, ())


def run_callback(callback: Callable[[], object], blocked: Iterable[int]) -> None:
    """Runs the program's code with the program's signal mask, which the processes that it starts inherit."""
    _current.has_run_callback = True
    try:
        with _blocking(blocked) if hasattr(_current, "blocks_signals") else nullcontext():
            callback()
    except BaseException as error:
        # `sys.exit()` would end only this thread, and with it all later callbacks.
        log_exception("a callback raised an exception", error)


def no_resources(error: OSError) -> Unavailable:
    return Unavailable("NO_RESOURCES", f"The license client can't start: {error.strerror}. Try again later.")


@contextmanager
def _blocking(signals: Iterable[int]) -> Iterator[None]:
    before = blocked_signals()
    try:
        _set_mask(signals)
        yield
    finally:
        _set_mask(before)


def _set_mask(signals: Iterable[int]) -> None:
    if sys.platform != "win32":
        signal.pthread_sigmask(signal.SIG_SETMASK, signals)
