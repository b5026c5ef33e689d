"""What the conformance suite does not try on real servers, such as exits and forks.

apps/server/e2e/python-package.ci.test.ts starts the servers, and sets LIC_TRIAD.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from queue import SimpleQueue

from lic_client import Client, LicenseError, Request, Seat, SeatLost

TRIAD = json.loads(os.environ["LIC_TRIAD"])
BOUND_S = 40


class OnATriad(unittest.TestCase):
    def client(self) -> Client:
        client = Client(TRIAD["servers"], TRIAD["vendorKey"], timeout=BOUND_S, tls_only=True)
        self.addCleanup(client.close)
        return client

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
