"""A slow or dead resolver, and names with several addresses."""

from __future__ import annotations

import socket
import unittest
from contextlib import closing
from typing import Any
from unittest import mock

from lic_client._address_race import connect_to_first, interleaved
from lic_client._addresses import Address
from lic_client._encoding import random_id
from lic_client._fork_guard import ForkGuard
from lic_client._lease import Instant
from lic_client._link import LOOKUP_S_MAX, Dialler, Link
from lic_client._names import Names
from lic_client._servers import Servers

from .fixtures import ScriptedCase

ADDRESS = Address("tls", "lic1.test", 7411)
V4, V6 = socket.AF_INET, socket.AF_INET6


class Deadlines(ScriptedCase):
    def setUp(self) -> None:
        super().setUp()
        self.links: list[Link] = []
        dialler = Dialler(self.dial, mock.Mock(), self.instant, random_id, lambda *_: None)
        self.servers = Servers([ADDRESS], dialler, lambda *_: None)
        self.waiting = self.checkout()
        self.servers.search(self.instant().monotonic, True, 3)
        self.links[0].looking_up()

    def instant(self) -> Instant:
        return self.calls._clock()

    def dial(self, _address: Address, link: Link) -> Any:
        self.links.append(link)
        return mock.Mock()

    def waits_after(self, seconds: float) -> bool:
        self.advance(seconds)
        self.servers.poll(self.instant().monotonic, self.calls.blocked)
        self.calls.poll(
            self.instant().monotonic, lambda _: self.servers.failure(), False, resolved_at=self.servers.resolved_at
        )
        return self.waiting.updates.empty()

    def test_the_servers_have_the_whole_timeout_after_a_slow_lookup(self) -> None:
        self.assertTrue(self.waits_after(self.waiting.timeout_s + 5))
        self.links[0].resolved()
        self.assertEqual([self.waits_after(self.waiting.timeout_s - 1), self.waits_after(2)], [True, False])

    def test_a_quick_lookup_adds_no_time(self) -> None:
        self.advance(0.4)
        self.links[0].resolved()
        self.assertFalse(self.waits_after(self.waiting.timeout_s - 0.3))

    def test_a_lookup_that_hangs_is_limited_and_named(self) -> None:
        self.assertFalse(self.waits_after(self.waiting.timeout_s + LOOKUP_S_MAX))
        self.assertIn("DNS resolver", str(self.waiting.updates.get()))


class Addresses(unittest.TestCase):
    def test_an_answer_outlasts_a_failing_resolver_but_not_its_name(self) -> None:
        found = [(V4, 0, 0, "", ("127.0.0.1", 7411))]
        answers = [found, socket.gaierror(socket.EAI_AGAIN, "later"), socket.gaierror(socket.EAI_NONAME, "gone")]
        with closing(ForkGuard()) as guard, mock.patch("socket.getaddrinfo", side_effect=answers):
            with mock.patch("lic_client._names.WAIT_S", LOOKUP_S_MAX):
                names = Names(guard)
                for _ in range(2):
                    self.assertEqual(names.targets_of(ADDRESS, lambda: None), [(V4, ("127.0.0.1", 7411))])
                self.assertRaisesRegex(OSError, "does not resolve", names.targets_of, ADDRESS, lambda: None)

    def test_the_families_alternate(self) -> None:
        self.assertEqual([name for _, name in interleaved([(V6, "a"), (V6, "b"), (V6, "c"), (V4, "d")])], list("adbc"))

    def test_an_address_that_refuses_is_skipped(self) -> None:
        with closing(ForkGuard()) as guard, socket.create_server(("127.0.0.1", 0)) as server, socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            with connect_to_first([(V4, unused.getsockname()), (V4, server.getsockname())], guard) as connected:
                self.assertEqual(connected.getpeername(), server.getsockname())
