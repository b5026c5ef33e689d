"""What the shared scenarios don't show of a client's health: its log, its interfaces, and several sources."""

from __future__ import annotations

import asyncio
import json
import pickle
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from queue import SimpleQueue
from typing import Any
from unittest import mock

from lic_client import AsyncClient, Cancelled, Client, Denied, Health, NotTrusted, Seat, SeatLost
from lic_client._addresses import parse_addresses
from lic_client._encoding import random_id
from lic_client._lease import Instant
from lic_client._link import Dialler
from lic_client._log import INFO
from lic_client._router import Router, Routing
from lic_client._session import Session
from lic_client._settings import Setting, Site
from lic_client._source_watch import SourceWatch
from lic_client._sources import Sources
from lic_client._trust import Trust

from .desktop import DAY_S, DesktopCase, local
from .fake_server import BOUND_S, OTHER, VENDOR, FakeServer, license_file
from .fixtures import DirectOwner, ScriptedCase
from .test_scenarios import SCENARIOS, Player

TRIAL = local(id="TRIAL", days=30)


class FirstCall(unittest.TestCase):
    def test_it_dials_in_the_same_step(self) -> None:
        connect, now = mock.Mock(), partial(Instant, 0, 1_800_000_000)
        dialler = Dialler(connect, Trust(VENDOR.public), now, random_id, lambda *_: None)
        sources = Sources(Site([Setting(addresses=parse_addresses(["lic1"]))]))
        router = Router(dialler, Routing(sources, partial(Session, {}, now, random_id)))
        router.source_watch.start()
        router.step()
        connect.assert_called_once()


class Outages(unittest.TestCase):
    def setUp(self) -> None:
        file = json.loads((SCENARIOS / "health.json").read_text("utf-8"))
        cleanups = ExitStack()
        self.addCleanup(cleanups.close)
        self.player = Player(file["setup"], file["values"], cleanups)
        for step in file["scenarios"][0]["steps"]:
            self.player.play(step)
            if step["do"] == "health":
                break

    def lines(self) -> list[str]:
        return [message for level, message in self.player.logged if level >= INFO]

    def test_each_is_logged_once_and_a_close_is_not(self) -> None:
        self.player.do_listen(1, "refuse")
        self.player.do_reset(1)
        self.player.do_wait(12_000, [])
        self.player.do_listen(1, "accept")
        self.player.do_wait(10_000, [])
        self.player.call_close()
        self.player.do_wait(20_000, [{"t": "dial"}, {"t": "heartbeat"}])
        lost, back = "lost the connection to the license server primary", "reconnected to a license server: primary"
        self.assertEqual(self.lines(), [lost, back])

    def test_a_late_answer_to_a_probe_ends_one(self) -> None:
        self.player.do_answer(1, "heartbeat", None)
        self.player.do_listen(1, "ignore")
        self.player.do_wait(10_200, [])
        self.player.do_health("reconnecting")
        self.player.do_send(1, {"t": "heartbeatRefused", "number": 2**31 - 1, "code": "ENDED"})
        self.player.do_wait(0, [])
        self.player.do_health("available", "primary")

    def test_a_blocked_thread_causes_none(self) -> None:
        self.player.do_answer(1, "heartbeat", None)
        self.player.do_expect({"t": "heartbeat"}, 5200)
        self.player.do_wait(0, [])
        self.player.do_jump(60_000, 60_000)
        self.player.do_wait(0, [{"t": "dial"}])
        self.player.do_health("available", "primary")


