"""Checks of grants that depend on the time or on the order of messages, and malformed messages."""

from __future__ import annotations

import json
import math
import random
from contextlib import suppress

from lic_client._connection import ANSWER_BYTES_MAX, HEADER, PING, TEXT, take_frame
from lic_client._encoding import Message
from lic_client._messages import parse_message
from lic_client._seat import Holding

from .fixtures import GRANT, SEAT, ScriptedCase, license_of

# The clock of the tests begins at 2027-01-15T08:00:00Z, so two days of tolerance are over after 100 s.
ENDS_SOON = "2027-01-13T08:01:40Z"


class CheckCase(ScriptedCase):
    def fetch(self, **terms: object) -> None:
        """Answers the fetch that must be wanted now."""
        self.poll()
        self.assertGreater(self.issuer.fetch_wanted, self.issuer.fetch_done)
        self.issuer.fetch_begun += 1
        self.issuer.fetched(license_of(self.issuer.key, **terms))
        self.poll()


class Expiry(CheckCase):
    def setUp(self) -> None:
        super().setUp()
        self.connect(expiresAt=ENDS_SOON)
        call = self.checkout()
        self.sent("checkout")
        self.answer("granted", grant={**GRANT, "leaseMs": 1e9})
        self.holding = self.held(call)

    def state_after(self, seconds: float) -> str:
        self.advance(seconds)
        self.poll()
        return self.holding.state

    def test_a_renewal_is_fetched_a_minute_before_and_interrupts_nothing(self) -> None:
        self.assertEqual((self.state_after(39), self.issuer.fetch_wanted), ("holding", 0))
        self.advance(1)
        self.fetch(count=1)
        self.assertEqual(self.state_after(1000), "holding")

    def test_the_license_is_fetched_again_at_its_expiry(self) -> None:
        self.advance(40)
        self.fetch(expiresAt=ENDS_SOON)
        self.assertEqual([self.state_after(59), self.state_after(1)], ["holding", "lost"])
        self.fetch(expiresAt=ENDS_SOON)
        self.assertEqual((self.holding.ended, self.sent("checkin")["grant"]), ("expired", "g1"))

    def test_a_server_that_shows_no_license_does_not_delay_the_end(self) -> None:
        self.assertEqual([self.state_after(100), self.state_after(9), self.state_after(1)], ["lost", "lost", "ended"])


class Servers(CheckCase):
    def test_a_clock_may_be_far_behind(self) -> None:
        self.connect(startsAt="2099-01-01")
        self.assertEqual(self.take().state, "holding")

    def test_a_fetch_that_began_before_a_grant_does_not_refuse_it(self) -> None:
        call = self.call("checkout", feature="compare", count=5)
        self.sent("checkout")
        self.issuer.fetch_begun += 1
        self.answer("granted", grant={**GRANT, "count": 5}, licenseHash="larger")
        self.poll()
        self.issuer.fetched(license_of())
        self.assertEqual(self.updates(call), [])
        self.verified["larger"] = license_of(count=5)._replace(hash="larger")
        self.fetch(count=5)
        self.held(call)

    def test_an_extension_is_ten_minutes_at_most(self) -> None:
        holding = self.take()
        self.advance(16)
        self.beat(leaseExtensionMs=1e12)
        self.advance(660)
        self.assertEqual(holding.state, "lost")

    def test_a_foreign_server_extends_no_lease_while_it_withholds_its_license(self) -> None:
        holding = self.take()
        self.advance(59)
        self.connect("fake", name="merge")
        self.resume(grants=[{**GRANT, "leaseMs": 1e9}], leaseExtensionMs=600_000)
        self.advance(1)
        self.assertEqual(holding.state, "lost")
        self.fetch(name="merge")
        self.assertEqual(holding.ended, "removed")

    def test_a_foreign_server_keeps_as_many_seats_as_its_license_has(self) -> None:
        self.connect(sharedBy=["key"])
        grants: list[Message] = []
        holdings: list[Holding] = []
        for at, share_key in enumerate("aabb"):
            call = self.call("checkout", feature="compare", count=1, shareKey=share_key)
            grants.append({**GRANT, "id": f"g{at}"})
            self.sent("checkout")
            self.answer("granted", grant=grants[-1])
            holdings.append(self.held(call))
        self.connect("fake", count=1, sharedBy=["key"])
        self.resume(grants=grants)
        self.fetch(count=1, sharedBy=["key"])
        self.assertEqual([holding.state for holding in holdings], ["holding", "holding", "ended", "ended"])

    def test_another_grant_with_the_same_id_keeps_no_seat_alive(self) -> None:
        holding = self.take()
        self.resume(grants=[{**GRANT, "feature": "merge"}])
        self.assertEqual(holding.state, "ended")

    def test_only_resumed_answers_a_resume(self) -> None:
        self.take()
        self.connect("fake")
        self.sent("resume")
        self.assertRaises(ValueError, self.answer, "done")
        self.assertFalse(self.session.is_bound)

    def test_no_seat_passes_to_a_new_session(self) -> None:
        holding = self.take()
        self.checkout()
        self.sent("checkout")
        self.answer("denied", epoch=0, denial={"code": "NO_SEATS", "message": ""})
        self.assertEqual(holding.state, "ended")

    def test_the_license_of_a_real_server_does_not_cover_the_units_of_a_fake_one(self) -> None:
        call = self.call("consume", consumption="c1", feature="compare", count=1)
        self.sent("consume")
        self.answer("consumed", consumption=SEAT, licenseHash="real")
        self.assertEqual(self.updates(call), [])
        self.connect("real", metered="once")
        self.resume()
        self.assertEqual((self.updates(call), self.sent("consume")["consumption"]), ([], "c1"))


