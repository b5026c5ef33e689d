"""A vendor's service on loopback that answers as a test wants. It can also be the proxy in front of itself."""

from __future__ import annotations

import http.client
import json
import socket
import ssl
import threading
import time
from contextlib import ExitStack, suppress
from queue import SimpleQueue
from typing import Any, Callable

from lic_client import host_id

from .desktop import DAY_S, START_S, local


def record(day: int = 0, **changes: Any) -> bytes:
    """Returns a record that was issued so many days after the start, for 30 days."""

    def after(days: int) -> int:
        return 1000 * (START_S + (day + days) * DAY_S)

    def text(days: int) -> str:
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(after(days) / 1000))

    names = {"licenseId": "L1", "keyId": "k1", "hostId": host_id(), "licensee": "Contoso", "token": "secret"}
    times = {"issuedAtMs": after(0), "refreshAtMs": after(1), "urgentAtMs": after(20), "fileEndsAtMs": after(30)}
    return json.dumps(
        {"license": local(issued_at=text(0), expiresAt=text(30), count=2), **names, **times, **changes}
    ).encode()


def sending(body: bytes, status: int = 200) -> Callable[[socket.socket], object]:
    return lambda client: client.sendall(b"HTTP/1.1 %d OK\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))


def refusing(code: str) -> Callable[[socket.socket], object]:
    return sending(json.dumps({"error": {"code": code, "message": "The vendor refuses."}}).encode(), 409)


def hanging(client: socket.socket) -> None:
    client.recv(1)


class FakeService:
    """`heads` gets the text of each request, and `ends` an entry for each connection that has ended."""

    def __init__(self) -> None:
        self.answer = sending(record())
        self.tls: ssl.SSLContext | None = None
        self.proxy_status: int | None = None
        self.heads: SimpleQueue[str] = SimpleQueue()
        self.ends: SimpleQueue[None] = SimpleQueue()
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self.url = f"http://127.0.0.1:{self.port}"
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        with self._listener, suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=[self._listener.accept()[0]], daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        with suppress(OSError), client, ExitStack() as sockets:
            answer = self.answer
            if self.proxy_status is not None:
                self._read(client)
                client.sendall(b"HTTP/1.1 %d Status\r\n\r\n" % self.proxy_status)
            if self.tls is not None:
                client = sockets.enter_context(self.tls.wrap_socket(client, server_side=True))
            self._read(client)
            answer(client)
        self.ends.put(None)

    def _read(self, client: socket.socket) -> None:
        with client.makefile("rb") as stream:
            line, headers = stream.readline().decode(errors="replace"), http.client.parse_headers(stream)
            body = stream.read(int(headers.get("Content-Length", 0))).decode()
        self.heads.put(f"{line}{headers}{body}")
