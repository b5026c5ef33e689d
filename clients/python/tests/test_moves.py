"""Hosted seats beside other servers: a move out of hosting, and the return of a borrow."""

from __future__ import annotations

import json
import os
from contextlib import closing
from unittest import mock

from lic_client import Client, LicenseError
from lic_client._encoding import Message

from .desktop import START_S
from .fake_server import BOUND_S, OTHER, FakeServer, borrow_token, license_file
from .fake_service import refusing
from .test_hosted import HOST, SHORT_S, HostedCase, port_of

PAUSED = "The hosted seats of {} are paused. The vendor refuses."


class MoveCase(HostedCase):
    def setUp(self) -> None:
        super().setUp()
        self.own = FakeServer(license_file(id="OWN", servers=(OTHER,), count=9), key=OTHER)
        self.cleanups.enter_context(closing(self.own))
        self.ports["own.test"] = port_of(self.own)


class Moves(MoveCase):
    def finish_move(self) -> None:
        self.own.grants = self.server.grants
        self.serve_record(addresses=["tcp://own.test:7411"], access=None)

    def begin_move(self) -> None:
        self.replace_secret()
        self.service.answer = refusing("NEEDS_CLERK")

    def test_a_seat_resumes_at_the_new_servers_once_its_connection_has_ended(self) -> None:
        seat = (client := self.activated()).seat("compare")
        self.finish_move()
        client.refresh()
        self.assertEqual((client.seat("compare").license_id, self.own.connections), ("L1", []))
        self.server.disconnect()
        self.assertNotIn("access", self.own.next("hello"))
        self.assertEqual(self.own.next("resume")["session"], self.server.next("checkout")["session"])
        self.assertEqual((client.seat("compare").license_id, seat.holds), ("OWN", True))

    def test_a_lost_job_asks_after_each_pause_although_the_old_address_is_dead(self) -> None:
        os.environ["ACME_LICENSE_KEY"] = "KEY"
        self.cleanups.enter_context(mock.patch("lic_client._hosted_triad.LOOK_S", 0))
        client = self.product()
        client.seat("compare")
        self.service.ends.get()
        self.begin_move()
        self.server.close()
        for _ in range(3):
            self.ahead_s += 61
            self.service.ends.get(timeout=BOUND_S)
        self.finish_move()
        self.ahead_s += 10
        self.own.next("resume")

    def test_the_pause_of_a_lost_seat_does_not_double_while_the_service_is_of_no_use(self) -> None:
        self.cleanups.enter_context(mock.patch("lic_client._hosted_triad.LOOK_S", 0))
        self.activated().seat("compare")
        self.service.ends.get()
        self.service.answer = refusing("NO_REFUSAL_OF_THE_SERVICE")
        self.server.close()
        for _ in range(6):
            self.ahead_s += 61
            self.service.ends.get(timeout=BOUND_S)
        self.finish_move()
        self.ahead_s += 10
        self.own.next("resume")

    def test_a_seat_that_the_new_servers_do_not_know_is_taken_again(self) -> None:
        self.activated(retake=True).seat("compare")
        self.finish_move()
        unknown = {"t": "error", "code": "UNKNOWN_SESSION", "message": "", "retryable": False}
        self.own.handlers["resume"] = lambda _: unknown
        self.replace_secret()
        self.server.disconnect()
        self.own.next("checkout")

    def test_a_call_says_at_once_that_the_seats_are_paused_until_the_move_is_called_off(self) -> None:
        client, access = self.activated(timeout=BOUND_S), self.access
        self.begin_move()
        for requests in (1, 2, 3):
            for _ in range(2):
                self.assertEqual(self.fails("NO_SERVER", client), PAUSED.format("activation H1"))
            self.assertEqual(self.service.heads.qsize(), requests)
            self.ahead_s += 10
        self.access = access
        self.assertTrue(client.seat("compare").holds)

    def test_the_first_request_of_a_job_learns_of_the_move(self) -> None:
        os.environ["ACME_LICENSE_KEY"] = "KEY"
        self.begin_move()
        self.assertEqual(self.fails("NO_SERVER", job := self.product()), PAUSED.format("the key in ACME_LICENSE_KEY"))
        self.finish_move()
        self.assertEqual(job.seat("compare").license_id, "OWN")

    def test_a_move_also_explains_a_server_that_does_not_answer(self) -> None:
        client = self.activated(timeout=SHORT_S)
        self.begin_move()
        self.server.close()
        self.assertEqual(self.fails("NO_SERVER", client), PAUSED.format("activation H1"))

    def test_an_outage_of_the_own_servers_is_not_called_one_of_hosted_seats(self) -> None:
        self.finish_move()
        client = self.activated(timeout=SHORT_S)
        self.own.close()
        self.assertNotIn("hosted seats", self.fails("NO_SERVER", client))

    def test_no_error_speaks_of_a_quorum(self) -> None:
        self.server.in_welcome["state"] = "no-quorum"
        message = self.fails("NO_SERVER", self.activated(timeout=1))
        self.assertRegex(message, r"^The hosted seats are unreachable\..*it is not ready")
        self.assertNotRegex(message, "quorum|control")


