"""The rule for refreshing, and what a user is told. Each client stands for a process of the same user."""

from __future__ import annotations

import json
import socket
import threading
import time
from pathlib import Path
from queue import SimpleQueue
from typing import Any
from unittest import mock

from lic_client import Client, LicenseError, Seat
from lic_client._lease import Instant
from lic_client._shared_file import process_id
from lic_client._trust import Trust

from .desktop import DAY_S, START_S, full_disk, local
from .fake_server import BOUND_S, VENDOR
from .fake_service import hanging, record, refusing, sending
from .test_activation import ActivatedCase

ADVICE = (
    "If you have a license key, enter it in the product. "
    "If all its activation slots are in use, release a machine on the"
)


class RefreshCase(ActivatedCase):
    @property
    def attempt(self) -> Path:
        return self.file.with_name(f"activated-L1.{Trust(VENDOR.public).key_ids[0]}.attempt")

    def advance(self, seconds: float) -> None:
        self.now = Instant(self.now.monotonic + seconds, self.now.wall + seconds)

    def write_attempt(self, **fields: Any) -> None:
        self.attempt.write_text(json.dumps({"atMs": int(self.now.wall_ms), "issuedAtMs": 1000 * START_S, **fields}))


class Rule(RefreshCase):
    def test_the_call_that_finds_an_activation_due_gets_the_new_file(self) -> None:
        self.go_to(2)
        [feature] = self.product().features()
        self.assertEqual(feature.expires_at and feature.expires_at.timestamp(), START_S + 32 * DAY_S)
        self.assertEqual(json.loads(self.attempt.read_text()), {"atMs": self.now.wall_ms})

    def test_a_failure_takes_the_hour_of_all_processes_and_is_their_problem(self) -> None:
        self.go_to(2)
        self.service.answer = sending(b"", 503)
        for seconds, requests in ((0, 1), (3599, 1), (1, 2), (-60, 3)):
            self.advance(seconds)
            self.product().features()
            self.assertEqual(self.service.heads.qsize(), requests)
        self.assertEqual(self.product().activations()[0].problem, "ACTIVATION_UNAVAILABLE")

    def test_an_attempt_that_cannot_be_written_stays_in_memory(self) -> None:
        self.go_to(2)
        client, self.service.answer = self.product(), sending(b"", 503)
        with full_disk():
            self.assertEqual(client.features(), client.features())
        self.assertEqual((self.service.heads.qsize(), client.activations()[0].problem), (1, "ACTIVATION_UNAVAILABLE"))

    def test_a_damaged_attempt_counts_as_none(self) -> None:
        self.go_to(2)
        client, self.service.answer = self.product(), sending(b"", 503)
        for count, (name, value) in enumerate(
            [("atMs", None), ("atMs", 10**400), ("processId", 1), ("code", [0])], 1
        ):
            self.write_attempt(**{name: value})
            client.features()
            self.assertEqual(self.service.heads.qsize(), count)

    def test_only_the_process_that_asks_waits_and_only_five_seconds(self) -> None:
        self.go_to(2)
        self.service.answer = hanging
        call = self.pool.submit(self.product().features)
        self.service.heads.get(timeout=BOUND_S)
        (other := self.product()).features()
        self.assertEqual((call.done(), other.activations()[0].problem), (False, None))
        self.advance(5)
        call.result(BOUND_S)
        self.assertEqual((self.service.heads.qsize(), other.activations()[0].problem), (0, "ACTIVATION_UNAVAILABLE"))

    def test_denied_calls_of_all_processes_wait_for_one_slow_request(self) -> None:
        def slow(connection: socket.socket) -> None:
            released.wait(BOUND_S)
            sending(record(35))(connection)

        self.go_to(35)
        self.service.answer, released = slow, threading.Event()
        calls = [self.pool.submit(self.product().seat, "compare") for _ in range(2)]
        self.service.heads.get(timeout=BOUND_S)
        self.advance(20)
        self.product().features()
        released.set()
        self.assertEqual(([one.result(BOUND_S).holds for one in calls], self.service.heads.qsize()), ([True] * 2, 0))

    def test_a_denied_call_accepts_the_error_of_the_process_that_it_waited_for(self) -> None:
        def wait(_: float) -> bool:
            self.write_attempt(code="SALE_ENDED", message="It was refunded.")
            return False

        self.go_to(35)
        self.write_attempt(processId=process_id())
        assert (refresher := (client := self.product())._refresher) is not None
        with mock.patch.object(refresher.activations.service.closed, "wait", wait):
            self.assertIn("could not be refreshed. It was refunded. Tried: ", self.fails("EXPIRED", client))
        self.assertTrue(self.service.heads.empty())

    def test_a_denied_call_ignores_the_hour_and_a_stale_request(self) -> None:
        self.go_to(35)
        self.write_attempt(processId=process_id())
        self.advance(40)
        self.assertTrue(self.product().seat("compare").holds)

    def test_closing_gives_up_a_request_that_cannot_be_woken(self) -> None:
        def connect(*_: object) -> None:
            reached.set()
            released.wait(BOUND_S)
            raise TimeoutError

        self.go_to(2)
        reached, released = threading.Event(), threading.Event()
        with mock.patch("lic_client._vendor_service.connect_to_first", connect):
            self.pool.submit((client := self.product()).features)
            reached.wait(BOUND_S)
            self.assertEqual(json.loads(self.attempt.read_text())["processId"], process_id())
            with mock.patch("lic_client._refresher.JOIN_S", 0):
                client.close()
            self.assertNotIn("processId", json.loads(self.attempt.read_text()))
            released.set()

    def sleep_past_the_file(self) -> tuple[Seat, SimpleQueue[str]]:
        states: SimpleQueue[str] = SimpleQueue()
        self.sleeper = self.product(retake=True)
        seat = self.sleeper.seat("compare", on_change=lambda one: states.put(one.state))
        self.now = Instant(self.now.monotonic + 1, START_S + 35 * DAY_S)
        self.sleeper._runner.wake()
        self.assertEqual(states.get(timeout=BOUND_S), "lost")
        return seat, states

    def advance_to_next(self, events: SimpleQueue[str]) -> str:
        """The client's threads may put their work off by some seconds, so its clock must run until the event."""
        deadline = time.monotonic() + BOUND_S
        while events.empty() and time.monotonic() < deadline:
            self.advance(1)
            self.sleeper.activations()
        return events.get_nowait()

    def test_retake_outlasts_an_outage(self) -> None:
        self.service.answer = sending(b"", 503)
        _, states = self.sleep_past_the_file()
        self.advance_to_next(self.service.heads)
        self.fails("EXPIRED", self.sleeper)
        self.service.answer = sending(record(35))
        self.assertEqual(self.advance_to_next(states), "holding")

    def test_retake_ends_at_a_final_refusal(self) -> None:
        self.service.answer = refusing("SALE_ENDED")
        seat, states = self.sleep_past_the_file()
        self.assertEqual((self.advance_to_next(states), seat.ended), ("ended", "expired"))

    def test_a_refunded_activation_does_not_trouble_the_new_one(self) -> None:
        answers = [refusing("SALE_ENDED"), sending(new := record(25, licenseId="L2", license=local(id="L2")))]
        self.go_to(25)
        self.service.answer = answers[0]
        self.assertTrue((client := self.product()).activations()[0].is_running_out)
        self.assertRaisesRegex(LicenseError, "SALE_ENDED", client.refresh)
        self.file.with_name("activated-L2.k1.json").write_bytes(new)
        self.service.answer = lambda connection: answers.pop(0)(connection)
        self.assertEqual(
            [(one.is_running_out, one.problem) for one in client.refresh()], [(False, "SALE_ENDED"), (False, None)]
        )
        self.service.answer = sending(b"", 503)
        self.assertRaisesRegex(LicenseError, "ACTIVATION_UNAVAILABLE", client.refresh)
        self.assertFalse(self.product().activations()[0].is_running_out)

    def test_the_place_of_an_unsupported_term_can_be_released(self) -> None:
        self.file.unlink()
        client, self.service.answer = self.product(), sending(record(license=local(overdraft=1)))
        self.assertRaisesRegex(LicenseError, "LICENSE_TERM_UNSUPPORTED", client.activate, "KEY")
        for name in ("activated-L1.paused", "activated-L1.other.attempt"):
            self.file.with_name(name).write_text("1")
        self.service.answer = sending(b'{"isReleased":true}')
        self.product().deactivate("L1")
        self.assertEqual(list(self.file.parent.iterdir()), [])


