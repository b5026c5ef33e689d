"""Posts requests to the vendor's service (docs/reference/activation.md, Requests)."""

from __future__ import annotations

import http.client
import io
import json
import re
import selectors
import ssl
import threading
import time
from contextlib import ExitStack, closing, suppress
from typing import Any, Callable, TypeVar
from urllib.parse import quote, urljoin

from ._address_race import connect_to_first
from ._addresses import Address
from ._arguments import invalid
from ._connection import WOULD_BLOCK
from ._encoding import Message
from ._fork_guard import ForkGuard
from ._names import Names
from ._proxy import LOOPBACK, USER_AGENT, Proxy, choose_proxy
from .errors import Denied, Unavailable

REQUEST_S_MAX, SITE_PROXY_S_MAX, ANSWER_BYTES_MAX, TARGET_CHARACTERS_MAX = 30, 15, 4 * 1024 * 1024, 200
# A request that waits for the network notices this soon that the client is closed.
POLL_S = 0.02
REFUSALS = (
    "LICENSE_KEY_INVALID LICENSE_KEY_UNKNOWN LICENSE_KEY_WRONG_KIND NO_PLACES MACHINE_RELEASED SALE_ENDED NEEDS_CLERK "
    "NO_COMMON_VENDOR_KEY"
).split()

_URL = r"(?i)(https?)://([\w.-]+|\[[0-9a-f:.]+\])(?::([0-9]{1,5}))?(/[^?#\s\\]*)?"

Result = TypeVar("Result")


def parse_url(url: object) -> tuple[Address, str]:
    """Returns the service's address and path. No message contains the URL, which may have a password."""
    if isinstance(url, str) and url.isprintable() and (match := re.fullmatch(_URL, url)):
        scheme, host = match[1].lower(), match[2].lower().strip("[]")
        port = int(match[3] or (443 if scheme == "https" else 80))
        if 0 < port < 65536 and (scheme == "https" or re.fullmatch(LOOPBACK, host)):
            return Address(scheme, host, port), quote((match[4] or "").rstrip("/"), "/%:@!$&'()*+,;=")
    raise invalid("activation", "must be an https URL without credentials, query or fragment; http is for loopback")


def object_in(content: bytes) -> Message:
    """Returns an empty object for anything but a JSON object in UTF-8."""
    with suppress(RecursionError, ValueError):
        if isinstance(value := json.loads(content.decode()), dict):
            return value
    return {}


class VendorService:
    """Any thread may post."""

    def __init__(self, url: str, proxy: Proxy | None) -> None:
        self._address, self._prefix = parse_url(url)
        # With a guard of its own, loading the trust store delays no heartbeat.
        self._url, self._guard, self.closed = url, ForkGuard(), threading.Event()
        self._names = Names(self._guard)
        self._way = choose_proxy(self._address, proxy)

    def post(self, path: str, body: Message) -> bytes:
        """Returns an answer with status 200. Raises the service's refusal, or `ACTIVATION_UNAVAILABLE`."""
        stream, first_cause = _Stream(self._names, self._guard, self.closed), ""
        way = self._way
        try:
            with closing(stream.sockets):
                if way.variable is not None:
                    try:
                        stream.reach(self._address, way.proxy, SITE_PROXY_S_MAX)
                    except (OSError, UnicodeError) as error:
                        first_cause = f"through the proxy of {way.variable}, {_cause_of(error)}; directly, "
                        stream.reach(self._address, None, REQUEST_S_MAX)
                else:
                    stream.reach(self._address, way.proxy, REQUEST_S_MAX)
                return self._exchange(stream, path, json.dumps(body).encode())
        except OSError as error:
            cause = _cause_of(error)
        except (http.client.HTTPException, ValueError) as error:
            # The error's text may quote the answer, and so an echo of the key.
            cause = f"the HTTP exchange failed ({type(error).__name__})"
        raise self.unavailable(first_cause + cause, "" if stream.has_answer else way.advice)

    def unavailable(self, cause: str, advice: str = "") -> Unavailable:
        message = f"The vendor's service at {self._url} can't be used: {cause}. {advice}"
        return Unavailable("ACTIVATION_UNAVAILABLE", message.rstrip())

    def close(self) -> None:
        """Ends all requests. It waits for one that is inside OpenSSL, which the program's exit would free."""
        self.closed.set()
        with self._guard.lock:
            self._guard.close()

    def _exchange(self, stream: _Stream, path: str, body: bytes) -> bytes:
        connection = http.client.HTTPConnection(self._address.host, self._address.port)
        connection.sock = stream
        if self._address.scheme == "https":
            connection.default_port = http.client.HTTPS_PORT
        headers = {"Content-Type": "application/json", "User-Agent": USER_AGENT, "Connection": "close"}
        connection.request("POST", self._prefix + path, body, headers)
        with connection.getresponse() as response:
            stream.has_answer = True
            if len(answer := response.read(ANSWER_BYTES_MAX + 1)) > ANSWER_BYTES_MAX:
                raise OSError(f"its answer has more than {ANSWER_BYTES_MAX} bytes")
        if response.status == 200:
            return answer
        refusal = object_in(answer).get("error")
        if isinstance(refusal, dict) and refusal.get("code") in REFUSALS and isinstance(refusal.get("message"), str):
            raise Denied(refusal["code"], refusal["message"])
        if response.status // 100 == 3 and (location := response.getheader("Location")):
            target = urljoin(self._url.rstrip("/") + path, "".join(filter(str.isprintable, location)))
            raise OSError(f"it redirects to {re.sub('(?<=//)[^/?#]*@|[?#].*', '', target)[:TARGET_CHARACTERS_MAX]}")
        raise OSError(f"it answered with status {response.status}")


