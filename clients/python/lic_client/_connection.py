"""Frames over TCP or TLS (docs/reference/protocol.md, Frames)."""

from __future__ import annotations

import socket
import ssl
import struct
import sys
import threading
from contextlib import suppress
from functools import lru_cache
from hashlib import sha256
from typing import TYPE_CHECKING, Callable, Iterable

from ._address_race import connect_to_first
from ._addresses import Address
from ._link import Listener
from ._loop import Loop
from ._names import Names
from ._threads import start_thread

if TYPE_CHECKING:
    from ._proxy import Proxy

HEADER = struct.Struct(">IB")
TEXT, END, PING, PONG = 1, 8, 9, 10
ANSWER_BYTES_MAX = 16 * 1024 * 1024
# More than a TLS record, so that no decrypted bytes stay where the selector can't see them.
READ_BYTES = 65_536
RESET_ON_CLOSE = struct.pack("HH" if sys.platform == "win32" else "ii", 1, 0)
WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


class SocketConnection:
    """It connects immediately, and reports to its link in the loop's thread. No method raises."""

    def __init__(self, loop: Loop, names: Names, proxy: Proxy | None, address: Address, link: Listener) -> None:
        self._loop, self._names, self._proxy, self._address, self._link = loop, names, proxy, address, link
        self._socket: socket.socket | None = None
        self._is_closed = self._is_open = False
        self._received, self._unsent = bytearray(), bytearray()
        try:
            start_thread("lic-connect", self._connect)
        except OSError as error:
            self._post_failure(error)

    def send(self, payloads: Iterable[bytes]) -> None:
        for payload in payloads:
            self._write(TEXT, payload)
        self._attempt(self._flush)

    def close(self, is_orderly: bool) -> None:
        connection, self._socket, self._is_closed = self._socket, None, True
        if connection is None:
            return
        self._loop.forget(connection)
        with suppress(OSError), connection:
            if not is_orderly:
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
            elif self._is_open:
                connection.send(self._unsent + HEADER.pack(0, END))

    def _connect(self) -> None:
        try:
            connected = self._proxy.connect(self._address, self._dial) if self._proxy else self._dial(self._address)
        except Exception as error:
            self._post_failure(error)
        else:
            self._hand_over(connected)

    def _hand_over(self, connected: socket.socket) -> None:
        """The loop makes its own socket for the descriptor, since gevent ties a socket to the thread that made it."""
        is_taken = threading.Event()

        def take() -> None:
            try:
                own = socket.socket(connected.family, connected.type, connected.proto, connected.detach())
            finally:
                is_taken.set()
            self._loop.guard.sockets.add(own)
            self._accepted(own)

        if self._loop.post(take):
            is_taken.wait()
        else:
            connected.close()

    def _dial(self, address: Address) -> socket.socket:
        targets = self._names.targets_of(address, lambda: self._loop.post(self._link.looking_up))
        self._loop.post(self._link.resolved)
        if self._is_closed:
            raise EOFError
        return connect_to_first(targets, self._loop.guard)

    def _post_failure(self, error: Exception) -> None:
        self._loop.post(lambda: self._link.fail(error))

    def _accepted(self, connected: socket.socket) -> None:
        self._socket = connected
        self._link.accepted()
        if self._is_closed:
            self.close(is_orderly=True)
        self._attempt(self._begin)

    def _attempt(self, step: Callable[[socket.socket], None]) -> None:
        try:
            if self._socket is not None:
                step(self._socket)
        except Exception as error:
            self._link.fail(error)

    def _begin(self, connection: socket.socket) -> None:
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self._address.scheme == "tls":
            host = self._address.host
            context = _tls_context(ssl.SSLContext)
            self._socket = context.wrap_socket(connection, server_hostname=host, do_handshake_on_connect=False)
            self._loop.guard.sockets.add(self._socket)
        self._ready()

    def _ready(self) -> None:
        self._attempt(self._read if self._is_open else self._open)
        if self._unsent:
            self._attempt(self._flush)

    def _open(self, connection: socket.socket) -> None:
        certificate_sha256 = None
        if isinstance(connection, ssl.SSLSocket):
            try:
                connection.do_handshake()
            except WOULD_BLOCK as error:
                self._loop.watch(connection, self._ready, isinstance(error, ssl.SSLWantWriteError))
                return
            certificate_sha256 = sha256(connection.getpeercert(True) or b"").hexdigest()
            # Announces that `close` resets the connection, so that the server can detect when this process has ended.
            # A proxy would forward the reset as an orderly end.
            if self._proxy is None:
                self._write(PONG)
        self._is_open = True
        self._link.opened(certificate_sha256)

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
                self._link.receive(payload)
            elif kind == PING and not self._unsent:
                self._write(PONG)

    def _write(self, kind: int, payload: bytes = b"") -> None:
        self._unsent += HEADER.pack(len(payload), kind) + payload

    def _flush(self, connection: socket.socket) -> None:
        with suppress(*WOULD_BLOCK):
            while self._unsent:
                del self._unsent[: connection.send(bytes(self._unsent))]
        self._loop.watch(connection, self._ready, bool(self._unsent))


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
def _tls_context(context_class: type[ssl.SSLContext]) -> ssl.SSLContext:
    """Servers use self-signed certificates. The welcome proves that the server has signed the one that was shown."""
    # Cached by class, because gevent may replace it, and the sockets of the old one are then no `ssl.SSLSocket`.
    context = context_class(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context
