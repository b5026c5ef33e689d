"""What the conformance suite does not try: plain TCP, refunds, races of a license fetch, and a blocked thread."""

from __future__ import annotations

import threading
import time
import unittest
from datetime import datetime, timezone
from queue import SimpleQueue
from typing import Any, Callable
from unittest import mock

from lic_client import Client, Denied, LicenseError, NotTrusted, Seat, SeatLost, Unavailable
from lic_client._encoding import Message
from lic_client._lease import Instant

from .fake_server import BOUND_S, OTHER, SERVER, VENDOR, FakeServer, license_file

RENDER = {"name": "render", "count": 10, "metered": "once"}


class FakeServerCase(unittest.TestCase):
    def setUp(self) -> None:
        self.set_clock("2030-06-01T00:00:00")
        self.states: SimpleQueue[str] = SimpleQueue()

    def set_clock(self, utc: str) -> None:
        self.ahead_s = datetime.fromisoformat(utc).replace(tzinfo=timezone.utc).timestamp() - time.monotonic()

    def serve(self, *files: Message, **options: Any) -> FakeServer:
        server = FakeServer(*files, **options)
        self.addCleanup(server.close)
        return server

    def client(self, *servers: FakeServer, **options: Any) -> Client:
        options = {"vendor_key": VENDOR.public, "timeout": BOUND_S, "tls_only": False, **options}
        with mock.patch("lic_client._client.system_clock", self.now):
            client = Client([server.address for server in servers], **options)
        self.addCleanup(client.close)
        return client

    def now(self) -> Instant:
        return Instant(time.monotonic(), time.monotonic() + self.ahead_s)

    def watched(self, client: Client) -> Seat:
        return client.seat("compare", on_change=lambda seat: self.states.put(seat.state))

    def await_state(self, state: str) -> None:
        while self.states.get(timeout=BOUND_S) != state:
            pass

    def refused(self, reason: str, call: Callable[..., object], *args: object, **options: object) -> str:
        with self.assertRaises(Denied) as raised:
            call(*args, **options)
        self.assertEqual((raised.exception.code, raised.exception.details["reason"]), ("NOT_COVERED", reason))
        return raised.exception.message


class Lies(FakeServerCase):
    def test_units_are_summed_and_refused_ones_are_returned(self) -> None:
        server = self.serve(license_file(RENDER))
        client = self.client(server)
        self.refused("FEATURE", client.consume, "compare")
        self.assertEqual(server.next("consume")["consumption"], server.next("return")["borrow"])
        client.consume("render", 6)
        self.refused("COUNT", client.consume, "render", 5)
        self.assertEqual(client.consume("render", 4).count, 4)

    def test_a_server_that_sends_malformed_numbers_counts_as_absent(self) -> None:
        server = self.serve(license_file())
        server.in_grant = {"count": float("nan")}
        self.assertRaises(Unavailable, self.client(server, timeout=0.2).seat, "compare")
        # The client waits for its goodbye to be answered.
        server.in_grant = {}

    def test_a_welcome_that_was_fetched_over_tls_is_refused_over_tcp(self) -> None:
        relay = self.serve(license_file())
        relay.in_welcome = {"certificateSha256": "0" * 64}
        self.assertRaisesRegex(NotTrusted, "certificate", self.client(relay).seat, "compare")

    def test_a_license_with_a_newer_term_is_not_trusted(self) -> None:
        for newer in (license_file(coresMax=4), license_file(borrow={"countMax": 1, "weekdays": True})):
            self.assertRaisesRegex(NotTrusted, "too old", self.client(self.serve(newer)).seat, "compare")

    def test_a_revoked_license_may_stay_in_the_set_once_it_is_superseded(self) -> None:
        server = self.serve(license_file(), license_file(id="L2", supersedes=["L1"]))
        self.assertEqual(self.client(server, revoked_licenses="L1").seat("compare").license_id, "L2")


