"""The return after a lost server, beyond the shared scenarios, which hold for any jitter."""

from __future__ import annotations

import json
import unittest
from contextlib import ExitStack
from unittest import mock

from lic_client._encoding import Message

from .test_roaming import GRANT
from .test_scenarios import SCENARIOS, Player

SLOW: Message = {"returnOverMs": 600_000, "spreadOverMs": 1_800_000}


@mock.patch("lic_client._reconnect_storm.random_fraction", lambda: 1)
class LongestDelays(unittest.TestCase):
    def hold(self, **announced: object) -> Player:
        """Returns when the first heartbeat of a seat with a lease of 60 s has got an answer with these fields."""
        file = json.loads((SCENARIOS / "sessions.json").read_text("utf-8"))
        cleanups = ExitStack()
        self.addCleanup(cleanups.close)
        self.player = player = Player(file["setup"], file["values"], cleanups)
        player.do_listen(1, "accept")
        player.do_answer(1, "hello", file["values"]["leader1"])
        granted = {"t": "granted", "id": "$it.id", "seq": 1, "epoch": 1, "grant": {**GRANT, "checkoutSeq": 1}}
        player.do_answer(1, "checkout", {**granted, "licenseHash": file["values"]["licenseHash"]})
        player.call_checkout("a", feature="compare")
        self.beat(**announced)
        return player

    def beat(self, **announced: object) -> None:
        answer = {"t": "heartbeatAnswer", "number": "$it.number", "leaseMs": 60_000, "ending": [], **announced}
        self.player.do_answer(1, "heartbeat", answer)
        self.player.do_expect({"t": "heartbeat"}, 15_100)
        self.player.do_wait(0, [])

    def lose_server(self) -> None:
        self.player.do_listen(1, "refuse")
        self.player.do_reset(1)

    def dials_after(self, ms: int, **pattern: int) -> None:
        self.player.do_wait(ms - 100, [{"t": "dial", **pattern}])
        self.player.do_expect({"t": "dial", **pattern}, 300)

    def test_the_delay_is_limited_by_the_spread_and_by_the_extended_lease(self) -> None:
        cases: list[tuple[Message, int]] = [
            ({"returnOverMs": 4000, "spreadOverMs": 12_000}, 12_000),
            ({"spreadOverMs": 12_000}, 12_000),
            (SLOW, 15_000),
            ({**SLOW, "leaseExtensionMs": 120_000}, 45_000),
        ]
        for announced, delay_ms in cases:
            with self.subTest(announced):
                self.hold(**announced)
                self.lose_server()
                self.dials_after(delay_ms)

    def test_an_answer_without_a_spread_ends_it(self) -> None:
        player = self.hold(**SLOW)
        self.beat()
        self.lose_server()
        player.do_expect({"t": "dial"}, 0)

    def test_the_hello_repeats_the_newest_valid_receipt(self) -> None:
        player = self.hold(receipt="older")
        for receipt in ("newest", "x" * 513, 7):
            self.beat(receipt=receipt)
        player.do_reset(1)
        player.do_expect({"t": "hello", "receipt": "newest"}, 1000)

    def test_heartbeats_keep_an_extension_in_reserve(self) -> None:
        self.hold(leaseExtensionMs=120_000)
        self.beat(leaseExtensionMs=120_000)

    def steps_within(self, ms: int) -> int:
        """How often the client's thread wakes in a time without dials."""
        router = self.player._router
        with mock.patch.object(router, "step", wraps=router.step) as step:
            self.player.do_wait(ms, [{"t": "dial"}])
        return step.call_count

    def test_the_thread_sleeps_during_the_delay(self) -> None:
        self.hold(**SLOW)
        self.lose_server()
        self.assertLess(self.steps_within(14_000), 5)
        self.dials_after(1000)

    def test_the_thread_sleeps_during_the_delay_behind_a_frozen_leader(self) -> None:
        player = self.hold(**SLOW)
        player.do_answer(1, "heartbeat", None)
        self.assertLess(self.steps_within(29_000), 10)
        self.dials_after(1000, server=2)

    def test_the_delay_hides_a_sleep_of_the_machine_no_longer_than_a_heartbeat_interval(self) -> None:
        player = self.hold(**SLOW, leaseExtensionMs=120_000)
        self.lose_server()
        player.do_wait(1000, [{"t": "dial"}])
        player.do_jump(0, 3_600_000)
        self.assertLessEqual(player._due_ms - player._monotonic_ms, 15_000)
        player.do_expect({"t": "dial"}, 0)

    def test_a_call_ends_the_delay(self) -> None:
        player = self.hold(**SLOW)
        self.lose_server()
        player.do_wait(5000, [{"t": "dial"}])
        player.call_checkout("b", feature="compare")
        player.do_expect({"t": "dial"}, 0)

    def test_the_delay_ends_at_half_of_the_lease_and_a_frozen_server_gets_half_of_the_rest(self) -> None:
        player = self.hold(**SLOW)
        player.do_answer(1, "heartbeat", None)
        player.do_wait(18_000, [{"t": "dial"}])
        player.do_listen(2, "accept")
        self.lose_server()
        self.dials_after(12_000, server=2)
        self.dials_after(15_000, server=3)

    def test_a_frozen_leader_is_dialled_again_only_after_the_other_servers(self) -> None:
        player = self.hold(**SLOW)
        for kind in ("hello", "heartbeat"):
            player.do_answer(1, kind, None)
        player.do_listen(2, "accept")
        self.dials_after(45_000, server=3)
