"""Hosts that have changed the state of their process."""

from __future__ import annotations

import ctypes
import locale
import os
import platform
import signal
import socket
import sys
import threading
from queue import SimpleQueue

from lic_client import Seat, open_borrow

from . import new_client

# Invalid operation, division by zero and overflow, on x86.
TRAPS = 0x01 | 0x04 | 0x08


def locale_traps_and_timeout() -> None:
    locale.setlocale(locale.LC_ALL, "")
    assert locale.localeconv()["decimal_point"] == ","
    if platform.machine() == "x86_64":
        ctypes.CDLL("libm.so.6").feenableexcept(TRAPS)
    socket.setdefaulttimeout(0)
    with new_client(user="Işık", host="IZMIR") as client, client.seat("many", version="11.5", wait=20.5):
        client.borrow("compare", "locale.borrow", duration=3600.5)
        with open_borrow("compare", "locale.borrow", os.environ["LIC_VENDOR_KEY"], host="izmir") as borrow:
            assert borrow.holds and borrow.user == "Işık"
        client.return_borrow("locale.borrow")


def signals() -> None:
    """A signal that any thread accepted would kill it."""
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    client = new_client()
    client.seat("compare", on_change=print)
    for number in (signal.SIGPIPE, signal.SIGTERM):
        signal.pthread_sigmask(signal.SIG_BLOCK, [number])
        os.kill(os.getpid(), number)
        assert signal.sigwait([number]) == number


def blocking_log_handler() -> None:
    # Imported here, since the mere import makes the client run callbacks for its log.
    import logging

    logger = logging.getLogger("lic_client")
    logger.setLevel(logging.DEBUG)
    logger.addFilter(lambda _: threading.Event().wait())
    new_client().seat("compare")


def blocking_callback() -> None:
    """The server revokes the first seat."""
    client, lock, masks = new_client(), threading.Lock(), SimpleQueue[object]()

    def on_change(_seat: Seat) -> None:
        masks.put(signal.pthread_sigmask(signal.SIG_BLOCK, ()))
        lock.acquire()

    lock.acquire()
    with client.seat("compare", on_change=on_change):
        client.seat("compare")
        assert masks.get() == signal.pthread_sigmask(signal.SIG_BLOCK, ())
    sys.stdin.read()
