"""The messages of one connection, from the handshake on (docs/reference/protocol.md, Hello and welcome)."""

from __future__ import annotations

import json
import math
from typing import TYPE_CHECKING, Callable, Iterable, NamedTuple, Protocol

from ._addresses import Address
from ._encoding import Message, given
from ._issuer import Issuer
from ._lease import Clock
from ._messages import PROTOCOL, is_receipt, parse_message
from ._processes import has_process_ended
from ._trust import Trust
from ._version import __version__
from .errors import LicenseError

if TYPE_CHECKING:
    from ._proxy import Proxy

HANDSHAKE_S_MAX = 60
# How long a dial waits for the resolver: glibc asks three name servers twice, for 5 s each.
LOOKUP_S_MAX = 30
# A quicker lookup gives a call no further time.
SLOW_LOOKUP_S = 0.5
# A dial that no machine has accepted for this long may have gone into a dead network.
SWALLOWED_S = 1
# Further processes in a question of the leader are ignored.
PROCESSES_MAX = 32
# Every server refuses it, and stores nothing (docs/reference/protocol.md, Probing a connection).
PROBE = {"t": "heartbeat", "session": "A" * 22, "epoch": 1, "number": 2**31 - 1}


class Connection(Protocol):
    """It calls `accepted`, `opened` and `receive` of its link, in that order, and `fail` if anything goes wrong."""

    def send(self, payloads: Iterable[bytes]) -> None:
        """Sends each as a message, without blocking."""

    def close(self, is_orderly: bool) -> None:
        """Ends the connection in order, or resets it. Idempotent."""


class Listener(Protocol):
    """What a connection reports to: a link, or one of several ways to a link's address. `Link` describes the calls."""

    def looking_up(self) -> None:
        """The resolver is asked."""

    def resolved(self) -> None:
        """The resolver has answered."""

    def accepted(self) -> None:
        """The address is reached."""

    def opened(self, certificate_sha256: str | None) -> None:
        """Messages can be sent."""

    def receive(self, payload: bytes) -> None:
        """A message has arrived."""

    def fail(self, error: Exception) -> None:
        """The listener closes the connection."""


class Dialler(NamedTuple):
    """What all links of a client share."""

    connect: Callable[[Address, Link], Connection]
    trust: Trust
    clock: Clock
    random_id: Callable[[int], str]
    log: Callable[[int, str], None]
    # Looks names up in the background.
    prefetch: Callable[[Iterable[Address]], None] = lambda _addresses: None
    # Connects through this proxy in place of the client's, or directly. A virtual network has no proxies.
    connect_through: Callable[[Proxy | None, Address, Listener], Connection] | None = None
    # For hosted seats: returns the `access` of a hello from its nonce and the hash of the certificate.
    prove: Callable[[str, str], Message] | None = None
    # Returns the `process` of a hello, if there is one.
    own_process: Callable[[], Message | None] = lambda: None


