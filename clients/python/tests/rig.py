"""A session on a clock that the test moves."""

from __future__ import annotations

import unittest
from pathlib import Path

from lic_client import LicenseError, Unavailable
from lic_client._calls import Call
from lic_client._encoding import Message, random_id
from lic_client._lease import Instant
from lic_client._seat import Holding
from lic_client._session import Session

CONVERSATIONS = Path(__file__).parents[3] / "packages/protocol/conversations"


class SessionCase(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.now = Instant(0, 1_800_000_000)
        self.session = Session({"user": "user of ws-17", "host": "ws-17"}, lambda: self.now, self.draw)
        self.calls = self.session.calls

    def draw(self, byte_count: int) -> str:
        return random_id(byte_count)

    def advance(self, seconds: float, asleep: float = 0) -> None:
        self.now = Instant(self.now.monotonic + seconds, self.now.wall + seconds + asleep)

    def call(self, kind: str, wait: float | None = None, **fields: object) -> Call:
        call = Call({"t": kind, **fields}, 10, None if wait is None else self.now.monotonic + wait)
        self.calls.add(call)
        return call

    def checkout(self, wait: float | None = None) -> Call:
        return self.call("checkout", wait, feature="compare", count=1)

    def release(self, holding: Holding) -> None:
        self.calls.release(holding, Call({}))

    def news(self, call: Call) -> list[int | str | Message]:
        """What the caller has been told since the last look. Errors are given by their codes."""
        self.calls.look(lambda: Unavailable("NO_SERVER", ""), self.session.is_bound)
        told = [call.news.get() for _ in range(call.news.qsize())]
        return [one.code if isinstance(one, LicenseError) else one for one in told]

    def held(self, call: Call) -> Holding:
        self.assertEqual(self.news(call)[-1:], [{}])
        assert call.holding is not None
        return call.holding