class Malformed(CheckCase):
    def test_counts_and_times_must_be_numbers_in_their_range(self) -> None:
        granted: Message = {"t": "granted", "seq": 1, "epoch": 1, "grant": GRANT, "licenseHash": "key"}
        parse_message(json.dumps(granted).encode())
        for value in (-1, math.nan, math.inf, 10**400, "1", True, None, [1]):
            for message in (
                {**granted, "grant": {**GRANT, "count": value}},
                {**granted, "grant": {**GRANT, "leaseMs": value}},
                {**granted, "leaseExtensionMs": value},
                {**granted, "t": "consumed", "consumption": {**SEAT, "left": 0, "count": value}},
                {**granted, "t": "queued", "place": {"position": value}},
            ):
                self.assertRaises(ValueError, parse_message, json.dumps(message).encode())
        for count in (0, 0.5, 1_000_001):
            self.assertRaises(
                ValueError, parse_message, json.dumps({**granted, "grant": {**GRANT, "count": count}}).encode()
            )

    def test_an_answer_that_grants_must_name_its_license(self) -> None:
        answers: list[Message] = [
            {"t": "granted", "grant": GRANT},
            {"t": "resumed", "grants": [GRANT], "queue": [], "ended": []},
            {"t": "consumed", "consumption": {**SEAT, "left": 0}},
            {"t": "borrowed", "token": ""},
        ]
        for answer in answers:
            unnamed = {"seq": 1, "epoch": 1, **answer}
            parse_message(json.dumps({**unnamed, "licenseHash": "key"}).encode())
            self.assertRaises(ValueError, parse_message, json.dumps(unnamed).encode())

    def test_generated_grants_break_nothing_and_exceed_no_license(self) -> None:
        seeded = random.Random(1)
        values: list[object] = [None, True, -1, 0, 1, 2, 0.5, math.nan, "", "g1", "12", "ending", [], {}, SEAT]
        names = [*GRANT, "takes", "ending", "vendorData", "expiresAtMs", "share"]
        for _ in range(100):
            self.setUp()
            calls = [self.checkout() for _ in range(4)]
            for at in range(4):
                self.poll()
                for request in self.session.outgoing():
                    grant = {**GRANT, "id": f"g{at}", seeded.choice(names): seeded.choice(values)}
                    answer = {"t": "granted", "id": request.get("id"), "seq": at + 1, "epoch": 1, "grant": grant}
                    with suppress(ValueError):
                        self.session.receive(parse_message(json.dumps({**answer, "licenseHash": "key"}).encode()))
            self.poll()
            held = [one for call in calls for one in call.holdings if one.state == "holding"]
            self.assertLessEqual(len(held), 2)
            self.assertEqual([(one.grant["feature"], one.grant["count"]) for one in held], [("compare", 1)] * len(held))

    def test_frames_are_the_same_however_they_are_cut_and_garbage_is_refused(self) -> None:
        seeded = random.Random(1)
        for _ in range(200):
            frames = [(TEXT, seeded.randbytes(seeded.randrange(20))) for _ in range(3)] + [(PING, b"")]
            stream = b"".join(HEADER.pack(len(payload), kind) + payload for kind, payload in frames)
            received, taken, size = bytearray(), [], seeded.randrange(1, 30)
            for at in range(0, len(stream), size):
                received += stream[at : at + size]
                taken += list(iter(lambda: take_frame(received), None))
            self.assertEqual((taken, received), (frames, b""))
        for size, kind in ((ANSWER_BYTES_MAX + 1, TEXT), (1, PING), (0, 2)):
            self.assertRaises(ValueError, take_frame, bytearray(HEADER.pack(size, kind)))
