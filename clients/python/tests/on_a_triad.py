"""What the conformance suite does not try on real servers, such as exits and forks.

labs/e2e/src/python-package.ci.test.ts starts the servers, and sets LIC_TRIAD.
"""

from __future__ import annotations

import asyncio
import json
import os
import signal
import socket
import subprocess
import sys
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import datetime, timedelta, timezone
from http.client import HTTPConnection
from itertools import product, takewhile
from pathlib import Path
from queue import SimpleQueue
from typing import Callable, Iterator
from unittest import mock

import lic_client
from lic_client import AsyncClient, Client, LicenseError, Request, Seat, SeatLost

from .hosts import BOUND_S, next_line, outcome, started

TRIAD = json.loads(os.environ["LIC_TRIAD"])
SERVERS = ",".join(TRIAD["servers"])
PACKAGES = str(Path(lic_client.__file__).parents[1])
# After that, a gunicorn that has not stopped is killed.
STOP_S = 10


class TriadCase(unittest.TestCase):
    def client(self) -> Client:
        client = Client(TRIAD["servers"], TRIAD["vendorKey"], timeout=BOUND_S)
        self.addCleanup(client.close)
        return client

    def passes(self, host: str, **variables: str) -> None:
        with started(host, SERVERS, TRIAD["vendorKey"], **variables) as process:
            self.assertEqual(outcome(process), ("", 0))


class Calls(TriadCase):
    def queue(self, client: Client, feature: str) -> Future[Seat]:
        positions: SimpleQueue[int] = SimpleQueue()
        seat = ThreadPoolExecutor().submit(client.seat, feature, wait=BOUND_S, on_queued=positions.put)
        self.assertEqual(positions.get(timeout=BOUND_S), 1)
        return seat

    def test_an_exception_leaves_the_queue(self) -> None:
        client = self.client()
        with client.seat("one", wait=BOUND_S):
            self.assertRaises(SystemExit, client.seat, "one", wait=BOUND_S, on_queued=sys.exit)
            second = self.queue(client, "one")
        self.assertTrue(second.result().holds)

    def test_close_ends_a_wait(self) -> None:
        client = self.client()
        client.seat("one", wait=BOUND_S)
        waiting = self.queue(client, "one")
        client.close()
        self.assertRaisesRegex(LicenseError, "CLOSED", waiting.result)

    def test_seats_outlive_a_refused_request(self) -> None:
        client = self.client()
        with client.seats([Request("many", count=2), "compare"]) as seats:
            wrong = [Request("many", released_at="yesterday"), Request("one")]
            self.assertRaisesRegex(LicenseError, "releasedAt", client.seats, wrong)
            self.assertTrue(client.seat("many").holds and seats.holds)
        self.assertRaisesRegex(SeatLost, "checkedIn", seats.check)

    def test_a_borrow_until_a_time_is_presented_and_returned_without_a_session(self) -> None:
        until = datetime.now(timezone.utc).replace(microsecond=0) + timedelta(days=1)
        self.assertEqual(self.client().borrow("compare", "until.borrow", until=until).until, until)
        self.client().present_borrow("until.borrow")
        self.client().return_borrow("until.borrow")
        self.assertTrue(self.client().seat("compare").holds)

    def test_a_clock_that_is_a_day_ahead_takes_no_seat(self) -> None:
        tomorrow = (datetime.now() + timedelta(days=1)).timestamp()
        with mock.patch("time.time", lambda: tomorrow), self.assertRaisesRegex(LicenseError, "CLOCK_AHEAD"):
            self.client().borrow("compare", "ahead.borrow", duration=3600)
        self.assertTrue(self.client().seat("compare", wait=BOUND_S).holds)

    def test_requests_in_flight_outlive_malformed_ones_between_them(self) -> None:
        client = AsyncClient(self.client())

        async def work(released_at: str) -> str:
            try:
                async with client.seat("many", released_at=released_at) as seat:
                    return seat.state
            except LicenseError as error:
                return error.code

        async def all_at_once() -> list[str]:
            return await asyncio.gather(*map(work, ["2026-01-01", "yesterday"] * 20))

        self.assertEqual(asyncio.run(all_at_once()), ["holding", "BAD_MESSAGE"] * 20)


