"""Hosts that fork."""

from __future__ import annotations

import os
import signal
import ssl
import sys
import threading
from typing import Any
from unittest import TestCase, mock

from lic_client import LicenseError, open_borrow

from . import BOUND_S, new_client


def with_a_seat() -> None:
    client = new_client()
    seat = client.seat("one", wait=BOUND_S)
    if os.fork() == 0:
        assert (seat.holds, seat.ended) == (False, "forked")
        TestCase().assertRaisesRegex(LicenseError, "FORKED", client.seat, "one")
        seat.checkin()
        return
    assert os.wait()[1] == 0 and seat.holds
    TestCase().assertRaisesRegex(LicenseError, "NO_SEATS", client.seat, "one")


def with_a_borrow() -> None:
    new_client().borrow("compare", "fork.borrow", duration=3600)
    borrow = open_borrow("compare", "fork.borrow", os.environ["LIC_VENDOR_KEY"])
    if os.fork() == 0:
        assert borrow.holds
        new_client().return_borrow("fork.borrow")
        assert not borrow.holds
    else:
        assert os.wait()[1] == 0


def and_is_killed() -> None:
    new_client().seat("quick")
    if os.fork() != 0:
        os.kill(os.getpid(), signal.SIGKILL)
    print("the child lives")
    sys.stdin.read()


def during_the_first_call() -> None:
    """A lock around a call of OpenSSL stands for those inside it, which a test can't hold."""
    lock, is_inside, is_forking = threading.Lock(), threading.Event(), threading.Event()
    wrap_socket = ssl.SSLContext.wrap_socket

    def locked(*values: Any, **options: Any) -> ssl.SSLSocket:
        with lock:
            is_inside.set()
            if not is_forking.is_set():
                is_forking.wait()
            return wrap_socket(*values, **options)

    mock.patch("lic_client._fork_guard.FORK_WAIT_S", BOUND_S).start()
    mock.patch.object(ssl.SSLContext, "wrap_socket", locked).start()
    threading.Thread(target=new_client().seat, args=["many"]).start()
    is_inside.wait()
    os.register_at_fork(before=is_forking.set)
    if os.fork() == 0:
        assert not lock.locked() and new_client().seat("many").holds
    else:
        assert os.wait()[1] == 0
