"""Which requests to the vendor's service are repeated, and when."""

from __future__ import annotations

import asyncio
import os
import socket
import struct
import threading
import unittest
from typing import Callable
from unittest import mock

from lic_client import AsyncClient, Cancelled, Client, LicenseError, Unavailable
from lic_client._retries import Failure, Fault, Patience

from .desktop import local
from .fake_server import BOUND_S
from .fake_service import hanging, record, refusing, sending
from .test_hosted import HostedCase

Answer = Callable[[socket.socket], object]
UNAVAILABLE = "ACTIVATION_UNAVAILABLE"


def raw(text: bytes) -> Answer:
    return lambda client: client.sendall(text)


def resetting(client: socket.socket) -> None:
    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


class Pauses(unittest.TestCase):
    def test_they_double_up_to_two_seconds_and_are_lengthened_at_random(self) -> None:
        for retries, least_s in ((0, 0.25), (1, 0.5), (2, 1), (3, 2), (4, 2), (5000, 2)):
            pauses = {Patience(10).backoff_s(Failure(Fault.TRANSIENT, ""), retries, 0) or 0 for _ in range(50)}
            self.assertTrue(least_s <= min(pauses) < max(pauses) <= 1.25 * least_s, pauses)

    @mock.patch("lic_client._retries.JITTER", 0)
    def test_whole_seconds_of_retry_after_count_and_no_repeat_begins_after_the_limit(self) -> None:
        expected = {"3": 3, "0": 0.25, "1.5": 0.25, "-1": 0.25, "Friday": 0.25, "4": None, "9" * 5000: None}
        for text, backoff_s in expected.items():
            self.assertEqual(Patience(10).backoff_s(Failure(Fault.TRANSIENT, "", retry_after=text), 0, 7), backoff_s)


class Retries(HostedCase):
    def setUp(self) -> None:
        super().setUp()
        self.cleanups.enter_context(
            mock.patch.multiple("lic_client._retries", BACKOFF_S_MIN=0.001, BACKOFF_S_MAX=0.001)
        )

    def fail_first(self, *faults: Answer) -> None:
        answers = iter(faults)
        usual = self.service.answer
        self.service.answer = lambda client: next(answers, usual)(client)

    def job(self, **options: object) -> Client:
        os.environ["ACME_LICENSE_KEY"] = "KEY"
        return self.product(**options)

    def await_end_of_requests(self) -> None:
        for thread in [one for one in threading.enumerate() if one.name == "lic-activation"]:
            thread.join(BOUND_S)
            self.assertFalse(thread.is_alive())

    def test_a_job_outlasts_passing_statuses_and_broken_connections(self) -> None:
        beginnings = (b"", b"HTTP/1", b"HTTP/1.1 200 OK\r\nCont", b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{")
        self.fail_first(*(sending(b"", one) for one in (429, 502, 503, 504)), resetting, *map(raw, beginnings))
        self.assertEqual((self.job().seat("compare").holds, self.service.heads.qsize()), (True, 10))

    def test_other_failures_are_not_repeated_but_the_next_call_asks_again(self) -> None:
        faults = [sending(b"", 500), raw(b"HTTP/1.1 302 Found\r\nLocation: /\r\n\r\n"), raw(b"SSH\r\n"), hanging]
        self.fail_first(*faults)
        client = self.job()
        with mock.patch("lic_client._vendor_service.REQUEST_S_MAX", 0.5):
            for _ in faults:
                self.fails(UNAVAILABLE, client)
        self.assertTrue(client.seat("compare").holds)

    def test_only_a_job_outlasts_a_refused_connection(self) -> None:
        unused = self.cleanups.enter_context(socket.socket())
        unused.bind(("127.0.0.1", 0))
        refusals = [[(socket.AF_INET, 0, 0, "", unused.getsockname())]] * 2
        with mock.patch(
            "socket.getaddrinfo", lambda host, *_, **__: refusals.pop() if refusals else self.look_up(host)
        ):
            self.assertRaisesRegex(Unavailable, "refused", self.product().activate, "KEY")
            self.assertTrue(self.job().seat("compare").holds)

    def test_activate_and_deactivate_are_repeated_but_no_refresh_and_no_refusal(self) -> None:
        client, busy = self.product(), sending(b"", 503)
        released = sending(b'{"isReleased": true}')
        self.fail_first(busy, refusing("NO_PLACES"), busy, sending(record()), busy, busy, released)
        self.assertRaisesRegex(LicenseError, "NO_PLACES", client.activate, "KEY")
        client.activate("KEY")
        self.assertRaises(Unavailable, client.refresh)
        client.deactivate("L1")
        self.assertEqual((client.activations(), self.service.heads.qsize()), ([], 7))

    def test_the_polls_of_a_waiting_checkout_make_no_request(self) -> None:
        self.service.answer = sending(b"", 500)
        servers = [str(self.write("own.lic", local()))]
        self.product(servers=servers).seat("compare")
        with mock.patch("lic_client._route.RETRY_S", 0.01), mock.patch("lic_client._hosted_call.OUTAGE_S", 0):
            self.assertRaisesRegex(LicenseError, "WAIT_OVER", self.job(servers=servers).seat, "compare", wait=0.5)
        self.assertEqual(self.service.heads.qsize(), 1)

    def put_off(self, then: Callable[[], object]) -> None:
        def answer(client: socket.socket) -> None:
            client.sendall(b"HTTP/1.1 503 Busy\r\nRetry-After: 600\r\nContent-Length: 0\r\n\r\n")
            then()

        self.service.answer = answer

    def test_a_cancelled_checkout_and_a_close_cut_a_pause_short(self) -> None:
        job, cancel = self.job(timeout=3600), threading.Event()
        self.put_off(cancel.set)
        self.assertRaises(Cancelled, job.seat, "compare", cancel=cancel)
        self.await_end_of_requests()
        self.put_off(job.close)
        self.fails("CLOSED", job)
        self.await_end_of_requests()

    def test_a_cancelled_task_cuts_a_pause_short(self) -> None:
        async def activate() -> None:
            task = asyncio.create_task(AsyncClient(self.product(timeout=3600)).activate("KEY"))
            self.put_off(lambda: task.get_loop().call_soon_threadsafe(task.cancel))
            await task

        self.assertRaises(asyncio.CancelledError, asyncio.run, activate())
        self.await_end_of_requests()