class Forks(TriadCase):
    def test_an_exit_gives_seats_back_and_a_child_neither_holds_nor_ends_them(self) -> None:
        self.passes("forks.with_a_seat")
        self.assertTrue(self.client().seat("one", wait=BOUND_S).holds)

    def test_a_child_holds_a_borrow_until_it_is_returned(self) -> None:
        self.passes("forks.with_a_borrow")

    def test_a_child_inherits_no_lock(self) -> None:
        self.passes("forks.during_the_first_call")

    def test_a_child_does_not_keep_the_seat_of_its_killed_parent(self) -> None:
        with started("forks.and_is_killed", SERVERS, TRIAD["vendorKey"]) as process:
            self.assertEqual(next_line(process), "the child lives")
            self.assertTrue(self.client().seat("quick", wait=BOUND_S).holds)

    def test_the_end_of_a_multiprocessing_worker_gives_its_seats_back(self) -> None:
        self.client().seat("one", wait=BOUND_S).checkin()
        for method in ("fork", "forkserver", "spawn"):
            program = ["-m", "tests.hosts.workers", method, SERVERS, TRIAD["vendorKey"]]
            ended = subprocess.run([sys.executable, "-Wignore", *program], capture_output=True, text=True)
            self.assertEqual(ended.stderr + ended.stdout, "the thread holds True\nthe parent holds True\n", method)


class Locale(TriadCase):
    def test_a_turkish_locale_floating_point_traps_and_a_default_timeout_change_nothing(self) -> None:
        # It has a decimal comma, another lower case of "I", and no UTF-8.
        subprocess.check_call(["localedef", "-i", "tr_TR", "-f", "ISO-8859-9", "./tr_TR"])
        self.passes("settings.locale_traps_and_timeout", LOCPATH=os.getcwd(), LC_ALL="tr_TR", TZ="UTC-14")


class Gunicorn(TriadCase):
    def test_a_worker_that_is_replaced_gives_its_seat_back(self) -> None:
        self.assertEqual(self.answers(), [b"holding None"] * 2)

    def test_a_preloaded_seat_is_not_the_workers(self) -> None:
        self.assertEqual(self.answers("--preload"), [b"holding forked"] * 2)

    def answers(self, *options: str) -> list[bytes]:
        """Each request is served by a new worker."""
        with socket.create_server(("127.0.0.1", 0)) as listener:
            with _gunicorn(listener, "--max-requests=1", *options, "tests.hosts.web_service"):
                answers = [_get(listener.getsockname()[1]) for _ in range(2)]
                self.client().seat("one", wait=BOUND_S).checkin()
                return answers


class GeventCase(TriadCase):
    def serves(self, *options: str, meanwhile: Callable[[], object] = lambda: None) -> None:
        """Eight simultaneous first requests hold their seats through `meanwhile` and SIGTERM."""
        with ExitStack() as stack:
            listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
            requests = [stack.enter_context(closing(_begin_post(listener.getsockname()[1]))) for _ in range(8)]
            server = stack.enter_context(_gunicorn(listener, "-kgevent", *options, "tests.hosts.gevent_service"))
            responses = [request.getresponse() for request in requests]
            self.assertEqual([one.readline() for one in responses], [b"holding, 0 signals blocked\n"] * 8)
            meanwhile()
            server.terminate()
            assert server.stderr is not None
            log = list(takewhile(lambda line: "Handling signal: term" not in line, server.stderr))
            for request in requests:
                request.send(b".")
            self.assertEqual([one.read() for one in responses], [b"True\n"] * 8)
            for request in requests:
                request.close()
            log += server.communicate(timeout=BOUND_S)[1].splitlines()
        self.assertIn("Worker exiting", "".join(log))
        self.assertNotIn("Traceback", "".join(log))
        for feature, count in (("many", 100), ("plenty", 1000)):
            self.client().seat(feature, count=count, wait=BOUND_S).checkin()


