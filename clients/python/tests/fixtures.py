"""A session on a clock that the test moves."""

from __future__ import annotations

import unittest
from pathlib import Path
from typing import Any, Callable, Sequence

from lic_client import LicenseError, Unavailable
from lic_client._call import Call
from lic_client._encoding import Message, random_id
from lic_client._entitlements import entitlements_of
from lic_client._held import Held
from lic_client._issuer import Issuer, License
from lic_client._lease import Instant
from lic_client._seat import Holding
from lic_client._session import Session

CONVERSATIONS = Path(__file__).parents[3] / "packages/protocol/conversations"
SEAT: Message = {"feature": "compare", "version": "12.0", "count": 1}
GRANT: Message = {**SEAT, "id": "g1", "leaseMs": 60_000, "state": "active", "checkoutSeq": 1}


def license_of(key: str = "key", **terms: object) -> License:
    """Two seats of "compare" 12.0 for the server with this key, or what `terms` say."""
    feature = {"name": "compare", "version": "12.0", "count": 2, **terms}
    entitlements = entitlements_of([{"id": key, "licensee": "Contoso", "features": [feature]}])
    return License(key, frozenset([key]), frozenset([key]), frozenset(), entitlements)


class DirectOwner:
    """The owner of seats in a test that has no threads."""

    is_forked = False

    def __init__(self, release: Callable[[Any, Call], None]) -> None:
        self._release = release

    def release(self, holdings: Sequence[Held]) -> None:
        for holding in holdings:
            self._release(holding, Call({}))

    def wake(self) -> None:
        pass


class SessionCase(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.now = Instant(0, 1_800_000_000)
        self.session = Session({"user": "user of ws-17", "host": "ws-17"}, lambda: self.now, self.generate_id)
        self.calls = self.session.calls
        self.connect()

    def connect(self, key: str = "key", **terms: object) -> None:
        license = license_of(key, **terms)
        self.verified = {license.hash: license}
        self.issuer = Issuer(key, license, self.verified)
        self.session.connected({"settings": {"leaseMs": 60_000}}, self.issuer)

    def generate_id(self, byte_count: int) -> str:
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

    def poll(self) -> None:
        self.calls.poll(self.now.monotonic, lambda _: Unavailable("NO_SERVER", ""), self.session.is_bound)

    def updates(self, call: Call) -> list[int | str | Message]:
        """The caller's updates since the last call. Errors are given by their codes."""
        self.poll()
        updates = [call.updates.get() for _ in range(call.updates.qsize())]
        return [one.code if isinstance(one, LicenseError) else one for one in updates]

    def held(self, call: Call) -> Holding:
        self.assertEqual(self.updates(call)[-1:], [{}])
        return call.holdings[0]


class ScriptedCase(SessionCase):
    """The test plays the server."""

    def sent(self, kind: str) -> Message:
        [self.last] = self.session.outgoing()
        self.assertEqual(self.last["t"], kind)
        return self.last

    def answer(self, kind: str, **fields: object) -> None:
        marks = {name: self.last[name] for name in ("id", "seq", "number") if name in self.last}
        self.notify(kind, **{**marks, **fields})

    def notify(self, kind: str, **fields: object) -> None:
        self.session.receive({"t": kind, "epoch": 1, "licenseHash": self.issuer.key, **fields})

    def refuse(self, code: str, retryable: bool = False) -> None:
        self.answer("error", code=code, message="", retryable=retryable)

    def beat(self, **fields: object) -> None:
        self.sent("heartbeat")
        self.answer("heartbeatAnswer", **{"leaseMs": 60_000, "ending": [], **fields})

    def resume(self, **fields: object) -> None:
        self.session.unbind()
        self.sent("resume")
        self.answer("resumed", **{"epoch": 2, "grants": [], "queue": [], "ended": [], **fields})
        self.poll()

    def take(self, answer_after: float = 0) -> Holding:
        call = self.checkout()
        self.sent("checkout")
        self.advance(answer_after)
        self.answer("granted", grant=GRANT)
        return self.held(call)

    def queue(self) -> Call:
        call = self.checkout(wait=100)
        self.sent("checkout")
        self.answer("queued", place={"position": 3})
        self.assertEqual(self.updates(call), [3])
        self.beat(leaseMs=10_000)
        return call
