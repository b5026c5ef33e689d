"""Reaches hosted seats, and proves the right to them (clients/README.md, The way to hosted seats)."""

from __future__ import annotations

import hmac
import re
from enum import Enum, auto
from functools import partial
from typing import Callable, Iterable, Sequence

from ._addresses import Address
from ._advice import SIGN_IN_ADVICE, inspection_advice
from ._encoding import Message, to_base64url
from ._link import Connection, Dialler, Link
from ._proxy import Proxy, choose_proxy
from ._server import as_failure
from .errors import LicenseError

# The other way is tried too if the first has not finished its TLS handshake after so long.
OTHER_WAY_S = 1


def access_proof(access: Message, nonce: str, certificate_sha256: str) -> str:
    """See docs/reference/protocol.md, Hosted seats."""
    text = "\n".join(["lic-access-v1", access["id"], nonce, certificate_sha256])
    return to_base64url(hmac.digest(access["secret"].encode(errors="replace"), text.encode(errors="replace"), "sha256"))


class Ways:
    """The proxy that an option has named, and which way a client tries first if only a variable names one."""

    def __init__(self, named: Proxy | None) -> None:
        self.named, self.prefers_direct = named, False


class Outcome(Enum):
    """How far the last connection to an address has come."""

    UNREACHED = auto()
    REACHED = auto()
    # It has finished its TLS handshake, and has ended or was given up without a message.
    CUT = auto()
    REFUSED = auto()


class HostedServers:
    """One key's servers at one list of addresses. For the client's thread."""

    def __init__(
        self,
        addresses: Sequence[Address],
        access: Message,
        ways: Ways,
        *,
        newest_access: Callable[[], Message | None],
        on_refusal: Callable[[], None],
    ) -> None:
        self._access, self.ways = access, ways
        self._newest_access = newest_access
        self._on_refusal = on_refusal
        self.choices = {one: choose_proxy(one, ways.named) for one in addresses}
        self.outcomes = dict.fromkeys(addresses, Outcome.UNREACHED)
        self.dials: set[_Dial] = set()
        self.failed_dials: set[Address] = set()

    def dialler(self, general: Dialler) -> Dialler:
        dialler = general._replace(connect=partial(_Dial, self, general), prove=self._prove)
        # A proxy resolves the servers' names.
        has_proxy = any(one.proxy for one in self.choices.values())
        return dialler._replace(prefetch=lambda _addresses: None) if has_proxy else dialler

    def poll(self, now: float) -> None:
        for dial in list(self.dials):
            dial.poll(now)

    def note_refusal(self, address: Address) -> None:
        self.outcomes[address] = Outcome.REFUSED
        self._on_refusal()

    @property
    def is_refused(self) -> bool:
        return Outcome.REFUSED in self.outcomes.values()

    @property
    def refusal_advice(self) -> str:
        """Only the hosted server knows which personal keys exist, so the service also accepts one that is lost."""
        if ".user-" in self._access["id"]:
            return (
                "Ask your administrator for a new personal key: "
                "your current key may have been lost when the server was restored from a backup."
            )
        return "Try again in a minute, and contact the vendor if the problem persists."

    def _first_with(self, outcome: Outcome) -> Address | None:
        return next((address for address, one in self.outcomes.items() if one is outcome), None)

    def advice(self, has_fresh_record: bool) -> str:
        """What could help a call that has found no server, or an empty text."""
        refused = self._first_with(Outcome.REFUSED) if has_fresh_record else None
        suspects = (one.address for one in self.dials if one.is_silent and not one.may_be_back)
        silent = None if self.is_refused else next(suspects, None)
        if address := self._first_with(Outcome.CUT) or silent:
            return f"{SIGN_IN_ADVICE} {inspection_advice(_domain_of(address))}"
        if refused:
            return inspection_advice(_domain_of(refused))
        if any(one.proxy for one in self.choices.values()) or set(self.outcomes.values()) != {Outcome.UNREACHED}:
            return ""
        return next((one.advice for one in self.choices.values() if one.advice), "")

    def _prove(self, nonce: str, certificate_sha256: str) -> Message:
        # Held seats continue with the access of a newer record.
        if (access := self._newest_access()) is not None:
            self._access = access
        return {"id": self._access["id"], "proof": access_proof(self._access, nonce, certificate_sha256)}


def _domain_of(address: Address) -> str:
    """The host without the customer's label."""
    return re.sub(r"^[A-Za-z0-9]{20}\.", "", address.host)