class BorrowIssuers(MoveCase):
    """The hosted server has lent the seat, and the customer's own server is a further source."""

    def setUp(self) -> None:
        super().setUp()
        self.file = self.store({"token": borrow_token("b" * 22, START_S, {"countMax": 1}), "markMs": 0})

    def store(self, content: Message) -> str:
        return str(self.write("compare.borrow", json.dumps(content)))

    def borrower(self, timeout: float = 1) -> Client:
        return self.activated(servers=["tcp://own.test:7411"], host="desk", timeout=timeout)

    def test_a_return_and_the_next_borrow_fail_until_the_issuer_has_answered(self) -> None:
        port, client = self.ports.pop(HOST), self.borrower()
        self.own.handlers["status"] = lambda _: {"t": "error", "code": "REFUSED", "message": "", "retryable": False}
        self.assertRaisesRegex(LicenseError, "unreachable.*NO_SERVER", client.return_borrow, self.file)
        self.assertRaisesRegex(LicenseError, "NO_SERVER", client.borrow, "compare", self.file, duration=60)
        self.assertTrue(os.path.exists(self.file))
        self.ports[HOST] = port
        self.borrower(timeout=BOUND_S).return_borrow(self.file)
        self.assertEqual((self.server.next("return")["borrow"], os.path.exists(self.file)), ("b" * 22, False))

    def test_no_other_source_is_needed_once_the_issuer_has_answered(self) -> None:
        self.borrower(timeout=BOUND_S).return_borrow(self.file)
        self.assertEqual(self.own.connections, [])

    def test_a_borrow_is_not_presented_while_its_issuer_is_unreachable(self) -> None:
        del self.ports[HOST]
        refusal = {"code": "BORROW_REFUSED", "message": "", "details": {"reason": "BORROW_OTHER_TRIAD"}}
        self.own.handlers["present"] = lambda _: {"t": "error", "retryable": False, **refusal}
        self.assertRaisesRegex(LicenseError, "unreachable.*NO_SERVER", self.borrower().present_borrow, self.file)

    def test_a_borrow_goes_on_to_hosted_seats_that_are_back_if_other_servers_lack_the_feature(self) -> None:
        port, client = self.ports.pop(HOST), self.borrower()
        error = {"t": "error", "code": "REFUSED", "message": "", "retryable": False}
        for server, code in ((self.own, "UNKNOWN_FEATURE"), (self.server, "NO_SEATS")):
            denied = {"t": "denied", "denial": {"code": code, "message": "No."}}
            server.handlers.update(status=mock.Mock(return_value=error), borrow=mock.Mock(return_value=denied))
        for code in ("NO_SERVER", "NO_SEATS"):
            with self.assertRaises(LicenseError) as raised:
                client.borrow("compare", self.root / code, duration=60)
            self.assertEqual(raised.exception.code, code)
            self.ports[HOST] = port

    def test_an_ended_sale_does_not_block_the_file(self) -> None:
        client = self.borrower(timeout=BOUND_S)
        self.replace_secret()
        self.service.answer = refusing("SALE_ENDED")
        client.return_borrow(self.file)
        self.assertFalse(os.path.exists(self.file))

    def test_a_request_without_a_token_does_not_block_the_file(self) -> None:
        del self.ports[HOST]
        self.borrower().return_borrow(self.store({"pending": "b" * 22}))
        self.assertFalse(os.path.exists(self.file))