class SeveralSources(DesktopCase):
    def setUp(self) -> None:
        super().setUp()
        self.checked = threading.Event()
        end_check = SourceWatch.end_check

        def note_check(*arguments: Any) -> None:
            end_check(*arguments)
            self.checked.set()

        self.cleanups.enter_context(mock.patch.object(SourceWatch, "end_check", note_check))

    def serve(self, **terms: Any) -> FakeServer:
        return self.cleanups.enter_context(closing(FakeServer(license_file(**terms))))

    def reaches(self, client: Client, state: str) -> Health:
        """Moves the clock from one check of the sources to the next. Such jumps count as blocked time."""
        for _ in range(30):
            if (health := client.health()).state == state:
                return health
            self.checked.clear()
            self.now = Instant(self.now.monotonic + 5, self.now.wall + 5)
            client._runner.wake()
            self.checked.wait(BOUND_S)
        self.fail(f"not {state}: {health}")

    def test_a_connected_client_is_available_until_it_is_closed(self) -> None:
        client = self.client([self.serve().address])
        client.connect()
        self.assertEqual((client.health(), client.health().ready), (Health("available", "fake"), True))
        client.close()
        self.assertEqual((client.health(), client.health().ready), (Health("closed"), False))

    def test_the_first_answer_after_a_checkout_is_available(self) -> None:
        client = self.client([self.serve().address])
        client.seat("compare")
        self.assertEqual(client.health().state, "available")

    def test_asyncio_has_both_calls(self) -> None:
        client = AsyncClient(self.client([self.serve().address]))
        asyncio.run(client.connect())
        self.assertTrue(client.health().ready)

    def test_an_untrusted_server_fails_both_without_a_wait(self) -> None:
        client = self.client([self.serve(signer=OTHER).address])
        self.assertRaises(NotTrusted, client.connect)
        self.assertIsInstance(client.health().error, NotTrusted)

    def test_connect_can_be_cancelled(self) -> None:
        server, cancel = self.serve(), threading.Event()
        server.ignored.add("hello")
        cancel.set()
        self.assertRaises(Cancelled, self.client([server.address]).connect, cancel=cancel)

    def test_a_forked_child_learns_why_it_is_not_ready(self) -> None:
        client = self.client([self.serve().address])
        client.connect()
        with mock.patch.object(client._runner, "_pid", 0):
            health = client.health()
        self.assertEqual((health.state, health.error and health.error.code), ("closed", "FORKED"))

    def test_an_unused_trial_hides_no_outage_and_a_new_license_ends_it(self) -> None:
        client = self.client([(server := self.serve()).address], trial=TRIAL)
        client.connect()
        server.close()
        error = self.reaches(client, "unavailable").error
        self.assertEqual(error and error.code, "NO_SERVER")
        self.write("home/acme/licenses/new.lic", local())
        self.assertEqual(self.reaches(client, "available"), Health("available"))

    def test_a_trial_is_available_until_it_expires_and_connect_does_not_start_it(self) -> None:
        client = self.client(trial=TRIAL)
        client.connect()
        self.now = self.now._replace(wall=self.now.wall + 31 * DAY_S)
        client.seat("compare").checkin()
        self.assertEqual(client.health(), Health("available"))
        self.now = self.now._replace(wall=self.now.wall + 31 * DAY_S)
        self.assertIsInstance(self.reaches(client, "unavailable").error, Denied)
        self.assertRaisesRegex(Denied, "EXPIRED", client.connect)

    def test_a_local_seat_reports_its_wait(self) -> None:
        client = self.client(trial=TRIAL)
        first = client.seat("compare")
        positions: SimpleQueue[int] = SimpleQueue()
        with ThreadPoolExecutor() as pool:
            second = pool.submit(client.seat, "compare", wait=BOUND_S, on_queued=positions.put)
            positions.get(timeout=BOUND_S)
            first.checkin()
            self.now = Instant(3, self.now.wall + 3)
            client._runner.wake()
        self.assertEqual((first.waited, second.result().waited), (0, 3))


class LostSeats(ScriptedCase):
    def error_of(self, seat: Seat) -> tuple[str, str, str | None]:
        with self.assertRaises(SeatLost) as raised:
            seat.check()
        copy = pickle.loads(pickle.dumps(raised.exception))
        return copy.code, copy.reason, copy.note

    def test_the_error_has_the_reason(self) -> None:
        seat = Seat(self.take(), DirectOwner(self.calls.release))
        self.advance(60)
        self.assertEqual(self.error_of(seat), ("LOST", "lost", None))
        self.notify("ending", grants=[{"grant": "g1", "reason": "revoked", "note": "for the demo"}])
        self.assertEqual(self.error_of(seat), ("ENDED", "revoked", "for the demo"))
