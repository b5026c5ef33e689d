"""Silent connections and a hotel's gateway, beyond the shared scenarios."""

from __future__ import annotations

import asyncio
import json
import threading
import unittest
from contextlib import ExitStack, closing
from unittest import mock

from lic_client import AsyncClient, Client, Unavailable
from lic_client._call import Call
from lic_client._encoding import Message

from .fake_server import BOUND_S, VENDOR, FakeServer, license_file
from .fake_service import FakeService
from .fixtures import SEAT
from .test_fake_servers import FakeServerCase
from .test_hosted import SIGN_IN
from .test_scenarios import SCENARIOS, Player

GRANT: Message = {**SEAT, "id": "g1", "leaseMs": 60_000, "state": "active"}


class OnVirtualTime(unittest.TestCase):
    """The client holds a seat at the first server, which then answers nothing on that connection."""

    def setUp(self) -> None:
        file = json.loads((SCENARIOS / "sessions.json").read_text("utf-8"))
        cleanups = ExitStack()
        self.addCleanup(cleanups.close)
        self.values = file["values"]
        self.player = player = Player(file["setup"], file["values"], cleanups)
        player.do_listen(1, "accept")
        player.do_answer(1, "hello", file["values"]["leader1"])
        player.call_checkout("a", feature="compare")
        player.do_expect({"t": "checkout"}, 100, "first")
        self.reply("first", t="granted", grant={**GRANT, "checkoutSeq": 1}, licenseHash=self.values["licenseHash"])
        player.do_expect({"t": "result", "code": "OK"}, 0)
        player.do_wait(0, [])

    def reply(self, to: str, **fields: object) -> None:
        self.player.do_send(f"${to}.link", {"id": f"${to}.id", "seq": f"${to}.seq", "epoch": 1, **fields})

    def close(self) -> Call:
        """Returns the call that ends when the close has no reason to last longer than usual."""
        self.player.call_close()
        self.player._router.extend_close(longer := Call({}))
        return longer

    def has_ended_after(self, ms: int, call: Call) -> bool:
        self.player.do_wait(ms, [])
        return not call.updates.empty()

    def test_a_connection_that_was_given_up_is_used_again_if_it_answers_first(self) -> None:
        player = self.player
        player.do_answer(1, "hello", None)
        player.call_checkout("b", feature="compare")
        player.do_expect({"t": "checkout"}, 0, "second")
        player.do_expect({"t": "hello", "server": 1}, 5000, "beside")
        self.reply("second", t="denied", denial={"code": "NO_SEATS", "message": ""})
        player.do_expect({"t": "result", "code": "NO_SEATS"}, 0)
        player.do_expect({"t": "hangUp", "link": "$beside.link"}, 0)
        player.do_expect({"t": "heartbeat", "link": "$first.link", "epoch": 1}, 15_000)

    def test_a_call_whose_only_connection_is_silent_finds_no_server(self) -> None:
        self.player.do_listen(1, "ignore")
        self.player.call_checkout("b", feature="compare")
        self.player.do_expect({"t": "result", "code": "NO_SERVER"}, 10_100)

    def call_beside(self, state: str) -> None:
        """The second server announces this state while the leader is silent, and then no dial gets through."""
        player = self.player
        player.do_listen(1, "ignore")
        player.do_listen(2, "accept")
        player.do_answer(2, "hello", self.values["standby2"])
        player.call_checkout("b", feature="compare")
        player.do_expect({"t": "hello", "server": 2}, 1000, "other")
        player.do_send("$other.link", {"t": "control", "state": state, "term": 1, "control": None})
        player.do_listen(2, "ignore")

    def test_a_standby_of_the_silent_leader_is_no_reason_to_blame_the_quorum(self) -> None:
        self.call_beside("standby")
        self.player.do_expect({"t": "result", "code": "NO_SERVER"}, 10_100)

    def test_a_candidate_beside_the_silent_leader_shows_a_lost_quorum(self) -> None:
        self.call_beside("candidate")
        self.player.do_expect({"t": "result", "code": "NO_QUORUM"}, 10_100)

    def test_a_call_whose_resume_has_no_answer_yet_finds_no_server(self) -> None:
        self.player.call_checkout("b", feature="compare")
        self.player.do_expect({"t": "result", "code": "NO_SERVER"}, 30_100)

    def test_a_login_page_that_answers_a_second_dial_explains_the_silence_of_the_first(self) -> None:
        player = self.player
        player.do_answer(1, "hello", None)
        player.do_reset(1)
        player.call_checkout("b", feature="compare")
        player.do_expect({"t": "hello"}, 1000)
        for server in (1, 2, 3):
            player.do_listen(server, "loginPage")
        player.do_expect({"t": "result", "says": [SIGN_IN, "login page"]}, 30_100)
        player.do_wait(15_000, [])
        # The first dial times out during this call.
        player.call_checkout("c", feature="compare")
        player.do_expect({"t": "result", "call": "c", "says": [SIGN_IN]}, 20_000)

    def test_a_leader_that_stays_busy_is_not_silent(self) -> None:
        busy = {"t": "error", "id": "$it.id", "code": "BUSY", "message": "", "retryable": True}
        for kind in ("checkout", "resume"):
            self.player.do_answer(1, kind, busy)
        self.player.call_checkout("b", feature="compare")
        self.player.do_expect({"t": "result", "code": "TIMEOUT"}, 30_100)

    def test_a_slow_resume_keeps_its_usual_time(self) -> None:
        self.player.call_checkin("a")
        self.player.do_expect({"t": "resume"}, 1100)
        self.player.do_wait(0, [])
        self.player.do_wait(3000, [{"t": "dial", "server": 1}])

    def test_a_close_waits_five_seconds_for_a_new_connection(self) -> None:
        self.player.do_listen(1, "ignore")
        longer = self.close()
        self.assertEqual([self.has_ended_after(ms, longer) for ms in (4900, 200)], [False, True])

    def test_a_close_does_not_wait_longer_for_servers_that_refuse(self) -> None:
        self.player.do_listen(1, "refuse")
        self.assertTrue(self.has_ended_after(1200, self.close()))


