"""A connection to one server: frames over TCP or TLS, and the handshake (docs/reference/protocol.md, Frames)."""

from __future__ import annotations

import json
import socket
import ssl
import struct
import sys
import threading
import time
from contextlib import suppress
from functools import lru_cache
from typing import Callable

from ._addresses import Address
from ._encoding import Message, given, random_id
from ._issuer import Issuer
from ._loop import Loop
from ._messages import parse_message
from ._trust import Trust
from ._version import __version__
from .errors import LicenseError

HEADER = struct.Struct(">IB")
TEXT, END, PING, PONG = 1, 8, 9, 10
ANSWER_BYTES_MAX = 16 * 1024 * 1024
# More than a TLS record, so that no decrypted bytes stay where the selector can't see them.
READ_BYTES = 65_536
CONNECT_S_MAX, HANDSHAKE_S_MAX = 5, 60
RESET_ON_CLOSE = struct.pack("HH" if sys.platform == "win32" else "ii", 1, 0)
WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)

# Opens a tunnel to an address within a number of seconds.
Tunnel = Callable[[Address, float], socket.socket]


class Dialler:
    """What all links of a client share."""

    def __init__(self, loop: Loop, trust: Trust, tunnel: Tunnel | None = None) -> None:
        self.loop, self.trust, self.tunnel = loop, trust, tunnel

    def connect(self, address: Address) -> socket.socket:
        """Blocks while it resolves the name and connects."""
        if self.tunnel is not None:
            return self.tunnel(address, CONNECT_S_MAX)
        return socket.create_connection((address.host, address.port), CONNECT_S_MAX)


