"""Hosts that use gevent. They have imported the package before they patch the standard library."""

from __future__ import annotations

import logging
import os
import signal
import threading
import warnings
from importlib import import_module

from . import new_client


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
    _patch(thread=False)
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
                holds = own.seat("many").holds
            os._exit(0 if holds and seat.ended == "forked" else 1)
        assert os.waitpid(child, 0)[1] == 0
        assert seat.holds and client.seat("many").holds


def _patch(**modules: bool) -> None:
    # gevent warns that `ssl` was imported first.
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        import_module("gevent.monkey").patch_all(**modules)


def _blocked() -> set[int]:
    return set(signal.pthread_sigmask(signal.SIG_BLOCK, ()))
