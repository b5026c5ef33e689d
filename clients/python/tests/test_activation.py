"""Activation among threads, forks and asyncio. The rules that all clients share are tested in labs/conformance."""

from __future__ import annotations

import asyncio
import json
import os
import random
import socket
import threading
import warnings
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Any
from unittest import mock

from lic_client import AsyncClient, Cancelled, Client, LicenseError
from lic_client._lease import Instant

from .desktop import DAY_S, START_S, DesktopCase
from .fake_server import BOUND_S
from .fake_service import FakeService, hanging, record, sending


class ActivatedCase(DesktopCase):
    def setUp(self) -> None:
        super().setUp()
        self.service = self.cleanups.enter_context(closing(FakeService()))
        self.pool = self.cleanups.enter_context(ThreadPoolExecutor(8))
        self.cleanups.enter_context(mock.patch("lic_client._refresher.JOIN_S", BOUND_S))
        self.file = self.write("home/acme/licenses/activated-L1.k1.json", record().decode())

    def product(self, **options: Any) -> Client:
        return self.client(activation=self.service.url, **options)

    def go_to(self, day: int) -> None:
        self.now, self.service.answer = Instant(self.now.monotonic + 1, START_S + day * DAY_S), sending(record(day))


class Activated(ActivatedCase):
    def test_threads_share_one_refresh(self) -> None:
        self.go_to(35)
        lists = list(self.pool.map(Client.features, [self.product()] * 8))
        self.assertEqual({one.expires_at and one.expires_at.timestamp() for [one] in lists}, {START_S + 65 * DAY_S})
        self.assertEqual(self.service.heads.qsize(), 1)

    def test_a_product_that_makes_no_more_calls_refreshes(self) -> None:
        with mock.patch("lic_client._router.CHECK_S", 1):
            (client := self.product()).seat("compare")
            self.go_to(2)
            client._runner.wake()
            self.assertIn("/v1/refresh", self.service.heads.get(timeout=BOUND_S))

    def test_an_idle_holder_continues_under_the_file_of_another_process(self) -> None:
        seat, other = (client := self.product()).seat("compare"), client.seat("compare")
        self.file.write_bytes(record(25))
        self.go_to(31)
        # A checkin waits for the renewal that is due.
        other.checkin()
        self.assertEqual(seat.state, "holding")

    def test_an_expired_file_is_tried_again_after_ten_seconds(self) -> None:
        self.go_to(35)
        client, self.service.answer = self.product(), sending(b"<html>")
        self.assertIn("could not be refreshed", self.fails("EXPIRED", client))
        for _ in range(9):
            self.go_to(35)
        self.fails("EXPIRED", client)
        self.go_to(35)
        self.assertTrue(client.seat("compare").holds)

    def test_closing_ends_requests_and_threads_without_a_failure(self) -> None:
        self.go_to(35)
        client, self.service.answer, cancel = self.product(), hanging, threading.Event()
        checkout, refresh = self.pool.submit(client.seat, "compare", cancel=cancel), self.pool.submit(client.refresh)
        for _ in range(2):
            self.service.heads.get(timeout=BOUND_S)
        cancel.set()
        self.assertRaises(Cancelled, checkout.result, BOUND_S)
        client.close()
        self.assertRaisesRegex(LicenseError, "CLOSED", refresh.result, BOUND_S)
        self.assertNotIn("lic-activation", [one.name for one in threading.enumerate()])
        [attempt] = set(self.file.parent.iterdir()) - {self.file}
        self.assertEqual(json.loads(attempt.read_text()).keys(), {"atMs", "issuedAtMs"})

    def test_a_late_refresh_does_not_undo_a_deactivation(self) -> None:
        def late(connection: socket.socket) -> None:
            released.wait(BOUND_S)
            sending(record())(connection)

        client, self.service.answer, released = self.product(), late, threading.Event()
        refresh = self.pool.submit(client.refresh)
        self.service.heads.get(timeout=BOUND_S)
        self.service.answer = sending(b'{"isReleased":true}')
        client.deactivate("L1")
        released.set()
        self.assertEqual((refresh.result(BOUND_S), os.listdir(self.file.parent)), ([], []))

    def test_a_forked_child_inherits_no_request_and_can_make_its_own(self) -> None:
        client, self.service.answer = self.product(), hanging
        self.pool.submit(client.refresh)
        self.service.heads.get(timeout=BOUND_S)
        self.service.answer, (to_child, to_parent) = sending(record()), socket.socketpair()
        with to_child, to_parent, warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)
            if (pid := os.fork()) == 0:
                try:
                    to_child.close()
                    to_parent.recv(1)
                    self.assertRaisesRegex(LicenseError, "FORKED", client.refresh)
                    self.product().refresh()
                    os._exit(0)
                finally:
                    os._exit(1)
            client.close()
            self.service.ends.get(timeout=BOUND_S)
        self.assertEqual(os.waitpid(pid, 0)[1], 0)

    def test_a_checkout_uses_its_file_if_no_thread_can_refresh(self) -> None:
        self.go_to(25)
        with mock.patch("lic_client._refresher.start_thread", side_effect=OSError(11, "no thread")):
            self.assertTrue((client := self.product()).seat("compare").holds)
            self.assertRaisesRegex(LicenseError, "NO_RESOURCES", client.refresh)
        client.features()
        self.assertFalse(client.activations()[0].is_running_out)

    def test_asyncio_has_every_call_and_goes_on_beside_a_hanging_one(self) -> None:
        async def main(client: AsyncClient) -> None:
            self.assertEqual([await client.activate("KEY")], await client.refresh())
            self.service.answer = sending(b'{"isReleased":true}')
            await client.deactivate("compare")
            self.service.answer = hanging
            task = asyncio.create_task(client.activate("KEY"))
            self.assertEqual(json.loads(await client.activation_request("KEY"))["key"], "KEY")
            self.assertEqual(await client.activations(), [])
            self.assertTrue(task.cancel())

        asyncio.run(main(AsyncClient(self.product())))

    def test_no_damaged_record_breaks_a_call(self) -> None:
        generator, fields, client = random.Random(1), json.loads(record()), self.product()
        values = [None, True, -1, 0.5, 10**400, 2**52, float("nan"), "", "../x", "\ud800", "x" * 1025, [0]]
        results = set()
        for _ in range(150):
            text = json.dumps({**fields, generator.choice([*fields, "paidUntilMs"]): generator.choice(values)})
            self.file.write_text(text[: generator.randrange(4 * len(text))])
            results.add(tuple(one.license_id for one in client.activations()))
        self.assertEqual(results, {(), ("L1",)})
