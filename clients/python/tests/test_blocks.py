"""What the shared scenarios can't show of a held GIL: the caller's own thread is late, and the log names the block."""

from __future__ import annotations

import asyncio
import time
from queue import SimpleQueue
from unittest import mock

from lic_client import AsyncClient, Seat, SeatLost
from lic_client._call import Call
from lic_client._calls import GRANTS_MAX
from lic_client._encoding import Message
from lic_client._lease import Instant
from lic_client.errors import LicenseError

from .fake_server import BOUND_S, license_file
from .test_fake_servers import FakeServerCase

BLOCK_S = 200


class Blocks(FakeServerCase):
    def setUp(self) -> None:
        super().setUp()
        self.blocked_s = 0
        self.granted: list[Call] = []
        server = self.serve(license_file())
        server.ignored.add("heartbeat")
        with mock.patch("lic_client._runner.system_clock", self.now):
            self.product = self.client(server)

    def now(self) -> Instant:
        monotonic = time.monotonic() + self.blocked_s
        return Instant(monotonic, monotonic + self.ahead_s)

    def block_before_callers_run(self, times: int) -> None:
        """A block follows each of the next grants that the client's thread hands to a caller."""
        report = Call.report

        def report_late(call: Call, update: int | Message | LicenseError) -> None:
            if call.seats:
                self.granted.append(call)
                self.blocked_s += BLOCK_S if len(self.granted) <= times else 0
            report(call, update)

        patch = mock.patch.object(Call, "report", report_late)
        patch.start()
        self.addCleanup(patch.stop)

    def test_a_late_thread_checks_out_again(self) -> None:
        self.block_before_callers_run(1)
        with self.product.seat("compare") as seat:
            self.assertTrue(seat.holds)
            self.assertEqual([call.seats[0].ended for call in self.granted], ["checkedIn", None])

    def test_a_late_task_checks_out_again(self) -> None:
        async def holds() -> bool:
            async with AsyncClient(self.product).seat("compare") as seat:
                return seat.holds

        self.block_before_callers_run(1)
        self.assertTrue(asyncio.run(holds()))

    def test_a_thread_that_is_always_late_gives_up(self) -> None:
        self.block_before_callers_run(GRANTS_MAX)
        with self.assertRaisesRegex(SeatLost, "GRANT_ENDED"):
            self.product.seat("compare")
        self.assertEqual(len(self.granted), GRANTS_MAX)

    def test_an_operation_that_outlasts_its_lease_is_reported_and_logged(self) -> None:
        changed: SimpleQueue[Seat] = SimpleQueue()
        with self.assertLogs("lic_client", "INFO") as logs:
            with self.product.seat("compare", on_change=changed.put):
                # With this lock the client's thread is between two steps.
                with self.product._runner._loop.guard.lock:
                    self.blocked_s += BLOCK_S
            self.assertTrue(changed.get(timeout=BOUND_S).was_lost)
        self.assertRegex("".join(logs.output), r"blocked or suspended for at least \d{3} s")
