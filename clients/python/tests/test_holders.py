"""`user`, `project` and `label` in the public interfaces. The shared scenarios have the rules of the protocol."""

from __future__ import annotations

import asyncio
import json
import time
from contextlib import closing
from functools import partial
from typing import Any, Callable

from lic_client import AsyncClient, Denied, InvalidArgument, LicenseError
from lic_client._encoding import Message
from lic_client._lease import Instant

from .desktop import START_S, DesktopCase, local
from .fake_server import FakeServer, borrow_token, license_file

HOLDER: dict[str, Any] = {"user": "bob", "project": "apollo", "label": "trace-1"}
RENDER = {"name": "render", "count": 10, "metered": "once"}


class Holders(DesktopCase):
    def setUp(self) -> None:
        super().setUp()
        self.began_at = time.monotonic()

    def clock(self) -> Instant:
        elapsed_s = time.monotonic() - self.began_at
        return Instant(elapsed_s, START_S + elapsed_s)

    def serve(self, has_holder_fields: bool = True, **merge: object) -> FakeServer:
        file = license_file(RENDER, {"name": "merge", "count": 9, **merge}, count=9)
        server = self.cleanups.enter_context(closing(FakeServer(file)))
        server.in_welcome = {"holderFields": has_holder_fields}

        def grant_all(request: Message) -> Message:
            more = [{**item, "seq": request["seq"] + at} for at, item in enumerate(request.get("more", ()), 1)]
            return {**server.grant(request), "more": [server.grant(item)["grant"] for item in more]}

        server.handlers["checkout"] = grant_all
        return server

    def assert_received(self, server: FakeServer) -> None:
        for kind in ("checkout", "checkout", "consume"):
            request = server.next(kind)
            self.assertEqual({name: request.get(name) for name in HOLDER}, HOLDER)

    def test_each_blocking_call_sends_them(self) -> None:
        client = self.client([(server := self.serve()).address])
        client.seat("compare", **HOLDER)
        client.seats(["compare", "merge"], **HOLDER)
        client.consume("render", **HOLDER)
        self.assert_received(server)

    def test_each_call_for_asyncio_sends_them(self) -> None:
        async def work(client: AsyncClient) -> None:
            async with client.seat("compare", **HOLDER), client.seats(["compare", "merge"], **HOLDER):
                await client.consume("render", **HOLDER)

        asyncio.run(work(AsyncClient(self.client([(server := self.serve()).address]))))
        self.assert_received(server)

    def test_their_lengths_are_those_of_the_protocol(self) -> None:
        client = self.client([self.serve().address])
        calls: list[Callable[..., object]] = [
            partial(client.seat, "compare"),
            partial(client.seats, ["compare"]),
            partial(client.consume, "render"),
        ]
        wrong: dict[str, list[object]] = {
            "user": ["", "u" * 129, 7],
            "project": ["", "p" * 129],
            "label": ["l" * 257, "\N{ROCKET}" * 129, b"trace"],
        }
        for call in calls:
            call(user="u" * 128, project="p" * 128, label="\N{ROCKET}" * 128)
            for argument, values in wrong.items():
                for value in values:
                    self.assertRaisesRegex(InvalidArgument, f'^"{argument}" ', call, **{argument: value})

    def test_each_feature_of_a_checkout_is_checked_for_its_user(self) -> None:
        client = self.client([self.serve(count=2, named={}, sharersMax=1).address])
        for user in ("ann", "bob"):
            client.seats(["compare", "merge"], user=user)
        self.assertRaisesRegex(Denied, "NOT_COVERED", client.seats, ["compare", "merge"], user="cy")

    def test_each_feature_is_taken_again_for_its_holder(self) -> None:
        client = self.client([(server := self.serve()).address], retake=True)
        client.seats(["compare", "merge"], **HOLDER)
        server.next("checkout")
        server.grants.clear()
        server.disconnect()
        again = [server.next("checkout") for _ in range(2)]
        self.assertEqual({(one["feature"], one["user"]) for one in again}, {("compare", "bob"), ("merge", "bob")})

    def test_old_servers_lead_to_neither_the_trial_nor_a_borrow(self) -> None:
        token = borrow_token("id", START_S, {"longestSeconds": 3600, "countMax": 1})
        borrow = self.write("compare.borrow", json.dumps({"token": token, "markMs": 0}))
        client = self.client([self.serve(False).address], host="desk", trial=local(id="TRIAL", days=30))
        with self.assertRaises(LicenseError) as raised:
            client.seat("compare", user="bob", or_borrowed=borrow)
        self.assertEqual(raised.exception.code, "UPGRADE_REQUIRED")
        self.assertEqual(client.seat("compare", label="trace-1").source.kind, "server")

    def test_a_local_license_ignores_them(self) -> None:
        client = self.client(trial=local(id="TRIAL", days=30))
        self.assertEqual(client.seat("compare", **HOLDER).source.kind, "trial")