@mock.patch("lic_client._silence.SHORT_S", 0.05)
@mock.patch.multiple("lic_client._runner", RELEASE_WAIT_S=0, LONGER_CLOSE_S=BOUND_S)
@mock.patch("lic_client._triad.REPLACEMENT_WAIT_S", BOUND_S)
class Quitting(FakeServerCase):
    """The usual wait is over immediately, as after an overdue checkin."""

    def roaming_client(self) -> Client:
        """Its first connection gets no further answer."""
        self.server = server = self.serve(license_file(count=2))
        self.resumed = threading.Event()

        def resume(_: Message) -> Message:
            server.ignored = set()
            self.resumed.set()
            return {"t": "resumed", "grants": list(server.grants.values()), "queue": [], "ended": []}

        server.handlers["resume"], server.ignored = resume, {"checkin", "goodbye"}
        return self.client(server)

    def test_a_close_after_an_overdue_checkin_says_goodbye_on_a_new_connection(self) -> None:
        with self.roaming_client() as client:
            client.seat("compare")
            client.seat("compare").checkin()
        self.assertTrue(self.resumed.is_set())
        self.server.next("goodbye")

    def test_so_does_an_asynchronous_close(self) -> None:
        (client := self.roaming_client()).seat("compare")
        asyncio.run(AsyncClient(client).close())
        self.assertTrue(self.resumed.is_set())
        self.server.next("goodbye")


class Gateways(unittest.TestCase):
    def test_a_sign_in_is_advised_only_if_every_address_has_another_protocol(self) -> None:
        gateway = FakeService()
        with closing(gateway), mock.patch.object(gateway, "_read", lambda client: client.recv(4096)), closing(
            FakeServer()
        ) as down:
            down.close()
            address = f"tcp://127.0.0.1:{gateway.port}"
            for servers in ([address], [address, down.address]):
                client = Client(servers, VENDOR.public, timeout=0.5, tls_only=False)
                with client, self.assertRaises(Unavailable) as raised:
                    client.seat("compare")
                self.assertEqual(raised.exception.message.endswith(SIGN_IN), len(servers) == 1, raised.exception)
