"""The public interface against servers that lie, and against honest ones whose license changes."""

from __future__ import annotations

import threading
import time
import unittest
from datetime import datetime, timezone
from queue import SimpleQueue
from typing import Any, Callable
from unittest import mock

from lic_client import Client, Denied, LicenseError, NotTrusted, Seat, Unavailable
from lic_client._encoding import Message
from lic_client._lease import Instant

from .fake_server import BOUND_S, OTHER, SERVER, VENDOR, FakeServer, hash_of, license_file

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
        options = {"vendor_key": VENDOR.public, "timeout": BOUND_S, **options}
        with mock.patch("lic_client._client.system_clock", self.now):
            client = Client([server.address for server in servers], **options)
        self.addCleanup(client.close)
        return client

    def now(self) -> Instant:
        return Instant(time.monotonic(), time.monotonic() + self.ahead_s)

    def watched(self, client: Client, count: int = 1) -> Seat:
        return client.seat("compare", count=count, on_change=lambda seat: self.states.put(seat.state))

    def await_state(self, state: str) -> None:
        while self.states.get(timeout=BOUND_S) != state:
            pass

    def refused(self, reason: str, call: Callable[..., object], *args: object, **options: object) -> str:
        with self.assertRaises(Denied) as raised:
            call(*args, **options)
        self.assertEqual((raised.exception.code, raised.exception.details["reason"]), ("NOT_COVERED", reason))
        return raised.exception.message


class Lies(FakeServerCase):
    def test_the_key_of_an_old_evaluation_license_gives_nothing(self) -> None:
        server = self.serve(license_file(expiresAt="2020-12-31"))
        client = self.client(server)
        self.refused("FEATURE", client.seat, "never-licensed", count=500)
        self.assertEqual(server.next("checkin")["grant"], "g1")
        self.assertRegex(self.refused("EXPIRED", client.seat, "compare"), "2020-12-31.*2030-06-01")

    def test_a_grant_must_match_its_request_and_the_license(self) -> None:
        server = self.serve(license_file({"name": "merge", "supportedUntil": "2025-12-31"}, count=5))
        client = self.client(server)
        self.refused("RELEASE", client.seat, "merge", released_at="2026-01-01")
        lies: list[tuple[str, Message]] = [
            ("REQUEST", {"feature": "merge"}),
            ("REQUEST", {"count": 2}),
            ("REQUEST", {"version": "11"}),
            ("VERSION", {"version": "13"}),
        ]
        for reason, server.in_grant in lies:
            self.refused(reason, client.seat, "compare", version="12")

    def test_seats_are_summed_whatever_the_server_says_of_sharing_and_prices(self) -> None:
        tokens = {"name": "tokens", "count": 5, "tokens": [{"name": "mesh", "version": "12.0", "tokens": 3}]}
        server = self.serve(license_file(tokens))
        server.in_grant = {"share": "g1", "takes": {"feature": "tokens", "version": "12.0", "count": 1}}
        client = self.client(server)
        for feature in ("compare", "mesh"):
            with client.seat(feature):
                self.refused("COUNT", client.seat, feature)
            self.assertTrue(client.seat(feature).holds)

    def test_a_grant_id_counts_once(self) -> None:
        server = self.serve(license_file())
        server.in_grant = {"id": "same"}
        client = self.client(server)
        seat = client.seat("compare")
        self.refused("REQUEST", client.seat, "compare")
        self.assertTrue(seat.holds)

    def test_the_terms_of_a_seat_are_those_of_the_license(self) -> None:
        server = self.serve(license_file(vendorData="tier=basic", expiresAt="2030-12-31"))
        server.in_grant = {"vendorData": "tier=gold", "expiresAtMs": 4e12}
        seat = self.client(server).seat("compare")
        self.assertEqual((seat.vendor_data, str(seat.expires_at)), ("tier=basic", "2031-01-01 00:00:00+00:00"))
        self.assertEqual((seat.licensee, seat.license_id), ("Contoso", "L1"))

    def test_a_seat_from_the_queue_is_checked_in_a_notice_and_in_a_resume(self) -> None:
        for by_resume in (False, True):
            server = self.serve(license_file())
            server.handlers["checkout"] = lambda _: {"t": "queued", "place": {"position": 1}}

            def grant(_position: int) -> None:
                granted = server.grant(server.next("checkout"))
                server.disconnect() if by_resume else server.notify(granted)

            self.refused("COUNT", self.client(server).seat, "compare", count=500, wait=BOUND_S, on_queued=grant)
            self.assertEqual(server.next("checkin")["grant"], "g1")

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

    def test_licenses_that_servers_would_not_combine_are_not_trusted(self) -> None:
        for second in (
            license_file(),
            license_file(id="L2", servers=(SERVER, OTHER)),
            license_file(id="L2", vendorData="tier=gold", expiresAt="2020-12-31"),
        ):
            self.assertRaises(NotTrusted, self.client(self.serve(second, license_file())).seat, "compare", count=2)

    def test_a_welcome_that_was_fetched_over_tls_is_refused_over_tcp(self) -> None:
        relay = self.serve(license_file())
        relay.in_welcome = {"certificateSha256": "0" * 64}
        self.assertRaisesRegex(NotTrusted, "certificate", self.client(relay).seat, "compare")

    def test_revoked_licenses_and_server_keys_are_not_trusted(self) -> None:
        server = self.serve(license_file(), license_file(id="L2"))
        for revoked in ({"revoked_licenses": ["L0", "L2"]}, {"revoked_server_keys": [f"{SERVER.public}\n"]}):
            self.assertRaisesRegex(NotTrusted, "revoked", self.client(server, **revoked).seat, "compare")
        server.files = (license_file(), license_file(id="L2", supersedes=["L1"]))
        client = self.client(server, revoked_licenses="L1", revoked_server_keys=OTHER.public)
        self.assertEqual(client.seat("compare").license_id, "L2")

    def test_a_server_with_an_unrelated_license_does_not_keep_a_seat_alive(self) -> None:
        real = self.serve(license_file(count=5))
        fake = self.serve(license_file(id="trial", servers=(OTHER,)), key=OTHER)
        fake.in_welcome = {"state": "standby"}
        seat = self.watched(self.client(real, fake), count=5)
        fake.grants, fake.in_welcome = real.grants, {}
        real.close()
        self.await_state("ended")
        self.assertEqual(seat.ended, "removed")


