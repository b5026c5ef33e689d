"""A server on loopback that has an identity key, and says whatever a test wants."""

from __future__ import annotations

import base64
import hashlib
import json
import socket
import ssl
import threading
from contextlib import suppress
from functools import lru_cache
from queue import SimpleQueue
from typing import Any, Callable

from lic_client._connection import HEADER, PONG, TEXT
from lic_client._ed25519 import BASE, ORDER, _encode, _sum_of_multiples
from lic_client._encoding import Message, canonical, given

BOUND_S = 20


def _text(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def _scalar(data: bytes) -> int:
    return int.from_bytes(hashlib.sha512(data).digest(), "little") % ORDER


@lru_cache(maxsize=None)
def _point(scalar: int) -> bytes:
    return _encode(_sum_of_multiples(scalar, BASE, 0, BASE))


class KeyPair:
    """Ed25519 for tests only. All signatures have the same nonce, which is fast and reveals the private key."""

    def __init__(self, name: str) -> None:
        self._secret = _scalar(name.encode())
        self.public = f"ed25519:{_text(_point(self._secret))}"

    def sign(self, text: str) -> str:
        digest = _scalar(_point(1) + _point(self._secret) + text.encode())
        return _text(_point(1) + ((1 + digest * self._secret) % ORDER).to_bytes(32, "little"))


VENDOR, SERVER, OTHER = KeyPair("vendor"), KeyPair("server"), KeyPair("other")


def license_file(
    *others: Message,
    id: str = "L1",
    servers: tuple[KeyPair, ...] = (SERVER,),
    signer: KeyPair = VENDOR,
    supersedes: list[str] | None = None,
    vendor: str = "acme",
    issued_at: str = "2020-01-01T00:00:00Z",
    host_id: str | None = None,
    **compare: Any,
) -> Message:
    """One seat of "compare" 12.0, or what `compare` says, and other features."""
    compare = {"name": "compare", **compare}
    terms = given(
        lic=1,
        id=id,
        vendor=vendor,
        licensee="Contoso",
        issuedAt=issued_at,
        supersedes=supersedes,
        hostId=host_id,
        servers=[{"key": server.public} for server in servers],
        features=[{"version": "12.0", "count": 1, **one} for one in (compare, *others)],
        signature={"alg": "Ed25519"},
    )
    terms["signature"]["value"] = signer.sign(canonical(terms))
    return terms


def borrow_token(id: str | None, since_s: int, terms: Message) -> str:
    """One seat of "compare" for an hour, on the host "desk"."""
    token: Message = {
        **{"licBorrow": 1, "borrow": id, "feature": "compare", "version": "12.0", "count": 1},
        **{"user": "ann", "host": "desk", "sinceMs": since_s * 1000, "untilMs": (since_s + 3600) * 1000},
        **{"instance": "i", "licenses": [json.dumps(license_file(borrow=terms))], "server": SERVER.public},
    }
    return json.dumps({**token, "signature": SERVER.sign(canonical(token))})


def hash_of(*files: Message) -> str:
    hashes = sorted(hashlib.sha256(canonical(file).encode()).hexdigest() for file in files)
    return hashes[0] if len(hashes) == 1 else hashlib.sha256("".join(f"{one}\n" for one in hashes).encode()).hexdigest()


class FakeServer:
    """By default it grants every request."""

    def __init__(self, *files: Message, key: KeyPair = SERVER) -> None:
        self.files, self.key = files, key
        # Fields that replace those of each welcome, grant or consumption, and answer of a type.
        self.in_welcome: Message = {}
        self.in_grant: Message = {}
        self.in_answer: dict[str, Message] = {}
        # Replace the answers to requests of a type.
        self.handlers: dict[str, Callable[[Message], Message]] = {}
        # Types of requests that get no answer.
        self.ignored: set[str] = set()
        self.tls: ssl.SSLContext | None = None
        self.grants: dict[str, Message] = {}
        self.connections: list[socket.socket] = []
        self._requests: SimpleQueue[Message] = SimpleQueue()
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"tcp://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def next(self, kind: str) -> Message:
        """Waits until a request of this type is answered."""
        while (request := self._requests.get(timeout=BOUND_S))["t"] != kind:
            pass
        return request

    def grant(self, checkout: Message) -> Message:
        grant: Message = {
            "id": f"g{checkout['seq']}",
            "leaseMs": 60_000,
            "state": "active",
            "checkoutSeq": checkout["seq"],
        }
        grant |= self._given(checkout)
        self.grants[grant["id"]] = grant
        return {"t": "granted", "seq": checkout["seq"], "epoch": 1, "grant": grant}

    def disconnect(self) -> None:
        for connection in list(self.connections):
            with suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        with suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        self.disconnect()

    def welcome(self, hello: Message) -> Message:
        welcome = {
            **{"t": "welcome", "protocol": 3, "nonce": hello["nonce"], "licenseHash": hash_of(*self.files)},
            **{"server": {"key": self.key.public, "name": "fake"}, "servers": [], "control": None, "bookings": True},
            **{"state": "in-control", "term": 1, "settings": {"repeatAfterMs": 60_000, "leaseMs": 60_000}},
            **self.in_welcome,
        }
        signature = self.key.sign(f"lic-welcome-1\n{canonical(welcome)}")
        return {**welcome, "signature": signature, "license": "\n".join(map(json.dumps, self.files))}

    def respond(self, request: Message) -> Message:
        answer = self._answer(request)
        marks = {name: request[name] for name in ("id", "seq", "number") if name in request}
        epoch = {} if answer["t"] in ("welcome", "returned") else {"epoch": 1}
        if answer["t"] in ("granted", "resumed", "consumed", "borrowed"):
            marks["licenseHash"] = hash_of(*self.files)
        return {**marks, **epoch, **answer, **self.in_answer.get(answer["t"], {})}

    def _given(self, request: Message) -> Message:
        return {"feature": request["feature"], "version": "12.0", "count": request["count"], **self.in_grant}

    def _answer(self, request: Message) -> Message:
        kind = request["t"]
        if kind in self.handlers:
            return self.handlers[kind](request)
        if kind == "hello":
            return self.welcome(request)
        if kind == "checkout":
            return self.grant(request)
        if kind == "consume":
            return {"t": "consumed", "consumption": {"left": 0, **self._given(request)}}
        if kind == "resume":
            return {"t": "resumed", "grants": list(self.grants.values()), "queue": [], "ended": []}
        if kind == "heartbeat" and request["session"] == "A" * 22:
            return {"t": "heartbeatRefused", "code": "ENDED"}
        if kind == "heartbeat":
            return {"t": "heartbeatAnswer", "leaseMs": 60_000, "ending": []}
        self.grants.pop(request.get("grant", ""), None)
        return {"t": "returned" if kind == "return" else "done"}

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                self.connections.append(self._listener.accept()[0])
                threading.Thread(target=self._serve, args=[self.connections[-1]], daemon=True).start()

    def _secured(self, connection: socket.socket) -> socket.socket:
        # With a duplicate, `disconnect` can still use the plain socket.
        return connection if self.tls is None else self.tls.wrap_socket(connection.dup(), server_side=True)

    def _serve(self, connection: socket.socket) -> None:
        with suppress(OSError), connection, self._secured(connection) as connection, connection.makefile(
            "rb"
        ) as stream:
            while (header := stream.read(HEADER.size)) and header[-1] in (TEXT, PONG):
                if header[-1] == PONG:
                    continue
                request = json.loads(stream.read(HEADER.unpack(header)[0]))
                if request["t"] in self.ignored:
                    continue
                _send(connection, self.respond(request))
                self._requests.put(request)


def _send(connection: socket.socket, message: Message) -> None:
    payload = json.dumps(message).encode()
    connection.sendall(HEADER.pack(len(payload), TEXT) + payload)