class Gevent(GeventCase):
    def test_a_worker_may_patch_after_the_master_has_taken_a_seat(self) -> None:
        self.serves("--preload", "--env=SEAT_ON_IMPORT=1")

    def test_the_master_may_patch_before_it_takes_a_seat(self) -> None:
        Path("patching.py").write_text("from gevent import monkey; monkey.patch_all()")
        self.serves("--config=patching.py", "--preload", "--env=SEAT_ON_IMPORT=1")


class Greenlets(TriadCase):
    """`python` in LIC_TRIAD is an interpreter that has gevent."""

    def test_a_callback_that_yields_leaves_the_signal_mask_alone(self) -> None:
        self.passes_with_gevent("with_a_callback_that_yields")

    def test_threads_that_are_not_patched_block_signals(self) -> None:
        self.passes_with_gevent("with_real_threads", real_threads=True)

    def test_the_greenlets_of_a_client_do_nothing_in_a_forked_child(self) -> None:
        self.passes_with_gevent("with_a_fork")

    def test_any_thread_may_check_out_and_callbacks_run(self) -> None:
        for real_threads, patches_first in product((False, True), repeat=2):
            with self.subTest(real_threads=real_threads, patches_first=patches_first):
                self.passes_with_gevent("with_a_second_thread", real_threads=real_threads, patches_first=patches_first)

    def test_threads_that_are_not_patched_leave_no_descriptor_open(self) -> None:
        for patches_first in (False, True):
            with self.subTest(patches_first=patches_first):
                self.passes_with_gevent("with_many_clients", real_threads=True, patches_first=patches_first)

    def passes_with_gevent(self, host: str, *, real_threads: bool = False, patches_first: bool = False) -> None:
        prelude = f"from gevent import monkey; monkey.patch_all(thread={not real_threads})"
        with started(
            f"greenlets.{host}",
            SERVERS,
            TRIAD["vendorKey"],
            python=TRIAD["python"],
            prelude=prelude if patches_first else "pass",
            PYTHONPATH=PACKAGES,
            REAL_THREADS=str(real_threads),
        ) as process:
            self.assertEqual(outcome(process), ("", 0))


class GeventFailover(GeventCase):
    def test_requests_finish_under_their_seats_after_a_failover_and_sigterm(self) -> None:
        self.serves(meanwhile=lambda: os.kill(TRIAD["leaderPid"], signal.SIGKILL))


class Failover(TriadCase):
    def test_units_are_used_once_although_the_leader_is_killed_with_many_in_flight(self) -> None:
        client = self.client()

        def work(number: int) -> None:
            if number == 200:
                os.kill(TRIAD["leaderPid"], signal.SIGKILL)
            with client.seat("plenty"):
                client.consume("render")

        with ThreadPoolExecutor(100) as pool:
            list(pool.map(work, range(400)))
        self.assertEqual(client.consume("render").left, 1000 - 401)
        self.assertTrue(self.client().seat("plenty", count=1000, wait=BOUND_S).holds)


@contextmanager
def _gunicorn(listener: socket.socket, *arguments: str) -> Iterator[subprocess.Popen[str]]:
    command = ["gunicorn", f"--bind=fd://{listener.fileno()}", f"--pythonpath={PACKAGES}", *arguments]
    env = {**os.environ, "LIC_SERVERS": SERVERS, "LIC_VENDOR_KEY": TRIAD["vendorKey"]}
    with subprocess.Popen(
        command, env=env, pass_fds=[listener.fileno()], stderr=subprocess.PIPE, text=True, start_new_session=True
    ) as server:
        try:
            yield server
        finally:
            server.terminate()
            with suppress(subprocess.TimeoutExpired):
                server.wait(STOP_S)
            with suppress(ProcessLookupError):
                os.killpg(server.pid, signal.SIGKILL)


def _begin_post(port: int) -> HTTPConnection:
    """Sends all but the body."""
    connection = HTTPConnection("127.0.0.1", port, timeout=BOUND_S)
    connection.request("POST", "/", headers={"Content-Length": "1"})
    return connection


def _get(port: int) -> bytes:
    with closing(HTTPConnection("127.0.0.1", port, timeout=BOUND_S)) as connection:
        connection.request("GET", "/")
        return connection.getresponse().read()