class Link:
    """It dials at once, and passes the verified welcome and all later messages to `on_message`.

    No method raises. Whatever a server sends or fails to send, the link closes and has a `failure`.
    """

    # Set with `welcome`.
    issuer: Issuer

    def __init__(self, dialler: Dialler, address: Address, on_message: Callable[[Link, Message], None]) -> None:
        self._dialler, self._address, self._on_message = dialler, address, on_message
        # Monotonic times.
        self.dialled_at = time.monotonic()
        self.accepted_at: float | None = None
        # Empty until the server is trusted.
        self.welcome: Message = {}
        # The newest `control` message, or the welcome: state, term and the leader.
        self.view: Message = {}
        self.has_carried_session = False
        self.failure: Exception | None = None
        self._socket: socket.socket | None = None
        self._is_closed = self._has_said_hello = False
        self._received, self._unsent = bytearray(), bytearray()
        self._nonce = random_id(32)
        # A daemon thread does not delay the exit of the program.
        threading.Thread(target=self._connect, name="lic-connect", daemon=True).start()

    @property
    def is_in_control(self) -> bool:
        return self.view.get("state") == "in-control"

    def send(self, message: Message) -> None:
        self._write(TEXT, json.dumps(message, separators=(",", ":")).encode())
        self._attempt(self._flush)

    def check_timeout(self, now: float) -> None:
        if not self.welcome and now > self.dialled_at + HANDSHAKE_S_MAX:
            self._fail(TimeoutError())

    def close(self) -> None:
        connection, self._socket, self._is_closed = self._socket, None, True
        if connection is None:
            return
        self._dialler.loop.forget(connection)
        with suppress(OSError), connection:
            if self.has_carried_session:
                # An orderly end would release seats (guarantee L6 Release on disconnect).
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
            elif self._has_said_hello:
                connection.send(self._unsent + HEADER.pack(0, END))

    def _connect(self) -> None:
        loop = self._dialler.loop
        try:
            connected = self._dialler.connect(self._address)
        except (OSError, ValueError) as error:
            failure = error
            loop.post(lambda: self._fail(failure))
        else:
            if not loop.post(lambda: self._accepted(connected)):
                connected.close()

    def _accepted(self, connected: socket.socket) -> None:
        self._socket, self.accepted_at = connected, time.monotonic()
        if self._is_closed:
            self.close()
        self._attempt(self._begin)

    def _attempt(self, step: Callable[[socket.socket], None]) -> None:
        try:
            if self._socket is not None:
                step(self._socket)
        except Exception as error:
            self._fail(error)

    def _fail(self, error: Exception) -> None:
        self.failure = self.failure or error
        self.close()

    def _begin(self, connection: socket.socket) -> None:
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self._address.scheme == "tls":
            host = self._address.host
            self._socket = _tls_context().wrap_socket(connection, server_hostname=host, do_handshake_on_connect=False)
        self._ready()

    def _ready(self) -> None:
        self._attempt(self._read if self._has_said_hello else self._greet)
        if self._unsent:
            self._attempt(self._flush)

    def _greet(self, connection: socket.socket) -> None:
        if isinstance(connection, ssl.SSLSocket):
            try:
                connection.do_handshake()
            except WOULD_BLOCK as error:
                self._dialler.loop.watch(connection, self._ready, isinstance(error, ssl.SSLWantWriteError))
                return
            # Announces that `close` resets the connection, so that the server can detect when this process has ended.
            # A proxy would forward the reset as an orderly end.
            if self._dialler.tunnel is None:
                self._write(PONG)
        self._has_said_hello = True
        hello = {"t": "hello", "protocol": {"min": 1, "max": 3}, "agent": f"lic-python {__version__}"}
        known = self._dialler.trust.license_hash
        self.send(given(**hello, nonce=self._nonce, relay=True, patient=True, licenseHash=known))

    def _read(self, connection: socket.socket) -> None:
        try:
            chunk = connection.recv(READ_BYTES)
        except WOULD_BLOCK:
            return
        if not chunk:
            raise EOFError
        self._received += chunk
        while not self._is_closed and (frame := take_frame(self._received)):
            kind, payload = frame
            if kind == TEXT:
                self._handle(parse_message(payload))
            elif kind == PING and not self._unsent:
                self._write(PONG)

    def _handle(self, message: Message) -> None:
        if not self.welcome:
            self._check_welcome(message)
        elif message["t"] == "control":
            self.view = message
        elif message["t"] == "welcome":
            return
        self._on_message(self, message)

    def _check_welcome(self, answer: Message) -> None:
        if answer["t"] == "error":
            raise LicenseError(answer["code"], answer["message"])
        if answer["t"] != "welcome":
            raise ValueError("not a welcome")
        certificate = (self._socket.getpeercert(True) or b"") if isinstance(self._socket, ssl.SSLSocket) else None
        self.issuer = self._dialler.trust.check(answer, self._nonce, certificate)
        self.welcome = self.view = answer

    def _write(self, kind: int, payload: bytes = b"") -> None:
        self._unsent += HEADER.pack(len(payload), kind) + payload

    def _flush(self, connection: socket.socket) -> None:
        with suppress(*WOULD_BLOCK):
            while self._unsent:
                del self._unsent[: connection.send(bytes(self._unsent))]
        self._dialler.loop.watch(connection, self._ready, bool(self._unsent))


def take_frame(received: bytearray) -> tuple[int, bytes] | None:
    """Removes the first frame, if it is complete. Raises EOFError for an end frame, and ValueError for a wrong one."""
    if len(received) < HEADER.size:
        return None
    size, kind = HEADER.unpack_from(received)
    if kind == END:
        raise EOFError
    if kind not in (TEXT, PING, PONG) or size > (ANSWER_BYTES_MAX if kind == TEXT else 0):
        raise ValueError("not a frame")
    end = HEADER.size + size
    if len(received) < end:
        return None
    payload = bytes(received[HEADER.size : end])
    del received[:end]
    return kind, payload


@lru_cache(maxsize=None)
def _tls_context() -> ssl.SSLContext:
    """Servers use self-signed certificates. The welcome proves that the server has signed the one that was shown."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context
