"""The session must send what the recorded clients sent, when it receives what real servers answered."""

from __future__ import annotations

import json

from lic_client._encoding import Message
from lic_client._messages import parse_message
from lic_client._trust import Trust

from .fixtures import CONVERSATIONS, SessionCase


class Conversations(SessionCase):
    def load(self, name: str) -> None:
        title, *lines = map(json.loads, (CONVERSATIONS / f"{name}.jsonl").read_text("utf-8").splitlines())
        self.trust = Trust(title["vendorKey"])
        self.lines: list[Message] = [line for line in lines if "client" in line or "server" in line]
        for answer in (line["server"] for line in lines if "server" in line):
            parse_message(json.dumps(answer).encode())

    def generate_id(self, byte_count: int) -> str:
        recorded = self.lines[0]["client"]
        return str(recorded["opening"]["secret"] if byte_count == 32 else recorded.get("request", recorded["session"]))

    def play(self, link: int | None = None) -> None:
        """Plays on until the session has nothing to send, or the next line is of another link."""
        while self.lines and link in (None, self.lines[0]["link"]):
            said, answer = self.lines[0].get("client"), self.lines[0].get("server", {})
            if said is None:
                self.session.receive({**answer, "id": self.last_id} if "id" in answer else answer)
            elif said["t"] == "hello":
                welcome = self.lines.pop(1)["server"]
                self.session.connected(welcome, self.trust.check(welcome, said["nonce"], None))
            elif sent := self.session.outgoing():
                # Recorded clients count ids for each connection, and this one for all of them.
                self.last_id: int | None = sent[0].get("id")
                self.assertEqual([{**one, "id": 0} for one in sent], [{**said, "id": 0}])
            else:
                return
            del self.lines[0]
            self.poll()

    def play_to_the_end(self) -> None:
        self.play()
        self.call("goodbye")
        self.play()
        self.assertEqual(self.lines, [])

    def test_every_recording_has_a_test(self) -> None:
        self.assertEqual([one for one in CONVERSATIONS.glob("*.jsonl") if not hasattr(self, f"test_{one.stem}")], [])

    def test_seat(self) -> None:
        self.load("seat")
        call = self.checkout()
        self.play()
        holding = self.held(call)
        self.advance(15.1)
        self.play()
        self.assertEqual((holding.state, holding.lease.age_s()), ("holding", 0))
        self.release(holding)
        self.assertEqual(holding.state, "ended")
        self.play_to_the_end()

    def test_denied(self) -> None:
        self.load("denied")
        denied, waiting = self.checkout(), self.checkout(wait=30)
        self.play()
        self.assertEqual(self.updates(denied), ["NO_SEATS"])
        self.assertEqual(waiting.updates.get(timeout=0), 1)
        self.release(self.held(waiting))
        self.play_to_the_end()

    def test_failover(self) -> None:
        self.load("failover")
        calls = [self.checkout(), self.checkout()]
        self.play()
        self.assertEqual([self.held(call).state for call in calls], ["holding", "holding"])
        self.play_to_the_end()

    def test_revoked(self) -> None:
        self.load("revoked")
        call = self.checkout()
        self.play()
        holding = self.held(call)
        self.assertEqual((holding.ended, holding.note), ("revoked", "maintenance tonight"))
        # Nothing is acknowledged before the program has stopped.
        self.assertEqual(self.lines[0]["client"]["t"], "acknowledge")
        self.release(holding)
        self.play_to_the_end()

    def test_metered(self) -> None:
        self.load("metered")
        ids = [line["client"]["consumption"] for line in self.lines if "consumption" in line.get("client", {})]
        used = self.call("consume", consumption=ids[0], feature="render", count=5)
        # In place of the first answer, the client learns that its session has ended.
        self.lines[3:6] = [{"link": 1, "server": {"t": "error", "id": 1, "code": "ENDED", "retryable": False}}]
        self.play()
        too_many = self.call("consume", consumption=ids[2], feature="render", count=96)
        self.play_to_the_end()
        [answer] = self.updates(used)
        assert isinstance(answer, dict)
        self.assertEqual((answer["consumption"]["left"], self.updates(too_many)), (95, ["USED_UP"]))

    def test_refused(self) -> None:
        """After its first connection the recorded client breaks the rules on purpose."""
        self.load("refused")
        call = self.checkout()
        self.play(link=1)
        self.assertEqual(self.updates(call), [])
        self.connect()
        self.assertEqual([(one["seq"], one["attempt"]) for one in self.session.outgoing()], [(1, 2)])
