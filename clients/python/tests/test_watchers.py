"""When the program's callbacks run."""

from __future__ import annotations

import sys
import threading
from unittest import mock

from lic_client._callbacks import BACKLOG_MAX, Callbacks
from lic_client._log import INFO
from lic_client._seat import Seat, Seats
from lic_client._watchers import Watchers

from .fake_server import BOUND_S
from .fixtures import DirectOwner, ScriptedCase


class Notifications(ScriptedCase):
    def test_a_program_that_has_seen_an_unreported_loss_hears_of_its_end(self) -> None:
        heard: list[str] = []
        seat, watchers = Seat(self.take(), DirectOwner(self.calls.release)), Watchers()
        watchers.add(Seats([seat]), lambda _: heard.append(seat.state))
        self.advance(0, asleep=2)
        self.assertFalse(seat.holds)
        watchers.poll()
        self.beat()
        watchers.poll()
        self.assertEqual(heard, ["holding"])

    def test_a_reading_wakes_the_client_once_after_each_sleep(self) -> None:
        seat = Seat(self.take(), owner := mock.Mock(is_forked=False))
        for sleeps in (1, 2):
            self.advance(0, asleep=120)
            self.assertEqual((seat.holds, seat.holds, owner.wake.call_count), (False, False, sleeps))
            self.beat()

    def test_an_exit_in_one_callback_does_not_end_the_others(self) -> None:
        callbacks, heard = Callbacks(), threading.Event()
        self.addCleanup(callbacks.finish)
        callbacks.post(sys.exit)
        callbacks.post(heard.set)
        with self.assertLogs(level="ERROR"):
            callbacks.start()
            self.assertTrue(heard.wait(BOUND_S))

    def test_the_backlog_of_the_log_is_limited(self) -> None:
        callbacks = Callbacks()
        with self.assertLogs() as logged:
            for _ in range(BACKLOG_MAX + 1):
                callbacks.log(INFO, "line")
            callbacks.finish()
        self.assertEqual(logged.output.count("INFO:lic_client:line"), BACKLOG_MAX)