class Reloads(FakeServerCase):
    def test_a_grant_under_a_new_license_makes_the_client_fetch(self) -> None:
        server = self.serve(license_file(vendorData="old"))
        client = self.client(server)
        client.seat("compare").checkin()
        server.files = (license_file(vendorData="new"),)
        self.assertEqual(client.seat("compare").vendor_data, "new")

    def test_a_grant_may_be_older_than_a_smaller_license(self) -> None:
        server = self.serve(license_file(count=5))
        client = self.client(server)
        client.seat("compare")
        server.files = (license_file(id="L2"),)
        self.assertEqual(client.seat("compare", count=4).license_id, "L1")

    def test_a_request_is_repeated_if_its_license_was_replaced_before_the_fetch(self) -> None:
        server = self.serve(license_file(RENDER))
        server.in_answer["consumed"] = {"licenseHash": "0" * 64}

        def take_back(_request: Message) -> Message:
            server.in_answer = {}
            return {"t": "returned"}

        server.handlers["return"] = take_back
        self.assertEqual(self.client(server).consume("render", 10).count, 10)
        first, returned, second = server.next("consume"), server.next("return"), server.next("consume")
        self.assertEqual(first["consumption"], returned["borrow"])
        self.assertNotEqual(first["consumption"], second["consumption"])

    def test_a_fetch_that_fails_is_repeated(self) -> None:
        server = self.serve(license_file())
        client = self.client(server)
        client.seat("compare")

        def refuse_once(_hello: Message) -> Message:
            server.handlers = {}
            return {"t": "error", "code": "TOO_MANY_CONNECTIONS", "message": "", "retryable": True}

        server.files, server.handlers["hello"] = (license_file(count=2),), refuse_once
        self.assertTrue(client.seat("compare").holds)

    def test_a_held_seat_continues_at_a_new_server_under_a_smaller_license(self) -> None:
        for smaller in (license_file(servers=(OTHER, SERVER)), license_file(servers=(OTHER,), supersedes=["old"])):
            old, new = self.serve(license_file(id="old", count=5)), self.serve(smaller, key=OTHER)
            new.in_welcome = {"state": "standby"}
            client = self.client(old, new)
            seat = client.seat("compare", count=5)
            new.grants, new.in_welcome = old.grants, {}
            old.close()
            self.assertRaises(LicenseError, client.seat, "unlicensed")
            self.assertEqual(seat.state, "holding")


class Expiry(FakeServerCase):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.serve(license_file(expiresAt="2030-06-01"))
        self.server.in_answer["granted"] = {"leaseExtensionMs": 600_000}
        self.set_clock("2030-06-03T23:58:00")
        self.holder = self.client(self.server)
        self.seat = self.watched(self.holder)

    def test_a_seat_is_not_held_after_the_tolerance_although_the_thread_is_blocked(self) -> None:
        is_blocked, may_continue = threading.Event(), threading.Event()

        def block() -> None:
            is_blocked.set()
            may_continue.wait(BOUND_S)

        self.holder._runner.post(block)
        is_blocked.wait(BOUND_S)
        # Both clocks advance, so the extended lease is still running.
        real = time.monotonic
        with mock.patch("time.monotonic", lambda: real() + 120):
            self.assertRaisesRegex(SeatLost, "LOST", self.seat.check)
            may_continue.set()
            self.await_state("ended")
        self.assertRaisesRegex(SeatLost, "expired", self.seat.check)
        self.assertEqual((self.seat.ended, self.server.next("checkin")["grant"]), ("expired", "g1"))

    def test_a_wrong_date_leaves_no_trace_once_it_is_corrected(self) -> None:
        self.seat.checkin()
        self.set_clock("2037-01-01T00:00:00")
        self.refused("EXPIRED", self.holder.seat, "compare")
        self.set_clock("2021-01-01T00:00:00")
        self.holder.seat("compare").checkin()
        self.set_clock("2030-05-01T00:00:00")
        self.assertTrue(self.holder.seat("compare").holds)

    def test_a_renewed_license_is_fetched_in_time(self) -> None:
        self.server.files = (license_file(id="L2", expiresAt="2031-06-01"),)

        def expire() -> None:
            self.set_clock("2030-06-04T00:00:00")
            self.states.put(self.seat.state)

        self.holder._runner.post(expire)
        self.await_state("lost")
        self.await_state("holding")
