"""Dials the servers, and chooses among them (docs/reference/protocol.md, Control moves)."""

from __future__ import annotations

import math
from contextlib import suppress
from functools import partial
from typing import Callable, Sequence

from ._addresses import Address, parse_address
from ._advice import SIGN_IN_ADVICE, stall_advice
from ._blocked_time import BlockedTime
from ._encoding import Message
from ._fetch import Fetch
from ._link import Dialler, Link
from ._log import DEBUG, TRACE
from ._second_dial import SecondDial
from ._server import Server
from .errors import InvalidArgument, LicenseError, NotTrusted, Unavailable

# The delay before the next server is dialled, while a dial is not accepted.
STAGGER_S = 0.05
# While a call waits, the pause before an address is dialled again stays this short.
REDIAL_S_URGENT = 1
# A client that is lost dials each address this often, so that no 10 s pass without a new dial.
LOST_REDIAL_S = 9
# Further addresses that servers name are ignored.
ADDRESSES_MAX = 256
PERMANENT_FAILURES = ("SERVER_NOT_TRUSTED", "PROTOCOL_UNSUPPORTED")


class Servers:
    def __init__(self, addresses: list[Address], dialler: Dialler, on_message: Callable[[Link, Message], None]) -> None:
        self._servers = {address: Server(address) for address in addresses}
        # Servers name further addresses. A client that was given only TLS addresses dials no plain one.
        self._schemes = {"tls"} | {address.scheme for address in addresses}
        self._dialler, self._on_message = dialler, on_message
        self._leader_addresses: list[Address] = []
        # One address of each server, for `dial_in_parallel`.
        self._picked: list[Server] = []
        self._second = SecondDial()
        self._resolved_at = -math.inf

    @property
    def links(self) -> list[Link]:
        return [server.trusted for server in self._servers.values() if server.trusted is not None]

    @property
    def all_failed_at(self) -> float:
        """Every address has failed at this time or later, and none has sent a welcome since."""
        return min((server.failed_at for server in self._servers.values()), default=-math.inf)

    @property
    def is_busy(self) -> bool:
        """Whether a dial or a fetch is pending, or `poll` has a failure to handle."""
        return any(
            server.link is not None and (server.fetch or server.second or server.link.failure or not server.trusted)
            for server in self._servers.values()
        )

    @property
    def welcomed_at(self) -> float:
        """When a leader has last sent its welcome. Infinite while a server that has accepted a dial owes one."""
        if any(one.link and one.link.accepted_at is not None and not one.trusted for one in self._servers.values()):
            return math.inf
        return max((link.welcomed_at for link in self.links if link.is_in_control), default=-math.inf)

    @property
    def _silent(self) -> list[Link]:
        """The links that owe a welcome. None counts while a server is connected, which will name the leader."""
        links = (server.link for server in self._servers.values())
        return [] if self.links else [link for link in links if link is not None and link.accepted_at is not None]

    @property
    def resolved_at(self) -> float:
        """When the last slow lookup has ended. Infinite while an address that has not failed waits for the resolver."""
        if any(one.link and one.link.is_looking_up and one.failure is None for one in self._servers.values()):
            return math.inf
        return self._resolved_at

    def poll(self, now: float, blocked: BlockedTime) -> None:
        """Handles the links that have failed, and the fetches that have an answer."""
        for server in self._servers.values():
            server.review_second()
            if server.link is None:
                continue
            self._resolved_at = max(self._resolved_at, server.link.resolved_at)
            server.link.check_timeout(now - blocked.extension_s(server.link.dialled_at))
            if server.link.failure is not None:
                self._dialler.log(DEBUG, f"{server.address}: {server.link.failure!r}")
                server.fail(server.link, server.link.failure, now)
            elif server.fetch is not None and server.fetch.poll(now):
                server.fetch = None
        self._second.review(self._silent)

    def best(self, current: Link | None, may_relay: bool) -> Link | None:
        """The leader with the highest term, else a standby that relays to it."""
        usable = [link for link in self.links if link.is_in_control or (may_relay and link.view.get("relays"))]
        if not usable:
            return None
        return max(
            usable,
            key=lambda link: (link.view["term"], link.is_in_control, link is current, not link.view.get("avoid")),
        )

    def is_confirmed(self, leader: Link) -> bool:
        """Whether another server says that this one is still in control. That server will also announce a change."""
        views = (link.view for link in self.links if link is not leader and link.view["term"] == leader.view["term"])
        return any((view.get("control") or {}).get("key") == leader.issuer.key for view in views)

    def search(self, now: float, is_urgent: bool, handshake_wait_s: float) -> None:
        """Dials the next address, if that is due. A server that has accepted a dial gets `handshake_wait_s`."""
        self._dial_next(now, is_urgent, handshake_wait_s)
        if first := self._second.take_due(self._silent, now, handshake_wait_s):
            for server in self._servers.values():
                server.close_second()
            self._dial(self._servers[first.address], now)

    def dial_in_parallel(self, now: float) -> None:
        """Dials one address of each server, without waiting for other dials."""
        for server in self._picked:
            if server.link is None and now >= server.failed_at + min(server.pause_s, REDIAL_S_URGENT):
                self._dial(server, now)

    def redial(self, now: float, since: float, kept: Sequence[Link]) -> None:
        """For a client that is lost, or will be soon. Its earlier dials may have gone into a network that it left."""
        for server in self._servers.values():
            if now >= max(server.dialled_at, since) + LOST_REDIAL_S and server.link not in kept:
                self._dial(server, now)

    def reset_backoff(self) -> None:
        for server in self._servers.values():
            server.pause_s = 0

    def cancel_swallowed_dials(self, now: float) -> None:
        """The search dials their addresses again, since the network may work by now."""
        self._second.hurry()
        for server in self._servers.values():
            server.cancel_swallowed_dials(now)

    def detach(self, link: Link) -> None:
        """Leaves an open link to the caller. Its address counts as not connected, and is dialled again."""
        server = self._servers[link.address]
        server.link = None
        server.close()
        server.may_be_frozen = True
        server.silent_term = link.view["term"] if link.is_in_control else None

    def attach(self, link: Link) -> None:
        """Takes back a detached link that has answered after all."""
        server = self._servers[link.address]
        server.close()
        server.link = link
        server.note_answer()

    def _dial_next(self, now: float, is_urgent: bool, handshake_wait_s: float) -> None:
        servers = self._servers.values()
        for dial in (server.link for server in servers if server.link and not server.trusted):
            if now < (dial.dialled_at + STAGGER_S if dial.accepted_at is None else dial.accepted_at + handshake_wait_s):
                return
        pause_s_max = REDIAL_S_URGENT if is_urgent else math.inf
        due = [one for one in servers if one.link is None and now >= one.failed_at + min(one.pause_s, pause_s_max)]
        if not is_urgent:
            # The long wait for a frozen server would leave the others too little of the lease.
            due = [one for one in due if not one.may_be_frozen] or due
        if due:
            self._dial(min(due, key=lambda one: (one.failed_at, one.address not in self._leader_addresses)), now)

    def _dial(self, server: Server, now: float) -> None:
        server.close_second()
        server.dialled_at = now
        link = Link(self._dialler, server.address, partial(self._read, server))
        if server.link is None:
            server.link = link
        else:
            server.second = link

    def fetch_licenses(self, now: float) -> None:
        """Begins the fetches that checks are waiting for."""
        for server in self._servers.values():
            link = server.trusted
            if link is not None and server.fetch is None and link.issuer.fetch_wanted > link.issuer.fetch_done:
                server.fetch = Fetch(self._dialler, server.address, link, now)
                server.fetch.poll(now)

    def drop(self, is_dropped: Callable[[Link], bool]) -> None:
        """Closes the links and dials that `is_dropped` selects."""
        for server in self._servers.values():
            if server.link is not None and is_dropped(server.link):
                server.close()
        self._second.review(self._silent)

    def has_failed_permanently(self, now: float) -> bool:
        """Whether every address has just failed in a way that waiting does not change."""
        return all(
            server.failure is not None
            and server.failure.code in PERMANENT_FAILURES
            and now < server.failed_at + 2 * REDIAL_S_URGENT
            for server in self._servers.values()
        )

    def failure(self, silent: Link | None = None, waited_s: float | None = None) -> LicenseError:
        """Why a call has no answer, with the state of each address. The `silent` link says nothing about its server.

        A call whose time is over passes `waited_s`, and also blames the handshakes that are pending.
        """
        is_hosted = self._dialler.prove is not None
        answering = self._answering(silent)
        states = {str(server.address): _state_of(server, is_hosted) for server in self._servers.values()}
        states.update({str(link.address): "no answer" for link in self.links if link not in answering})
        stalled = [server for server in self._servers.values() if waited_s is not None and server.is_stalled]
        states.update({str(server.address): "accepted the connection, but did not answer" for server in stalled})
        tried = "; ".join(f"{address}: {state}" for address, state in states.items())
        details: Message = {"servers": states}
        if answering and is_hosted:
            # The customer of hosted seats has no triad to repair.
            return Unavailable("NO_SERVER", f"The license server did not answer in time. {tried}", details)
        if any(link.is_in_control for link in answering):
            return Unavailable("TIMEOUT", f"The license server did not answer in time. {tried}", details)
        if answering:
            return Unavailable("NO_QUORUM", f"The license servers have no leader. {tried}", details)
        failures = (server.failure for server in self._servers.values())
        if vendors := [one.details.get("vendor") for one in failures if isinstance(one, NotTrusted)]:
            details["vendors"] = vendors
        refusals = {
            str(server.address): server.failure
            for server in self._servers.values()
            if server.failure is not None and server.failure.code in PERMANENT_FAILURES
        }
        if refusals:
            return _refusal_of(refusals, states, details)
        unconnected = [server for server in self._servers.values() if server.trusted is None]
        if unconnected and all(server.has_other_protocol for server in unconnected):
            tried += f". {SIGN_IN_ADVICE}"
        if stalled and waited_s is not None:
            tried = f"{stall_advice(waited_s)} {tried}"
        return Unavailable("NO_SERVER", f"No license server could be reached. {tried}", details)

    def _answering(self, silent: Link | None) -> list[Link]:
        """Standbys owe no answer, so the connections to those of a silent leader may be dead too."""
        silent_terms = {server.silent_term for server in self._servers.values()}
        if silent is not None and silent.is_in_control:
            silent_terms.add(silent.view["term"])

        def may_be_dead(link: Link) -> bool:
            return link is silent or (link.view["state"] == "standby" and link.view["term"] in silent_terms)

        return [link for link in self.links if not may_be_dead(link)]

    def _read(self, server: Server, link: Link, message: Message) -> None:
        if link is server.link:
            server.close_second()
        if message["t"] == "welcome":
            self._dialler.log(TRACE, f"connected to {server.address}")
            server.note_answer()
            self._learn_servers(server, message)
            # The resolver may be down at a failover.
            self._dialler.prefetch(self._servers)
        if message["t"] in ("welcome", "control") and message["control"] is not None:
            self._leader_addresses = self._learn(message["control"])
        self._on_message(link, message)

    def _learn_servers(self, own: Server, welcome: Message) -> None:
        """Also picks an address for each server. One that the welcome does not list counts as a server of its own."""
        keys = {address: hint["key"] for hint in welcome["servers"] for address in self._learn(hint)}
        keys[own.address] = welcome["server"]["key"]
        picked: dict[str | Address, Server] = {}
        for server in (own, *self._servers.values()):
            picked.setdefault(keys.get(server.address, server.address), server)
        self._picked = list(picked.values())[: len(welcome["servers"])]

    def _learn(self, hint: Message) -> list[Address]:
        addresses: list[Address] = []
        # Only the record has the present addresses of hosted seats.
        for text in hint["addresses"] if self._dialler.prove is None else ():
            with suppress(InvalidArgument):
                address = parse_address(text)
                if address.scheme in self._schemes and (address in self._servers or len(self._servers) < ADDRESSES_MAX):
                    addresses.append(address)
                    self._servers.setdefault(address, Server(address))
        return addresses


def _refusal_of(refusals: dict[str, LicenseError], states: dict[str, str], details: Message) -> LicenseError:
    """The servers that have responded come first, as the likely cause. If all have, the first stands for the others."""
    first = next(iter(refusals.values()))
    refused = [f"{address}: {failure.message}" for address, failure in refusals.items()]
    unreached = "; ".join(f"{address}: {state}" for address, state in states.items() if address not in refusals)
    if not unreached:
        return type(first)(first.code, refused[0], details)
    message = " ".join([*refused, f"No other license server could be reached. Tried {unreached}"])
    return type(first)(first.code, message, details)


def _state_of(server: Server, is_hosted: bool) -> str:
    if server.trusted is not None and is_hosted:
        return "no answer" if server.trusted.is_in_control else "it is not ready"
    if server.trusted is not None:
        return str(server.trusted.view["state"])
    if server.failure is None and server.link is not None and server.link.is_looking_up:
        return "the DNS resolver did not respond; check this machine's name servers"
    return "no answer" if server.failure is None else server.failure.message
