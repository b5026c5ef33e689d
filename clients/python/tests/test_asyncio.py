"""`AsyncClient`, with tasks that are cancelled at each point."""

from __future__ import annotations

import asyncio
import threading
import unittest
from queue import SimpleQueue

from lic_client import AsyncClient, Client, Denied, InvalidArgument, LicenseError, Seat
from lic_client._encoding import Message

from .fake_server import BOUND_S, VENDOR, FakeServer, license_file


class Tasks(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.server = FakeServer(license_file({"name": "render", "count": 10, "metered": "once"}))
        self.addCleanup(self.server.close)
        self.client = AsyncClient(Client(self.server.address, VENDOR.public, timeout=BOUND_S, tls_only=False))
        self.addAsyncCleanup(self.client.close)

    async def asyncSetUp(self) -> None:
        # The tests block the loop on purpose, to decide what a task has seen when it is cancelled.
        asyncio.get_running_loop().set_debug(False)
        self.reached = asyncio.Event()

    async def work(self) -> None:
        async with self.client.seat("compare", wait=BOUND_S, on_queued=lambda _: self.reached.set()):
            self.reached.set()
            await asyncio.Event().wait()

    async def cancel(self, task: asyncio.Task[object]) -> None:
        """Cancels it again at each of its later suspensions."""
        while task.cancel():
            await asyncio.sleep(0)
        self.assertTrue(task.cancelled())

    async def test_a_task_that_has_not_seen_its_grant_gives_it_back(self) -> None:
        may_answer = threading.Event()
        self.server.handlers["checkout"] = lambda request: self.server.grant(request) if may_answer.wait() else {}
        task = asyncio.create_task(self.work())
        await asyncio.sleep(0)
        may_answer.set()
        self.server.next("checkout")
        await self.cancel(task)
        self.assertEqual((self.server.next("checkin")["grant"], self.reached.is_set()), ("g1", False))

    async def test_a_task_that_works_gives_its_seat_back(self) -> None:
        task = asyncio.create_task(self.work())
        await self.reached.wait()
        await self.cancel(task)
        self.assertEqual(self.server.next("checkin")["grant"], "g1")

    async def test_a_task_that_waits_leaves_the_queue(self) -> None:
        self.server.handlers["checkout"] = lambda _: {"t": "queued", "place": {"position": 1}}
        task = asyncio.create_task(self.work())
        await self.reached.wait()
        await self.cancel(task)
        self.assertEqual(self.server.next("cancel")["checkoutSeq"], 1)

    async def test_a_task_that_has_not_seen_its_units_returns_them(self) -> None:
        answers: SimpleQueue[Message] = SimpleQueue()
        self.server.handlers["consume"] = lambda _: answers.get()
        task = asyncio.create_task(self.client.consume("render"))
        await asyncio.sleep(0)
        answers.put({"t": "consumed", "consumption": {"feature": "render", "version": "12.0", "count": 1, "left": 9}})
        used = self.server.next("consume")
        await self.cancel(task)
        self.assertEqual(self.server.next("return")["borrow"], used["consumption"])

    async def test_a_callback_runs_in_the_loop(self) -> None:
        loop = asyncio.get_running_loop()
        changed: asyncio.Future[object] = loop.create_future()
        async with self.client.seats(["compare"], on_change=lambda _: changed.set_result(threading.get_ident())):
            self.server.grants.clear()
            self.server.disconnect()
            self.assertEqual(await asyncio.wait_for(changed, BOUND_S), threading.get_ident())

    async def test_results_and_errors_are_those_of_the_client(self) -> None:
        async def coroutine(_seat: Seat) -> None:
            pass

        async with self.client:
            self.assertEqual((await self.client.consume("render", 3)).count, 3)
            with self.assertRaises(Denied):
                await self.client.consume("render", 8)
            with self.assertRaisesRegex(InvalidArgument, "plain function"):
                await self.client.seat("compare", on_change=coroutine).__aenter__()
        with self.assertRaisesRegex(LicenseError, "CLOSED"):
            await self.work()
