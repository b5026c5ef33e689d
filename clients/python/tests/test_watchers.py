"""When the program's callbacks run."""

from __future__ import annotations

import sys
from queue import SimpleQueue
from typing import Callable

from lic_client._seat import Seat, Seats
from lic_client._watchers import Watchers

from .fixtures import ScriptedCase


class Callbacks(ScriptedCase):
    def watch(self, *callbacks: Callable[[Seat], object]) -> Watchers:
        holding, watchers = self.take(), Watchers()
        for callback in callbacks:
            watchers.add(Seats([Seat(holding, lambda _: None, lambda: None)]), callback)
        self.addCleanup(watchers.stop)
        return watchers

    def test_a_step_of_the_clock_is_reported_after_five_seconds_without_an_answer(self) -> None:
        heard: SimpleQueue[str] = SimpleQueue()
        watchers = self.watch(lambda _: heard.put("change"))

        def is_reported() -> bool:
            watchers.poll()
            watchers._due.put(lambda: heard.put("no more"))
            return heard.get(timeout=60) == "change"

        self.advance(0, asleep=2)
        self.assertFalse(is_reported())
        self.beat()
        self.advance(1, asleep=-2)
        self.assertFalse(is_reported())
        self.advance(4)
        self.assertFalse(is_reported())
        self.assertEqual(self.session.calls.holdings.due_in_s(), 1)
        self.advance(1)
        self.assertTrue(is_reported())

    def test_a_program_that_has_seen_an_unreported_loss_hears_of_its_end(self) -> None:
        heard: SimpleQueue[Seat] = SimpleQueue()
        watchers = self.watch(heard.put)
        [seat] = watchers._watched
        self.advance(0, asleep=2)
        self.assertFalse(seat.holds)
        watchers.poll()
        self.beat()
        watchers.poll()
        self.assertTrue(heard.get(timeout=60).holds)

    def test_an_exit_in_one_callback_does_not_end_the_others(self) -> None:
        heard: SimpleQueue[Seat] = SimpleQueue()
        watchers = self.watch(lambda _: sys.exit(1), heard.put)
        self.advance(60)
        with self.assertLogs(level="ERROR"):
            watchers.poll()
            self.assertEqual(heard.get(timeout=60).state, "lost")