class Link:
    """It dials immediately, and passes the verified welcome and all later messages to `on_message`.

    Whatever a server sends or fails to send, the link closes and has a `failure`.
    """

    # Set with `welcome`.
    issuer: Issuer

    def __init__(self, dialler: Dialler, address: Address, on_message: Callable[[Link, Message], None]) -> None:
        self._dialler, self.address, self._on_message = dialler, address, on_message
        # Monotonic times.
        self.dialled_at = dialler.clock().monotonic
        self.accepted_at: float | None = None
        self.welcomed_at = self.heard_at = -math.inf
        # When a probe was sent that no message has followed.
        self.probed_at = math.inf
        # The end of a slow lookup.
        self.resolved_at = -math.inf
        self.is_looking_up = False
        # Empty until the server is trusted.
        self.welcome: Message = {}
        # The newest `control` message, or the welcome: state, term and the leader.
        self.view: Message = {}
        self.has_carried_session = False
        self.failure: Exception | None = None
        self._nonce = dialler.random_id(32)
        self._certificate_sha256: str | None = None
        self._has_named_process = False
        self._connection = dialler.connect(address, self)

    @property
    def is_in_control(self) -> bool:
        return self.view.get("state") == "in-control"

    @property
    def leader_name(self) -> str:
        """For a link to the leader, or to a standby that relays to it."""
        leader = None if self.is_in_control else self.view["control"]
        return str((leader or {}).get("name", self.welcome["server"]["name"]))

    def is_swallowed(self, now: float) -> bool:
        return self.accepted_at is None and not self.is_looking_up and now >= self.dialled_at + SWALLOWED_S

    def send(self, *messages: Message) -> None:
        self._connection.send(json.dumps(message, separators=(",", ":")).encode() for message in messages)

    def probe(self) -> None:
        self.probed_at = self._dialler.clock().monotonic
        self.send(PROBE)

    def check_timeout(self, now: float) -> None:
        if not self.welcome and now > self.dialled_at + HANDSHAKE_S_MAX:
            self.fail(TimeoutError())

    def close(self) -> None:
        # An orderly end would release seats (guarantee L6 Release on disconnect).
        self._connection.close(is_orderly=not self.has_carried_session)

    def fail(self, error: Exception) -> None:
        self.failure = self.failure or error
        self.close()

    def looking_up(self) -> None:
        """The connection waits for the resolver, and limits that wait itself."""
        self.is_looking_up = True

    def resolved(self) -> None:
        """The server's time begins after a slow lookup."""
        now = self._dialler.clock().monotonic
        if self.is_looking_up and now >= self.dialled_at + SLOW_LOOKUP_S:
            self.dialled_at = self.resolved_at = now
        self.is_looking_up = False

    def accepted(self) -> None:
        self.accepted_at = self._dialler.clock().monotonic

    def opened(self, certificate_sha256: str | None) -> None:
        """Messages can be sent from here on. A connection without TLS has no certificate."""
        self._certificate_sha256 = certificate_sha256
        hello = {"t": "hello", "protocol": {"min": PROTOCOL, "max": PROTOCOL}, "agent": f"lic-python {__version__}"}
        trust, prove = self._dialler.trust, self._dialler.prove
        access = prove(self._nonce, certificate_sha256) if prove and certificate_sha256 else None
        process = self._dialler.own_process()
        self._has_named_process = process is not None
        optional = given(licenseHash=trust.license_hash, receipt=trust.receipt, access=access, process=process)
        self.send({**hello, "nonce": self._nonce, "relay": True, "patient": True, **optional})

    def receive(self, payload: bytes) -> None:
        """Raises if the server can't be used any more."""
        message = parse_message(payload)
        self.heard_at, self.probed_at = self._dialler.clock().monotonic, math.inf
        if not self.welcome:
            self._check_welcome(message)
        elif message["t"] == "control":
            self.view = message
        elif message["t"] == "welcome" or (message["t"] == "heartbeatRefused" and message["number"] == PROBE["number"]):
            return
        elif message["t"] == "checkProcesses":
            # The question is not passed on, since it answers no request.
            self._check_processes(message)
            return
        elif is_receipt(message.get("receipt")):
            self._dialler.trust.receipt = message["receipt"]
        self._on_message(self, message)

    def _check_processes(self, question: Message) -> None:
        if self._has_named_process:
            ended = [pid for pid in question["ids"][:PROCESSES_MAX] if has_process_ended(pid)]
            self.send({"t": "processesEnded", "number": question["number"], "ids": ended})

    def _check_welcome(self, answer: Message) -> None:
        if answer["t"] == "error":
            raise LicenseError(answer["code"], answer["message"])
        if answer["t"] != "welcome":
            raise ValueError("not a welcome")
        self.issuer = self._dialler.trust.check(answer, self._nonce, self._certificate_sha256)
        if answer.get("bookings") is not True:
            why = "it is too old for this product, so ask its administrator to upgrade it"
            raise LicenseError("PROTOCOL_UNSUPPORTED", why)
        self.welcome = self.view = answer
        self.welcomed_at = self._dialler.clock().monotonic
