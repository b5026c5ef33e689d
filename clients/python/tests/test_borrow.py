"""Borrows: the published tokens, the clocks, and failures at each step of a borrow or a return."""

from __future__ import annotations

import json
import os
import socket
import tempfile
import unittest
from datetime import datetime, timezone
from pathlib import Path
from queue import SimpleQueue
from typing import Any, Callable
from unittest import mock

from lic_client import Borrow, Borrowed, Client, Denied, LicenseError, Unavailable, open_borrow
from lic_client._borrow_file import borrow_file
from lic_client._borrowing import Borrowing, ends_of
from lic_client._encoding import Message
from lic_client._lease import Instant
from lic_client._trust import Trust

from .desktop import full_disk
from .fake_server import BOUND_S, VENDOR, borrow_token, license_file
from .fixtures import CONVERSATIONS

START_S, HOUR_S, DAY_S = 1_800_000_000, 3600, 86_400
NO_SERVER = Unavailable("NO_SERVER", "")
NOT_RETURNABLE = LicenseError("BORROW_REFUSED", "", {"reason": "BORROW_NOT_RETURNABLE"})


class BorrowCase(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.file = Path(directory.name, "new", "compare.borrow")
        self.now = Instant(0, START_S)
        self.terms: Message = {"longestSeconds": HOUR_S, "countMax": 1}
        # Each request, with the keys that the file had when it was sent.
        self.asked: list[tuple[Message, list[str]]] = []
        self.failures: list[LicenseError] = []
        self.status: Message | LicenseError = {"report": {"licenseTime": "2027-01-15T08:00:00.000Z"}}
        self.borrowing = Borrowing(borrow_file(self.file), Trust(VENDOR.public), "desk", self.ask, lambda: self.now)

    def ask(self, request: Message, _issuer_key: str | None = None) -> Message:
        if request["t"] == "status":
            if isinstance(self.status, LicenseError):
                raise self.status
            return self.status
        self.asked.append((request, sorted(borrow_file(self.file).load())))
        if self.failures:
            raise self.failures.pop(0)
        return {"token": borrow_token(request.get("borrow"), START_S, self.terms)}

    def borrow(self, duration_s: float = HOUR_S) -> Borrowed:
        return self.borrowing.borrow({"feature": "compare", "count": 1}, ends_of(duration_s, None))

    def open(
        self, vendor_key: str = VENDOR.public, host: str = "desk", feature: str = "compare", **options: Any
    ) -> Borrow:
        with mock.patch("lic_client._borrow.system_clock", lambda: self.now):
            borrow = open_borrow(feature, self.file, vendor_key, host=host, **options)
        self.addCleanup(borrow.close)
        return borrow

    def code_of(self, call: Callable[[], object]) -> str | None:
        try:
            call()
        except LicenseError as error:
            return error.code
        return None


class FallingBack(BorrowCase):
    def setUp(self) -> None:
        super().setUp()
        self.borrow()
        clock = mock.patch("lic_client._borrow.system_clock", lambda: self.now)
        clock.start()
        self.addCleanup(clock.stop)

    def test_it_does_not_wait_for_servers_that_refuse_and_ends_with_the_borrow(self) -> None:
        with socket.socket() as port:
            port.bind(("127.0.0.1", 0))
            with Client(f"127.0.0.1:{port.getsockname()[1]}", VENDOR.public, host="desk", timeout=DAY_S) as client:
                client.seat("compare", or_borrowed=self.file).checkin()
                seat = client.seat("compare", count=2, count_min=1, or_borrowed=self.file)
                self.assertEqual((seat.source.kind, seat.count, seat.holds), ("borrow", 1, True))
                self.now = Instant(0, START_S + HOUR_S)
                self.assertEqual(seat.ended, "expired")

    def test_an_expiry_is_recorded_although_another_source_grants_another_feature(self) -> None:
        self.now, trial = Instant(0, START_S + DAY_S), json.dumps(license_file(servers=(), name="merge"))
        with Client([], VENDOR.public, host="desk", trial=trial, license_store=self.file.with_name("store")) as client:
            client.seat("merge", or_borrowed=self.file)
        self.now = Instant(0, START_S)
        self.assertEqual(self.code_of(self.open), "BORROW_OVER")


class Opening(BorrowCase):
    def test_published_tokens(self) -> None:
        self.file.parent.mkdir()
        for vector in json.loads((CONVERSATIONS / "borrow-tokens.json").read_text("utf-8")):
            with self.subTest(vector["name"]):
                self.file.write_text(json.dumps({"token": vector["token"], "markMs": 0}))
                self.now = Instant(0, vector["nowMs"] / 1000)
                options = {name: vector[name] for name in ("host", "feature", "version")}
                code = self.code_of(lambda: self.open(vector["vendorKey"], **options).close())
                self.assertEqual(code, vector["error"])

    def test_a_return_by_another_process_is_noticed(self) -> None:
        self.borrow()
        ends: SimpleQueue[str | None] = SimpleQueue()
        with mock.patch("lic_client._borrow.MARK_EVERY_S", 0.001):
            self.open(on_change=lambda borrow: ends.put(borrow.ended))
            with borrow_file(self.file).update:
                self.file.unlink()
            self.assertEqual((ends.get(timeout=BOUND_S), self.file.exists()), ("checkedIn", False))

    def test_a_damaged_file_is_neither_opened_nor_replaced(self) -> None:
        self.assertEqual(self.code_of(self.open), "BORROW_UNKNOWN")
        self.file.parent.mkdir()
        for content in (
            b"\xff",
            b"[]",
            b"[" * 100_000,
            b'{"token":"{}","markMs":0}',
            b'{"token":"","markMs":NaN}',
        ):
            self.file.write_bytes(content)
            self.assertEqual([self.code_of(self.open), self.code_of(self.borrow)], ["BORROW_INVALID"] * 2)
            self.assertEqual((self.file.read_bytes(), self.asked), (content, []))

    def test_an_empty_file_and_an_expired_token_that_does_not_verify_are_replaced(self) -> None:
        self.file.parent.mkdir()
        for content in ("", json.dumps({"token": json.dumps({"untilMs": START_S * 1000}), "markMs": 0})):
            self.file.write_text(content)
            self.assertEqual(self.borrow().count, 1)

    def test_only_a_callback_needs_a_thread_at_once(self) -> None:
        self.borrow()
        with mock.patch("threading.Thread.start", side_effect=RuntimeError):
            self.assertEqual(self.code_of(lambda: self.open(on_change=print)), "NO_RESOURCES")
            borrow = self.open()
            self.assertTrue(borrow.holds)
        self.file.unlink()
        with mock.patch("lic_client._borrow.MARK_EVERY_S", 0.001):
            self.assertTrue(borrow.ended or borrow._has_ended.wait(BOUND_S))


class WrongClock(BorrowCase):
    def test_a_clock_that_would_cost_over_a_tenth_takes_no_seat(self) -> None:
        self.now = Instant(0, START_S + DAY_S)
        self.assertRaisesRegex(LicenseError, "24 h 0 min ahead.*CLOCK_AHEAD", self.borrow, 10 * DAY_S - 1)
        self.assertEqual((self.asked, self.file.exists()), ([], False))

    def test_a_difference_above_ten_minutes_is_reported_with_the_time_that_is_left(self) -> None:
        for ahead_s, reported in ((600, (0, 3000)), (601, (601, 2999)), (-DAY_S, (-DAY_S, HOUR_S))):
            self.now = Instant(0, START_S + ahead_s)
            borrowed = self.borrow(6010)
            self.assertEqual((borrowed.clock_ahead, borrowed.left), reported)
            self.borrowing.give_back()

    def test_the_check_is_skipped_if_the_servers_tell_no_time(self) -> None:
        self.now = Instant(0, START_S + 1800)
        answers: list[Message] = [{"t": "error"}, {"report": {"licenseTime": None}}, {"report": {"licenseTime": "x"}}]
        for self.status in answers:
            self.assertEqual(self.borrow().clock_ahead, 0)
            self.borrowing.give_back()

    def test_a_clock_far_past_the_end_destroys_no_borrow(self) -> None:
        self.terms["returnsMax"] = 0
        self.borrow()
        self.now = Instant(0, START_S + HOUR_S + 30 * DAY_S + 1)
        self.assertRaisesRegex(LicenseError, "date is 2027-02-14 UTC. Either the borrow has expired", self.open)
        self.assertEqual(self.code_of(self.borrow), "CLOCK_AHEAD")
        self.assertEqual(self.code_of(self.borrowing.give_back), "BORROW_NOT_RETURNABLE")
        self.now = Instant(0, START_S)
        self.assertTrue(self.open().holds)


class FullDisk(BorrowCase):
    def setUp(self) -> None:
        super().setUp()
        self.borrow()
        self.full = full_disk()

    def test_a_borrow_opens_ends_by_the_clock_and_saves_that_later(self) -> None:
        with self.full:
            borrow = self.open()
            self.assertTrue(borrow.holds)
            self.now = Instant(0, START_S + HOUR_S)
            self.assertEqual((borrow.ended, self.code_of(self.open)), ("expired", "BORROW_OVER"))
        borrow.close()
        self.now = Instant(0, START_S)
        self.assertEqual(self.code_of(self.open), "BORROW_OVER")

    def test_a_borrow_is_returned_only_while_a_server_can_be_reached(self) -> None:
        with self.full:
            borrow, self.status = self.open(), NO_SERVER
            self.assertEqual((self.code_of(self.borrowing.give_back), borrow.holds), ("NO_SERVER", True))
            self.status = {}
            self.borrowing.give_back()
        request, keys = self.asked[-1]
        self.assertEqual((request["t"], keys, borrow.holds), ("return", [], False))
        self.assertFalse(os.path.exists(borrow_file(self.file).aside.path))

    def test_a_borrow_whose_return_is_refused_stays_usable(self) -> None:
        with self.full:
            for failures in ([NOT_RETURNABLE], [NO_SERVER, NOT_RETURNABLE]):
                self.failures = list(failures)
                self.assertEqual(
                    [self.code_of(self.borrowing.give_back) for _ in failures][-1], "BORROW_NOT_RETURNABLE"
                )
                with self.open() as borrow:
                    self.assertTrue(borrow.holds)

    def test_it_also_stays_usable_if_the_disk_fills_during_the_return(self) -> None:
        self.failures = [NO_SERVER, NOT_RETURNABLE]
        self.assertEqual(self.code_of(self.borrowing.give_back), "NO_SERVER")
        with self.full:
            self.assertEqual(self.code_of(self.borrowing.give_back), "BORROW_NOT_RETURNABLE")
            self.assertTrue(self.open().holds)


class Requests(BorrowCase):
    def test_the_file_is_written_before_each_request(self) -> None:
        self.assertEqual(self.borrow().until, datetime.fromtimestamp(START_S + HOUR_S, timezone.utc))
        self.assertTrue(os.name == "nt" or self.file.stat().st_mode & 0o777 == 0o600)
        self.assertEqual(self.code_of(self.borrow), "BORROW_EXISTS")
        borrow = self.open()
        self.borrowing.present()
        self.borrowing.give_back()
        self.assertEqual(
            [(request["t"], keys) for request, keys in self.asked],
            [
                ("borrow", ["pending"]),
                ("present", ["markMs", "token"]),
                ("return", ["disabled", "markMs", "returning"]),
            ],
        )
        self.assertEqual((borrow.holds, os.listdir(self.file.parent)), (False, []))

    def test_an_unanswered_borrow_is_returned_before_the_next(self) -> None:
        self.failures = [NO_SERVER]
        self.assertEqual(self.code_of(self.borrow), "NO_SERVER")
        self.borrow()
        [first, returned, second] = (request["borrow"] for request, _ in self.asked)
        self.assertTrue(first == returned != second)

    def test_an_unanswered_borrow_that_may_not_be_returned_is_asked_for_again(self) -> None:
        facts = {"reason": "BORROW_NOT_RETURNABLE", "feature": "compare", "count": 1, "untilMs": 2, "atMs": 1}
        self.failures = [NO_SERVER, LicenseError("BORROW_REFUSED", "", facts)]
        self.assertEqual([self.code_of(self.borrow), self.code_of(self.borrow)], ["NO_SERVER", None])
        self.assertEqual(len({request["borrow"] for request, _ in self.asked}), 1)

    def test_a_denial_leaves_no_file(self) -> None:
        self.failures = [Denied("NO_SEATS", "")]
        self.assertEqual((self.code_of(self.borrow), self.file.exists()), ("NO_SEATS", False))

    def test_a_return_disables_the_borrow_until_the_servers_refuse_it(self) -> None:
        self.borrow()
        self.failures = [NO_SERVER, NOT_RETURNABLE]
        codes = [code for _ in range(2) for code in (self.code_of(self.borrowing.give_back), self.code_of(self.open))]
        self.assertEqual(codes, ["NO_SERVER", "BORROW_UNKNOWN", "BORROW_NOT_RETURNABLE", None])

    def test_a_return_that_the_license_forbids_needs_no_server(self) -> None:
        self.terms["returnsMax"] = 0
        self.assertFalse(self.borrow().may_return_early)
        borrow = self.open()
        self.assertEqual(self.code_of(self.borrowing.give_back), "BORROW_NOT_RETURNABLE")
        self.assertEqual((borrow.holds, len(self.asked)), (True, 1))

    def test_nothing_is_borrowed_into_a_file_that_can_not_be_written(self) -> None:
        self.file.parent.touch()
        self.assertEqual((self.code_of(self.borrow), self.asked), ("STORE_FAILED", []))
