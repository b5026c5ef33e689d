"""Races and limits that neither real servers nor the shared scenarios show."""

from __future__ import annotations

from lic_client import Denied
from lic_client._retaken import Retaken
from lic_client._settings import Site
from lic_client._sources import Sources

from .fixtures import GRANT, ScriptedCase


class Sessions(ScriptedCase):
    def test_a_checkout_waits_for_the_servers_to_open_if_it_may_wait_so_long(self) -> None:
        unopened = {"code": "NOT_OPEN_YET", "message": "", "leftMs": 70_000}
        hasty, patient = self.checkout(wait=60), self.checkout(wait=100)
        for _ in range(2):
            self.sent("checkout")
            self.answer("denied", epoch=0, denial=unopened)
        self.advance(69)
        self.assertEqual(
            [self.updates(hasty), self.updates(patient), self.session.outgoing()], [["NOT_OPEN_YET"], [1], []]
        )
        self.advance(1)
        self.assertEqual(self.updates(patient), [])
        self.assertEqual(self.sent("checkout")["waitMs"], 30_000)
        self.answer("granted", grant=GRANT)
        self.held(patient)

    def test_after_a_sleep_only_a_later_heartbeat_counts(self) -> None:
        holding = self.take()
        self.advance(16)
        self.sent("heartbeat")
        self.advance(0, asleep=3600)
        self.answer("heartbeatAnswer", leaseMs=60_000, ending=[])
        self.assertEqual(holding.state, "lost")
        self.beat()
        self.assertEqual(holding.state, "holding")

    def test_heartbeats_report_idle_times_and_deliver_endings(self) -> None:
        holding = self.take()
        self.resume(grants=[GRANT])
        self.advance(1)
        holding.note_activity()
        self.advance(15)
        self.beat(ending=[{"grant": "g1", "reason": "idle"}])
        self.assertEqual((self.last["idle"], holding.ended), ([{"grant": "g1", "ms": 15_000}], "idle"))

    def test_an_ended_trial_stops_no_retake_while_the_servers_are_unreachable(self) -> None:
        seat = Retaken(self.take(), {}, self.checkout(), Sources(Site([])))
        seat.current.end("reclaimed")
        for code, state in (("NO_SERVER", "lost"), ("EXPIRED", "ended")):
            seat.begin_attempt().report(Denied("EXPIRED", "", {"sources": [{"code": code}, {"code": "EXPIRED"}]}))
            self.assertEqual(seat.state, state)

    def test_a_resume_ends_what_it_does_not_list(self) -> None:
        holding = self.take()
        self.resume(ended=[{"grant": "g1", "reason": "expired"}])
        self.assertEqual(holding.ended, "expired")

    def test_a_lost_queue_entry_is_requested_again_for_the_rest_of_the_wait(self) -> None:
        self.queue()
        self.advance(40)
        self.resume()
        self.assertEqual(self.sent("checkout")["waitMs"], 60_000)

    def test_a_seat_from_the_queue_is_handed_out_with_a_running_lease(self) -> None:
        call = self.queue()
        self.advance(12)
        self.notify("granted", seq=1, grant={**GRANT, "leaseMs": 10_000})
        self.assertEqual(self.updates(call), [])
        self.beat()
        self.assertEqual(self.held(call).state, "holding")

    def test_a_seat_may_overtake_the_answer_that_queued_its_checkout(self) -> None:
        call = self.checkout(wait=100)
        self.sent("checkout")
        self.notify("granted", seq=1, grant=GRANT)
        self.answer("queued", place={"position": 1})
        self.assertEqual(self.held(call).state, "holding")

    def test_a_seat_that_crosses_its_cancel_is_given_back_once(self) -> None:
        self.calls.abandon(self.queue())
        self.sent("cancel")
        self.notify("granted", seq=1, grant=GRANT)
        self.answer("granted", grant=GRANT)
        self.assertEqual(self.sent("checkin")["grant"], "g1")
        self.answer("done")
        self.assertFalse(self.session.needs_server)

    def test_a_seat_that_comes_after_the_timeout_is_given_back(self) -> None:
        call = self.checkout()
        self.sent("checkout")
        self.advance(10)
        self.assertEqual(self.updates(call), ["NO_SERVER"])
        self.answer("granted", grant=GRANT)
        self.sent("checkin")

    def test_abandoned_units_are_returned_even_if_the_session_has_ended(self) -> None:
        call = self.call("consume", consumption="c1")
        self.sent("consume")
        self.calls.abandon(call)
        self.refuse("ENDED")
        self.assertEqual(self.sent("return")["borrow"], "c1")

    def test_a_checkout_goes_on_in_a_new_session(self) -> None:
        holding = self.take()
        self.checkout()
        old = self.sent("checkout")["session"]
        self.refuse("UNKNOWN_SESSION")
        self.sent("resume")
        self.refuse("UNKNOWN_SESSION")
        self.assertNotEqual(self.sent("checkout")["session"], old)
        self.assertEqual((self.last["seq"], self.last["epoch"], holding.ended), (1, 0, "reclaimed"))

    def test_a_resume_stays_overdue_after_its_call_has_given_up(self) -> None:
        self.release(self.take())
        self.sent("checkin")
        self.answer("done")
        self.session.unbind()
        call = self.checkout()
        self.sent("resume")
        self.calls.abandon(call)
        self.assertEqual((self.session.outgoing(), self.session.waiting_since), ([], 0))

    def test_a_busy_server_is_asked_again_after_a_pause(self) -> None:
        self.checkout()
        self.sent("checkout")
        self.refuse("BUSY", retryable=True)
        self.assertEqual(self.session.outgoing(), [])
        self.advance(1)
        self.assertEqual((self.sent("checkout")["seq"], self.last["attempt"]), (1, 2))

    def test_a_resume_reports_a_new_position_in_the_queue(self) -> None:
        call = self.queue()
        for position in (3, 2):
            self.resume(queue=[{"checkoutSeq": 1, "position": position}])
        self.assertEqual(self.updates(call), [2])

    def test_several_features_are_asked_for_again_if_one_has_ended_before_the_answer(self) -> None:
        self.call("checkout", feature="merge", count=1, more=[{"feature": "compare", "count": 1}])
        self.sent("checkout")
        self.answer("granted", grant=GRANT)
        checkin, again = self.session.outgoing()
        self.assertEqual((checkin["seq"], checkin["grant"], again["seq"], len(again["more"])), (3, "g1", 4, 1))

    def test_a_grant_that_arrives_as_ending_is_acknowledged_and_asked_for_again(self) -> None:
        call = self.checkout()
        self.sent("checkout")
        self.answer("granted", grant={**GRANT, "state": "ending"})
        self.assertEqual([one["t"] for one in self.session.outgoing()], ["acknowledge", "checkout"])
        self.assertEqual(self.updates(call), [])

    def test_an_idle_session_has_nothing_to_do_before_its_heartbeat(self) -> None:
        self.take()
        self.assertEqual(self.session.due_in_s(), 15)
        self.advance(16)
        self.sent("heartbeat")
        # Without an answer, the next event is the end of the lease.
        self.assertEqual(self.session.due_in_s(), 44)
