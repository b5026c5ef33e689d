"""The client on real servers over TLS. apps/server/e2e/python-package.long.test.ts starts them, and sets LIC_TRIAD."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from queue import SimpleQueue
from typing import Iterator

from lic_client import Client, Denied, LicenseError, NotTrusted, Seat, SeatLost, Unavailable
from lic_client._encoding import Message

TRIAD = json.loads(os.environ["LIC_TRIAD"])
BOUND_S = 40


def lic(*args: str) -> Message:
    command = [*TRIAD["lic"], *args, "--dir", TRIAD["dir"], "--json"]
    return dict(json.loads(subprocess.run(command, stdout=subprocess.PIPE).stdout))


def in_control() -> Message:
    return dict(next(server for server in lic("status")["servers"] if server["state"] == "in-control"))


@contextmanager
def frozen(*pids: int) -> Iterator[None]:
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


class TriadCase(unittest.TestCase):
    def client(self, servers: list[str] = TRIAD["servers"], vendor_key: str = TRIAD["vendorKey"]) -> Client:
        client = Client(servers, vendor_key, timeout=BOUND_S, tls_only=True)
        self.addCleanup(client.close)
        return client

    def queue(self, client: Client, feature: str) -> Future[Seat]:
        positions: SimpleQueue[int] = SimpleQueue()
        seat = ThreadPoolExecutor().submit(client.seat, feature, wait=BOUND_S, on_queued=positions.put)
        self.assertEqual(positions.get(timeout=BOUND_S), 1)
        return seat


class Healthy(TriadCase):
    def test_a_denial_then_the_queue(self) -> None:
        client = self.client()
        with client.seat("one", wait=BOUND_S) as first:
            self.assertRaisesRegex(Denied, "1 of 1 seats.*NO_SEATS", client.seat, "one")
            self.assertRaisesRegex(Denied, "WAIT_OVER", client.seat, "one", wait=0.2)
            # An exception leaves the queue, so the next checkout is first in the queue.
            self.assertRaises(SystemExit, client.seat, "one", wait=BOUND_S, on_queued=sys.exit)
            second = self.queue(client, "one")
        self.assertEqual((first.holds, second.result().holds), (False, True))

    def test_close_ends_a_wait(self) -> None:
        client = self.client()
        client.seat("one", wait=BOUND_S)
        waiting = self.queue(client, "one")
        client.close()
        self.assertRaisesRegex(LicenseError, "CLOSED", waiting.result)

    def test_threads_share_a_client(self) -> None:
        client = self.client()
        working: set[int] = set()

        def work(number: int) -> int:
            with client.seat("one", wait=BOUND_S):
                working.add(number)
                left = client.consume("render", 2).left
                self.assertEqual(working, {number})
                working.clear()
            return left

        with ThreadPoolExecutor(8) as pool:
            self.assertEqual(sorted(pool.map(work, range(50))), list(range(0, 100, 2)))
        self.assertRaisesRegex(Denied, "USED_UP", client.consume, "render")

    def test_a_seat_has_its_terms_and_outlives_a_refused_request(self) -> None:
        client = self.client()
        seat = client.seat("terms", count=8, count_min=2, version="11")
        self.assertEqual((seat.count, seat.version, seat.vendor_data), (5, "12.0", "größe=😀"))
        self.assertEqual(str(seat.expires_at), "2100-01-01 00:00:00+00:00")
        self.assertRaisesRegex(LicenseError, "releasedAt", client.seat, "many", released_at="yesterday")
        self.assertTrue(client.seat("many").holds and seat.holds)

    def test_a_revoked_seat_is_reported_and_goes_to_the_next(self) -> None:
        seat = self.client().seat("one", wait=BOUND_S, on_change=Seat.checkin)
        waiting = self.queue(self.client(), "one")
        lic("revoke", seat.id, "--reason", "maintenance")
        self.assertTrue(waiting.result().holds)
        self.assertRaisesRegex(SeatLost, "revoked, maintenance", seat.check)

    def test_servers_of_another_vendor_are_not_trusted(self) -> None:
        self.assertRaisesRegex(NotTrusted, "vendor", self.client(vendor_key=TRIAD["otherKey"]).seat, "many")

    def test_a_proxy_that_ends_tls_is_not_trusted(self) -> None:
        self.assertRaisesRegex(NotTrusted, "certificate", self.client([TRIAD["proxy"]]).seat, "many")

    def test_a_closed_client_leaves_no_socket_open_during_a_handshake(self) -> None:
        before = set(os.listdir("/proc/self/fd"))
        # A server that accepts the connection and never answers must not keep it open.
        with frozen(TRIAD["pids"][2]):
            with Client(TRIAD["servers"][2], TRIAD["vendorKey"], timeout=0.2) as client:
                self.assertRaises(Unavailable, client.seat, "many")
        self.assertLessEqual(set(os.listdir("/proc/self/fd")), before)

    def test_any_one_address_is_enough(self) -> None:
        for address in TRIAD["servers"]:
            self.assertTrue(self.client([address]).seat("many").holds)

    def test_an_exit_gives_seats_back_and_that_of_a_fork_does_not(self) -> None:
        program = f"""
import os, sys, lic_client
client = lic_client.Client({TRIAD["servers"]}, "{TRIAD["vendorKey"]}", timeout={BOUND_S})
client.seat("one", wait={BOUND_S})
if os.fork(): os.wait()
try: client.seat("one")
except lic_client.LicenseError as error: print(error.code)
"""
        printed = subprocess.check_output([sys.executable, "-Wignore", "-c", program], stderr=subprocess.STDOUT)
        self.assertEqual(printed.split(), [b"FORKED", b"NO_SEATS"])
        self.assertTrue(self.client().seat("one", wait=BOUND_S).holds)

    def test_the_end_of_a_multiprocessing_worker_gives_its_seats_back(self) -> None:
        self.client().seat("one", wait=BOUND_S).checkin()
        for method in ("fork", "forkserver", "spawn"):
            program = ["-m", "tests.workers", method, ",".join(TRIAD["servers"]), TRIAD["vendorKey"]]
            ended = subprocess.run([sys.executable, "-Wignore", *program], capture_output=True, text=True)
            self.assertEqual(ended.stderr + ended.stdout, "the thread holds True\nthe parent holds True\n", method)


class Troubled(TriadCase):
    """Tests run in the order of their names, so these come last."""

    def test_seats_and_queue_entries_outlast_a_frozen_server(self) -> None:
        seat = self.client().seat("one", wait=BOUND_S)
        waiting = self.queue(self.client(), "one")
        with frozen(in_control()["pid"]):
            seat.checkin()
            self.assertTrue(waiting.result().holds)

    def test_without_servers_a_seat_is_lost_until_they_are_back(self) -> None:
        states: SimpleQueue[str] = SimpleQueue()
        seat = self.client().seat("brief", on_change=lambda seat: states.put(seat.state))
        with frozen(*TRIAD["pids"]):
            self.assertEqual(states.get(timeout=BOUND_S), "lost")
            self.assertRaisesRegex(SeatLost, "LOST", seat.check)
        self.assertEqual(states.get(timeout=BOUND_S), "holding")