class _Dial:
    """The connection of a link. Of its ways, it keeps the one that is ready first."""

    def __init__(self, servers: HostedServers, dialler: Dialler, address: Address, link: Link) -> None:
        self._servers, self._dialler, self.address, self.link = servers, dialler, address, link
        choice = servers.choices[address]
        self._has_two_routes = choice.variable is not None
        self._untried = [choice.proxy, None] if self._has_two_routes else [choice.proxy]
        if servers.ways.prefers_direct:
            self._untried.reverse()
        self._began_at = dialler.clock().monotonic
        self._legs: list[_Leg] = []
        self._winner: _Leg | None = None
        self._has_message = False
        # It is the first connection after a failed dial, so a restarted server may be answering it.
        self.may_be_back = False
        servers.dials.add(self)
        self._try_next()

    @property
    def is_silent(self) -> bool:
        """Whether it has finished its TLS handshake, and has brought no message."""
        return self._winner is not None and not self._has_message and self.address.scheme == "tls"

    def send(self, payloads: Iterable[bytes]) -> None:
        if self._winner is not None:
            self._winner.connection.send(payloads)

    def close(self, is_orderly: bool) -> None:
        if self not in self._servers.dials:
            return
        self._servers.dials.remove(self)
        self._untried.clear()
        for leg in self._legs:
            leg.close(is_orderly)
        # A connection that the client ends just before its next refusal, or its first welcome, says nothing new.
        may_answer = self._servers.is_refused or self.may_be_back
        if self.is_silent and (self.link.failure or not may_answer):
            self._servers.outcomes[self.address] = Outcome.CUT

    def poll(self, now: float) -> None:
        if self._untried and now >= self._began_at + OTHER_WAY_S:
            self._try_next()

    def accepted(self) -> None:
        if self._servers.outcomes[self.address] is Outcome.UNREACHED:
            self._servers.outcomes[self.address] = Outcome.REACHED
        if self.link.accepted_at is None:
            self.link.accepted()

    def opened(self, winner: _Leg, certificate_sha256: str | None) -> None:
        self._winner = winner
        self.may_be_back = self.address in self._servers.failed_dials
        self._servers.failed_dials.discard(self.address)
        if self._has_two_routes:
            # Until a welcome says otherwise, this way may lead to a proxy that inspects TLS.
            self._servers.ways.prefers_direct = winner.proxy is not None
        self._untried.clear()
        for leg in self._legs:
            if leg is not winner:
                leg.close(is_orderly=True)
        # The other way may still have been waiting for the resolver.
        self.link.resolved()
        self.link.opened(certificate_sha256)

    def receive(self, leg: _Leg, payload: bytes) -> None:
        is_first, self._has_message = not self._has_message, True
        self.link.receive(payload)
        # The link has raised unless the first message is a verified welcome.
        if is_first:
            self._servers.outcomes = dict.fromkeys(self._servers.outcomes, Outcome.REACHED)
            if self._has_two_routes:
                self._servers.ways.prefers_direct = leg.proxy is None

    def failed(self, leg: _Leg, error: Exception) -> None:
        if self._untried:
            self._try_next()
        elif leg is self._winner or all(one.failure for one in self._legs):
            self._note(error)
            self.link.fail(error if leg is self._winner or not self._has_two_routes else self._both_causes())

    def _note(self, error: Exception) -> None:
        outcomes = self._servers.outcomes
        if self._winner is None:
            self._servers.failed_dials.add(self.address)
        if isinstance(error, LicenseError) and error.code == "ACCESS_REFUSED":
            self._servers.note_refusal(self.address)
        else:
            outcomes[self.address] = Outcome.UNREACHED if self.link.accepted_at is None else Outcome.REACHED

    def _both_causes(self) -> LicenseError:
        failures = {leg.proxy is None: as_failure(leg.failure) for leg in self._legs if leg.failure}
        direct, variable = failures[True], self._servers.choices[self.address].variable
        causes = f"through the proxy of {variable}, {failures[False].message}; directly, {direct.message}"
        return type(direct)("NO_SERVER", causes)

    def _try_next(self) -> None:
        self._legs.append(_Leg(self, self._dialler, self._untried.pop(0), self.address))


class _Leg:
    """One way of a dial. It reports nothing once it is closed."""

    def __init__(self, dial: _Dial, dialler: Dialler, proxy: Proxy | None, address: Address) -> None:
        self._dial, self.proxy, self._is_closed = dial, proxy, False
        self.failure: Exception | None = None
        assert dialler.connect_through is not None
        self.connection: Connection = dialler.connect_through(proxy, address, self)

    def close(self, is_orderly: bool) -> None:
        self._is_closed = True
        self.connection.close(is_orderly)

    def looking_up(self) -> None:
        if not self._is_closed:
            self._dial.link.looking_up()

    def resolved(self) -> None:
        if not self._is_closed:
            self._dial.link.resolved()

    def accepted(self) -> None:
        if not self._is_closed:
            self._dial.accepted()

    def opened(self, certificate_sha256: str | None) -> None:
        self._dial.opened(self, certificate_sha256)

    def receive(self, payload: bytes) -> None:
        self._dial.receive(self, payload)

    def fail(self, error: Exception) -> None:
        if not self._is_closed:
            self.failure = error
            # If this ends the link, the link closes first, since it knows whether an orderly end would release seats.
            self._dial.failed(self, error)
            self.close(is_orderly=True)
