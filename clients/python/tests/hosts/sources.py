"""Hosts that hold a seat of every source simultaneously. `DIRECTORY` has their files."""

from __future__ import annotations

import os
import signal
import sys
import threading
from contextlib import suppress
from pathlib import Path
from unittest import mock

from lic_client import Borrow, Client, Seat, open_borrow
from lic_client._callbacks import BACKLOG_MAX

from . import new_client

DIRECTORY, KEY = Path(os.environ["DIRECTORY"]), os.environ["LIC_VENDOR_KEY"]
BORROW = DIRECTORY / "compare.borrow"


def _clients() -> list[Client]:
    def with_files(*paths: Path) -> Client:
        trial, store = (DIRECTORY / "trial.lic").read_text(), DIRECTORY / "store"
        return Client(list(map(str, paths)), KEY, host="desk", local_licenses=True, trial=trial, license_store=store)

    return [new_client(), with_files(DIRECTORY / "seat.lic"), with_files(), with_files(DIRECTORY / "missing.lic")]


def _seats(clients: list[Client]) -> list[Seat]:
    seats = [one.seat("compare", or_borrowed=BORROW, on_change=print) for one in clients]
    assert [one.source.kind for one in seats] == ["server", "file", "trial", "borrow"]
    return seats


def _borrow() -> Borrow:
    return open_borrow("compare", BORROW, KEY, host="desk")


def _hang_the_disk() -> None:
    mock.patch("os.fsync", lambda _: threading.Event().wait()).start()
    mock.patch("lic_client._runner.RELEASE_WAIT_S", 0.1).start()
    mock.patch("lic_client._borrow.SAVE_WAIT_S", 0.1).start()
    # The test times out if the client waits this long for the thread of its files.
    mock.patch("lic_client._runner.STOP_WAIT_S", 3600).start()


def closes_on_a_hung_disk() -> None:
    seats, borrow = _seats(clients := _clients()), _borrow()
    _hang_the_disk()
    for client in clients:
        client.close()
    borrow.close()
    assert {borrow.ended, *(one.ended for one in seats)} == {"checkedIn"}


def exits_on_a_hung_disk_without_new_threads() -> None:
    _seats(_clients())
    _borrow()
    _hang_the_disk()
    threading.stack_size(2**62)


def forks_and_closes() -> None:
    mock.patch("lic_client._runner.RELEASE_WAIT_S", 20).start()
    seats = _seats(clients := _clients())
    if os.fork() == 0:
        assert {one.ended for one in seats} == {"forked"}
        sys.exit()
    assert os.wait()[1] == 0 and all(one.holds for one in seats)
    for client in clients:
        client.close()


def blocks_signals_and_is_unloaded() -> None:
    before = os.listdir("/dev/fd")
    _seats(clients := _clients())
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    os.kill(os.getpid(), signal.SIGTERM)
    assert signal.sigwait([signal.SIGTERM]) == signal.SIGTERM
    for client in clients:
        client.close()
    for thread in set(threading.enumerate()) - {threading.main_thread()}:
        thread.join()
    assert os.listdir("/dev/fd") == before


def logs_to_a_stalled_reader() -> None:
    _, pipe = os.pipe()
    os.set_blocking(pipe, False)
    with suppress(BlockingIOError):
        while True:
            os.write(pipe, bytes(4096))
    os.set_blocking(pipe, True)
    os.dup2(pipe, sys.stderr.fileno())
    sys.stderr, os.environ["LIC_LOG"] = sys.stdout, "stderr"
    mock.patch("lic_client._runner.STOP_WAIT_S", 0.1).start()
    for client in (clients := _clients()):
        for _ in range(2 * BACKLOG_MAX):
            client._runner.log("a line")
    assert all(one.holds for one in _seats(clients))
    assert all(one._runner._diagnostics.worker.backlog <= BACKLOG_MAX for one in clients)
