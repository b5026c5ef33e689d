"""The work for one operation does not grow with the number of other operations. It is counted in lines of Python."""

from __future__ import annotations

import json
import sys
import unittest
from collections import deque
from contextlib import closing
from typing import Any, Callable, Iterable

from lic_client import Seat, Seats
from lic_client._addresses import Address, parse_addresses
from lic_client._call import TIMEOUT_S, Call
from lic_client._encoding import Message, random_id
from lic_client._lease import Instant
from lic_client._link import Dialler, Link
from lic_client._router import Router, Routing
from lic_client._session import Session
from lic_client._settings import Setting, Site
from lic_client._sources import Sources
from lic_client._trust import Trust

from .fake_server import VENDOR, FakeServer, hash_of, license_file
from .fixtures import DirectOwner

FEW, MANY = 10, 200


class Service:
    """A client on virtual time, and its connection to a fake server. Each operation has a user of its own."""

    def __init__(self, server: FakeServer) -> None:
        self._server, self._now_s, self._users = server, 0.0, 0
        self._license_hash = hash_of(*server.files)
        self._arrivals: deque[Callable[[], None]] = deque()
        self._queue: deque[Message] = deque()
        server.in_welcome = {"holderFields": True}
        server.handlers.update(checkout=self._checkout, resume=self._resume)
        session = Session({"user": "service", "host": "pod"}, self._now, random_id)
        dialler = Dialler(self._connect, Trust(VENDOR.public), self._now, random_id, lambda *_: None)
        sources = Sources(Site([Setting(addresses=parse_addresses([server.address]))]))
        self._router = Router(dialler, Routing(sources, lambda: session, retakes=True))
        self.seats: deque[Seat] = deque()
        self._waiting: deque[Call] = deque()

    def hold(self) -> None:
        self._hand_out(self._call(None))

    def wait(self) -> None:
        self._waiting.append(self._call(self._now_s + 3600))

    def operate(self) -> None:
        """Does each thing once, and leaves as many operations as before."""
        self.hold()
        self.wait()
        granted = {**self._server.grant(self._queue.popleft()), "licenseHash": self._license_hash}
        self._deliver(granted)
        self._settle()
        self._hand_out(self._waiting.popleft())
        for _ in range(2):
            self.seats.popleft().checkin()
        self._router.abandon(self._call(self._now_s + 3600))
        self._queue.pop()
        self._now_s += 16
        self._settle()

    def fail_over(self) -> None:
        self._link.fail(ConnectionResetError())
        for _ in range(2):
            self._now_s += 1
            self._settle()
        assert self._link.failure is None and all(seat.holds for seat in self.seats)

    def send(self, payloads: Iterable[bytes]) -> None:
        for payload in payloads:
            self._deliver(self._server.respond(json.loads(payload)))

    def close(self, is_orderly: bool) -> None:
        pass

    def _now(self) -> Instant:
        return Instant(self._now_s, 1_800_000_000 + self._now_s)

    def _connect(self, _address: Address, link: Link) -> Service:
        self._link = link
        self._arrivals.extend((link.accepted, lambda: link.opened(None)))
        return self

    def _checkout(self, request: Message) -> Message:
        if "waitMs" not in request:
            return self._server.grant(request)
        self._queue.append(request)
        return {"t": "queued", "place": {"position": len(self._queue)}}

    def _resume(self, _request: Message) -> Message:
        queue = [{"checkoutSeq": one["seq"]} for one in self._queue]
        return {"t": "resumed", "grants": list(self._server.grants.values()), "queue": queue, "ended": []}

    def _deliver(self, message: Message) -> None:
        self._arrivals.append(lambda: self._link.receive(json.dumps(message).encode()))

    def _call(self, wait_until: float | None) -> Call:
        self._users += 1
        call = Call(
            {"t": "checkout", "feature": "compare", "count": 1, "user": f"u{self._users}"}, TIMEOUT_S, wait_until
        )
        self._router.add(call)
        self._settle()
        return call

    def _hand_out(self, call: Call) -> None:
        self.seats.append(Seat(call.seats[0], DirectOwner(self._router.release)))
        self._router.watchers.add(Seats([self.seats[-1]]), lambda _: None)

    def _settle(self) -> None:
        self._router.step()
        while self._arrivals:
            self._arrivals.popleft()()
            self._router.step()


def lines_run_by(job: Callable[[], None]) -> int:
    lines = 0

    def trace(frame: Any, event: str, _argument: object) -> Any:
        nonlocal lines
        lines += event == "line"
        # The signature of a welcome takes far more lines than everything else.
        return None if frame.f_code.co_filename.endswith("_ed25519.py") else trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        job()
    finally:
        sys.settrace(before)
    return lines


class Scale(unittest.TestCase):
    def lines_with(self, operations: int) -> tuple[int, int]:
        """Those of an operation and of a failover, with so many operations held and as many queued."""
        with closing(FakeServer(license_file(count=100_000, named={}))) as server:
            service = Service(server)
            for _ in range(operations):
                service.hold()
                service.wait()
            service.operate()
            return lines_run_by(service.operate), lines_run_by(service.fail_over)

    def test_an_operation_takes_constant_time_and_a_resume_linear_time(self) -> None:
        few_operation, few_failover = self.lines_with(FEW)
        many_operation, many_failover = self.lines_with(MANY)
        self.assertLess(many_operation, few_operation + MANY)
        self.assertLess(many_failover / MANY, few_failover / FEW)