class Reloads(FakeServerCase):
    def test_a_bigger_license_and_an_add_on_are_fetched_beside_the_session(self) -> None:
        for is_named in (False, True):
            server = self.serve(license_file())
            client = self.client(server, vendor_key=[VENDOR.public, OTHER.public])
            first = self.watched(client)
            server.files = (license_file(count=2, signer=OTHER), license_file(RENDER, id="L2", signer=OTHER))
            named = {"licenseHash": hash_of(*server.files)} if is_named else {}
            server.in_answer = {"granted": named, "consumed": named}
            self.assertTrue(client.consume("render") and client.seat("compare", count=2).holds and first.holds)
            self.assertEqual(server.heard, ["hello", "checkout", "consume", "hello", "checkout"])
            self.assertTrue(self.states.empty())

    def test_a_grant_with_other_terms_makes_the_client_fetch(self) -> None:
        server = self.serve(license_file(vendorData="old"))
        client = self.client(server)
        client.seat("compare").checkin()
        server.files, server.in_grant = (license_file(vendorData="new"),), {"vendorData": "new"}
        self.assertEqual(client.seat("compare").vendor_data, "new")

    def test_a_grant_may_be_older_than_a_smaller_license(self) -> None:
        server = self.serve(license_file(count=5))
        client = self.client(server)
        client.seat("compare")
        server.files = (license_file(id="L2"),)
        server.in_answer["granted"] = {"licenseHash": hash_of(*server.files)}
        self.assertEqual(client.seat("compare", count=4).license_id, "L1")

    def test_no_grant_is_accepted_under_a_license_by_another_signer(self) -> None:
        server = self.serve(license_file(count=5))
        client = self.client(server)
        held, real = client.seat("compare"), server.files
        server.files = (license_file(count=500, signer=OTHER),)
        server.in_answer["granted"] = {"licenseHash": hash_of(*server.files)}
        self.assertRaisesRegex(NotTrusted, "vendor", client.seat, "compare")
        self.assertEqual(server.next("checkin")["grant"], "g2")
        # The real license is back before the client fetches it.
        server.files = real
        self.assertRaisesRegex(NotTrusted, "does not show", client.seat, "compare")
        server.in_answer["granted"] = {"licenseHash": hash_of(*real)}
        self.assertTrue(client.seat("compare").holds and held.holds)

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
            server.handlers, server.files = {}, (license_file(count=2),)
            return {"t": "error", "code": "TOO_MANY_CONNECTIONS", "message": "", "retryable": True}

        server.handlers["hello"] = refuse_once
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

        self.holder._driver.post(block)
        is_blocked.wait(BOUND_S)
        # Both clocks advance, so the extended lease is still running.
        real = time.monotonic
        with mock.patch("time.monotonic", lambda: real() + 120):
            self.assertEqual(self.seat.state, "lost")
            may_continue.set()
            self.await_state("ended")
        self.assertEqual((self.seat.ended, self.server.next("checkin")["grant"]), ("expired", "g1"))

    def test_a_renewed_license_is_fetched_in_time(self) -> None:
        self.server.files = (license_file(id="L2", expiresAt="2031-06-01"),)
        self.set_clock("2030-06-04T00:00:00")
        self.holder._driver.post(lambda: None)
        self.await_state("holding")