class Advice(RefreshCase):
    def trial(self) -> Client:
        return self.product(trial=local(id="T1", days=14))

    def test_a_product_without_a_license_advises_the_key(self) -> None:
        self.file.unlink()
        advice = f"{ADVICE} customer page at {self.service.url}."
        self.assertIn(f"not activated. {advice} No license", self.fails("SERVERS_NOT_CONFIGURED", self.product()))
        self.trial().seat("compare").checkin()
        self.go_to(15)
        self.assertIn(f". {advice} Tried: ", self.fails("EXPIRED", self.trial()))

    def test_a_buyer_is_told_to_go_online_beside_an_ended_trial(self) -> None:
        self.file.unlink()
        self.trial().seat("compare").checkin()
        self.file.write_bytes(record())
        self.go_to(35)
        self.service.answer = sending(b"", 503)
        expected = (
            r"^This machine's license file expired on 2027-02-14 UTC, and could not be refreshed\. "
            r"Go online, .* 503\. Tried"
        )
        self.assertRegex(self.fails("EXPIRED", self.trial()), expected)
        self.assertEqual(self.service.heads.qsize(), 1)

    def test_a_foreign_activation_is_explained_and_does_not_block_the_trial(self) -> None:
        self.file.unlink()
        self.file.with_suffix(".lic").write_text(local(host_id="host:m0123456789abcdef"))
        expected = f"has changed. {ADVICE} vendor's customer page. This machine's host id is host:"
        self.assertIn(expected, self.fails("HOST_ID_MISMATCH", self.client()))
        self.file.with_name("activated-L2.k2.lic").write_text(local().replace("compare", "other"))
        self.assertEqual(self.trial().seat("compare").source.kind, "trial")
