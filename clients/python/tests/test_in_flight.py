"""Many requests in flight simultaneously."""

from __future__ import annotations

import math

from lic_client import Unavailable
from lic_client._call import CONSUME_S_MAX, Call
from lic_client._unanswered import IN_FLIGHT_MAX

from .fixtures import GRANT, ScriptedCase

NO_SEATS = {"code": "NO_SEATS", "message": ""}


class Timeouts(ScriptedCase):
    def test_a_call_behind_others_times_out_only_when_those_get_no_answer(self) -> None:
        calls = [self.checkout() for _ in range(5)]
        # Each denial leaves no session, so each request is a first one.
        for call in calls[:3]:
            self.sent("checkout")
            self.advance(9)
            self.poll()
            self.answer("denied", epoch=0, denial=NO_SEATS)
            self.assertEqual(self.updates(call), ["NO_SEATS"])
        self.sent("checkout")
        self.advance(10)
        self.assertEqual(list(map(self.updates, calls[3:])), [["NO_SERVER"]] * 2)

    def test_only_answers_to_earlier_requests_extend_the_timeout_of_one_in_flight(self) -> None:
        self.take()
        calls = [self.checkout() for _ in range(4)]
        first, second, _, fourth = self.session.outgoing()
        for self.last in (first, second, fourth):
            self.advance(9)
            self.assertEqual(self.updates(calls[2]), [])
            self.answer("denied", denial=NO_SEATS)
        self.advance(1)
        self.assertEqual(self.updates(calls[2]), ["NO_SERVER"])

    def test_a_slow_welcome_extends_no_consumption_beyond_the_memory_of_the_servers(self) -> None:
        call = Call({"t": "consume", "consumption": "c1"}, 100)
        self.calls.add(call)
        self.sent("consume")
        for seconds, is_pending in ((CONSUME_S_MAX - 1, True), (1, False)):
            self.advance(seconds)
            self.calls.poll(self.now.monotonic, lambda _: Unavailable("NO_SERVER", ""), False, math.inf)
            self.assertEqual(call.updates.empty(), is_pending)


class InFlight(ScriptedCase):
    def setUp(self) -> None:
        super().setUp()
        self.holding = self.take()

    def numbers(self) -> list[tuple[str, int]]:
        self.messages = self.session.outgoing()
        return [(message["t"], message.get("seq", 0)) for message in self.messages]

    def test_their_number_is_limited(self) -> None:
        for _ in range(IN_FLIGHT_MAX + 2):
            self.checkout()
        self.assertEqual(len(self.numbers()), IN_FLIGHT_MAX)
        self.last = self.messages[0]
        self.answer("denied", denial=NO_SEATS)
        self.assertEqual(self.numbers(), [("checkout", IN_FLIGHT_MAX + 2)])

    def test_the_numbers_of_a_malformed_request_leave_no_gap(self) -> None:
        malformed, valid = self.call("checkout", more=[{}]), self.checkout()
        for self.last, code in zip(self.session.outgoing(), ("BAD_MESSAGE", "REFUSED")):
            self.refuse(code)
        self.advance(1)
        self.assertEqual(self.numbers(), [("acknowledge", 2), ("acknowledge", 3), ("checkout", 4)])
        self.assertEqual([self.updates(malformed), self.updates(valid)], [["BAD_MESSAGE"], []])

    def test_a_refusal_is_final_only_if_the_request_can_not_have_come_too_early(self) -> None:
        _, call = self.checkout(), self.checkout()
        self.last, early = self.session.outgoing()
        self.refuse("BUSY", retryable=True)
        self.advance(1)
        self.sent("checkout")
        self.answer("denied", denial=NO_SEATS)
        self.last = early
        self.refuse("REFUSED")
        self.advance(1)
        self.assertEqual((self.updates(call), self.sent("checkout")["seq"]), ([], 3))
        self.refuse("REFUSED")
        self.assertEqual(self.updates(call), ["REFUSED"])

    def test_a_return_follows_its_consumption_and_a_goodbye_follows_the_return(self) -> None:
        call = self.call("consume", consumption="c1")
        self.sent("consume")
        self.calls.abandon(call)
        self.call("goodbye")
        self.assertEqual(self.numbers(), [])
        self.answer("consumed", consumption={})
        self.sent("return")
        self.answer("returned")
        self.sent("goodbye")

    def test_a_notice_is_kept_for_the_answer_that_it_has_overtaken(self) -> None:
        _, call = self.checkout(), self.checkout(wait=100)
        self.last, waiting = self.session.outgoing()
        self.notify("granted", seq=3, grant={**GRANT, "id": "g3"})
        self.answer("denied", denial=NO_SEATS)
        self.last = waiting
        self.answer("queued", place={"position": 1})
        self.assertEqual(self.held(call).grant["id"], "g3")

    def test_a_postponed_request_delays_no_heartbeat(self) -> None:
        self.checkout()
        self.sent("checkout")
        self.advance(16)
        self.refuse("BUSY", retryable=True)
        self.sent("heartbeat")

    def test_a_status_extends_no_lease_and_may_be_refused(self) -> None:
        self.advance(10)
        for kind in ("statusAnswer", "error"):
            call = self.call("status")
            self.sent("status")
            self.answer(kind)
            self.assertIsInstance(self.updates(call)[0], dict)
        self.assertEqual(self.holding.lease.age_s(), 10)