def _cause_of(error: Exception) -> str:
    return getattr(error, "strerror", None) or str(error) or "it does not answer"


class _Stream(io.RawIOBase):
    """The socket of `http.client`. It has one deadline for all calls, and is never inside OpenSSL during a fork."""

    def __init__(self, names: Names, guard: ForkGuard, closed: threading.Event) -> None:
        self._names, self._guard, self._client_closed = names, guard, closed
        self._began_at, self._limit_s = time.monotonic(), REQUEST_S_MAX
        self.sockets = ExitStack()
        self.has_answer = False

    def reach(self, address: Address, proxy: Proxy | None, limit_s: int) -> None:
        """Reaches the service within `limit_s` of the request's beginning, in place of an earlier connection."""
        self.sockets.close()
        self._limit_s = limit_s
        self._check()
        if proxy is None:
            self._dial(address)
        else:
            proxy.connect(address, self._dial)
        if address.scheme == "https":
            self._secure(address.host)
        self._limit_s = REQUEST_S_MAX

    def _dial(self, address: Address) -> _Stream:
        targets = self._names.targets_of(address, self._check, self._began_at + self._limit_s - time.monotonic())
        self._check()
        self._socket = self.sockets.enter_context(connect_to_first(targets, self._guard))
        self._socket.setblocking(False)
        return self

    def _secure(self, host: str) -> None:
        with self._guard.lock:
            self._check()
            # Python's default context would also write the session's secrets into SSLKEYLOGFILE.
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.load_default_certs()
            context.minimum_version = ssl.TLSVersion.TLSv1_2
            self._socket = tls = context.wrap_socket(self._socket, server_hostname=host, do_handshake_on_connect=False)
            self._guard.sockets.add(self.sockets.enter_context(tls))
        self._when_ready(tls.do_handshake)

    def sendall(self, data: bytes) -> None:
        while data:
            data = data[self._when_ready(self._socket.send, data) :]

    def recv(self, size: int) -> bytes:
        return self._when_ready(self._socket.recv, size)

    def readinto(self, buffer: Any) -> int:
        return self._when_ready(self._socket.recv_into, buffer)

    def readable(self) -> bool:
        return True

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def close(self) -> None:
        """`http.client` calls this before it has read the body, so only `sockets` closes the connection."""

    def _when_ready(self, operation: Callable[..., Result], *arguments: object) -> Result:
        while True:
            with self._guard.lock, suppress(*WOULD_BLOCK):
                self._check()
                return operation(*arguments)
            with selectors.DefaultSelector() as selector:
                selector.register(self._socket, selectors.EVENT_READ)
                selector.select(POLL_S)

    def _check(self) -> None:
        if self._client_closed.is_set():
            raise OSError("the client is closed")
        if time.monotonic() >= self._began_at + self._limit_s:
            raise OSError(f"it did not answer within {self._limit_s} s")
