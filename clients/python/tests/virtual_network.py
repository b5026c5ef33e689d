"""The servers of a shared scenario (packages/protocol/scenarios/README.md)."""

from __future__ import annotations

import json
from collections import deque
from functools import partial
from typing import Callable, Iterable

from lic_client._addresses import Address, parse_addresses
from lic_client._encoding import Message
from lic_client._link import Link
from lic_client._server import OtherProtocol


class VirtualNetwork:
    def __init__(self, setup: Message, observe: Callable[[Message], None]) -> None:
        self.addresses, self.observe = parse_addresses(setup["servers"]), observe
        self.certificate_sha256: str = setup["certificateSha256"]
        self.modes: dict[int, str] = {}
        self.connections: list[VirtualConnection] = []
        # What reaches the client before its next step.
        self.arrivals: deque[Callable[[], None]] = deque()

    def connect(self, address: Address, link: Link) -> VirtualConnection:
        connection = VirtualConnection(self, link, self.addresses.index(address) + 1)
        self.connections.append(connection)
        connection.observe({"t": "dial"})
        outcomes = {
            "accept": connection.accept,
            "refuse": connection.reset,
            "ignore": lambda: None,
            "loginPage": connection.show_login_page,
        }
        self.arrivals.append(outcomes[self.modes.get(connection.server, "refuse")])
        return connection

    def send(self, link: int, message: Message) -> None:
        self.arrivals.append(partial(self.connections[link - 1].deliver, message))


class VirtualConnection:
    def __init__(self, network: VirtualNetwork, link: Link, server: int) -> None:
        self._network, self._link, self.server = network, link, server
        self._number = len(network.connections) + 1
        self._state = "dialling"

    def observe(self, observation: Message) -> None:
        self._network.observe({**observation, "server": self.server, "link": self._number})

    def send(self, payloads: Iterable[bytes]) -> None:
        for payload in payloads if self._state == "open" else ():
            self.observe(json.loads(payload))

    def close(self, is_orderly: bool) -> None:
        if self._state == "open":
            self.observe({"t": "hangUp", "orderly": is_orderly})
        self._state = "ended"

    def accept(self) -> None:
        if self._state == "dialling":
            self._state = "open"
            self._link.accepted()
            self._link.opened(self._network.certificate_sha256)

    def show_login_page(self) -> None:
        if self._state == "dialling":
            self._state = "ended"
            self._link.accepted()
            self._link.fail(OtherProtocol("NO_SERVER", "it is a login page"))

    def reset(self) -> None:
        if self._state != "ended":
            self._state = "ended"
            self._link.fail(ConnectionResetError())

    def deliver(self, message: Message) -> None:
        try:
            if self._state == "open":
                self._link.receive(json.dumps(message).encode())
        except Exception as error:
            self._link.fail(error)
