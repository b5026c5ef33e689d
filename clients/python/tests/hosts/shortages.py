"""Hosts that run out of something. When one prints a line, its server closes the connection."""

from __future__ import annotations

import json
import resource
import sys
import threading
from contextlib import contextmanager
from queue import SimpleQueue
from typing import ContextManager, Iterator
from unittest import TestCase, mock

from lic_client import LicenseError, Unavailable

from . import new_client


def threads() -> None:
    _outlasts(_without_threads())
    with _without_threads():
        TestCase().assertRaisesRegex(Unavailable, "NO_RESOURCES", new_client)


def descriptors() -> None:
    _outlasts(_without_descriptors())
    with _without_descriptors():
        TestCase().assertRaisesRegex(Unavailable, "NO_RESOURCES", new_client)


def memory() -> None:
    _outlasts(mock.patch("os.urandom", side_effect=MemoryError))


def thread_for_callbacks() -> None:
    # With `logging` the thread would be running already.
    sys.modules.pop("logging", None)
    client, changed = new_client(), threading.Event()
    client.seat("compare")
    with _without_threads():
        seat = client.seat("compare", on_change=lambda _: changed.set())
        print("short")
        while seat.holds:
            changed.wait(0.01)
    changed.wait()


def broken_library() -> None:
    """The client can't know how to go on after such an error, and says so."""
    client, ends = new_client(), SimpleQueue[object]()
    client.seat("compare", on_change=lambda seat: ends.put(seat.ended))
    with TestCase().assertLogs("lic_client", "ERROR"), mock.patch.object(json, "dumps", side_effect=TypeError):
        for _ in range(2):
            TestCase().assertRaisesRegex(LicenseError, "TypeError.*CLOSED", client.seat, "compare")
        assert ends.get() == "failed"


def _outlasts(shortage: ContextManager[object]) -> None:
    client, states = new_client(), SimpleQueue[str]()
    client.seat("compare", on_change=lambda seat: states.put(seat.state))
    client.seat("compare").checkin()
    with shortage:
        print("short")
        list(iter(states.get, "lost"))
    list(iter(states.get, "holding"))


@contextmanager
def _without_threads() -> Iterator[None]:
    before = threading.stack_size(2**62)
    yield
    threading.stack_size(before)


@contextmanager
def _without_descriptors() -> Iterator[None]:
    before = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (3, before[1]))
    yield
    resource.setrlimit(resource.RLIMIT_NOFILE, before)
