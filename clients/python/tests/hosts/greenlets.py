"""Hosts that use gevent. They have imported the package before they patch, unless a prelude has patched already."""

from __future__ import annotations

import gc
import logging
import os
import signal
import tempfile
import threading
import warnings
from importlib import import_module

from lic_client._borrow_file import sync_directory
from lic_client._permissions import _make

from . import BOUND_S, new_client


def with_a_callback_that_yields() -> None:
    _patch()
    is_called, may_return = threading.Event(), threading.Event()

    def wait_in_callback(_record: logging.LogRecord) -> bool:
        is_called.set()
        return not may_return.wait()

    logger = logging.getLogger("lic_client")
    logger.setLevel(logging.DEBUG)
    logger.addFilter(wait_in_callback)
    with new_client() as client:
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
        client.seat("many")
        is_called.wait()
        assert _blocked() == {signal.SIGUSR1}
        signal.pthread_sigmask(signal.SIG_SETMASK, ())
        may_return.set()
    assert _blocked() == set()


def with_real_threads() -> None:
    """A signal that any thread accepted would kill it."""
    _patch()
    with new_client() as client, client.seat("many", on_change=lambda _: None):
        assert _blocked() == set()
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
        os.kill(os.getpid(), signal.SIGTERM)
        assert signal.sigwait([signal.SIGTERM]) == signal.SIGTERM


def with_a_fork() -> None:
    _patch()
    with new_client() as client, client.seat("many", on_change=lambda _: None) as seat:
        if (child := os.fork()) == 0:
            with new_client() as own:
                own.connect()
                works = own.health().ready and own.seat("many", user="bob").holds
            os._exit(0 if works and seat.ended == "forked" and not client.health().ready else 1)
        assert os.waitpid(child, 0)[1] == 0
        assert seat.holds and client.seat("many").holds and client.health().ready


def with_a_second_thread() -> None:
    _patch()
    is_called = threading.Event()

    def note_call(_record: logging.LogRecord) -> bool:
        is_called.set()
        return False

    logger = logging.getLogger("lic_client")
    logger.setLevel(logging.DEBUG)
    # Log filters run in the thread of the callbacks.
    logger.addFilter(note_call)

    def work() -> None:
        with client.seat("one", wait=BOUND_S) as seat:
            states.append(seat.state)

    states: list[str] = []
    with new_client() as client:
        threads = [threading.Thread(target=work) for _ in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        assert states == ["holding"] * 4, states
        assert is_called.wait(BOUND_S)


def with_many_clients() -> None:
    _patch()
    # The log opens its file for each line. gevent's `os.close` treats regular files differently.
    os.environ["LIC_LOG"] = os.devnull
    before = _descriptors_after_a_client()
    assert _descriptors_after_a_client() == before


def _descriptors_after_a_client() -> int:
    with new_client() as client:
        client.seat("many")
    # In the test's own directory. `TemporaryDirectory` would use `os.close`.
    _make(os.path.join(tempfile.mkdtemp(dir="."), "new"), 0o700)
    sync_directory(".")
    for thread in threading.enumerate():
        if thread.name.startswith("lic-"):
            thread.join()
    gc.collect()
    return len(os.listdir("/proc/self/fd"))


def _patch() -> None:
    # gevent warns that `ssl` was imported first.
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        import_module("gevent.monkey").patch_all(thread=os.environ["REAL_THREADS"] == "False")


def _blocked() -> set[int]:
    return set(signal.pthread_sigmask(signal.SIG_BLOCK, ()))
