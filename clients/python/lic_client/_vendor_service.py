"""Posts requests to the vendor's service (docs/reference/activation.md, Requests)."""

from __future__ import annotations

import http.client
import io
import itertools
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
from ._advice import SIGN_IN_ADVICE
from ._arguments import invalid
from ._connection import WOULD_BLOCK
from ._encoding import Message
from ._fork_guard import ForkGuard
from ._names import Names
from ._proxy import LOOPBACK, USER_AGENT, Proxy, choose_proxy
from ._retries import NO_RETRIES, TRANSIENT_STATUSES, Failure, Fault, Patience
from .errors import Denied, Unavailable

REQUEST_S_MAX, SITE_PROXY_S_MAX, ANSWER_BYTES_MAX, TARGET_CHARACTERS_MAX = 30, 15, 4 * 1024 * 1024, 200
HURRIED_REQUEST_S_MAX = 10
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

    def post(self, path: str, body: Message, patience: Patience = NO_RETRIES) -> bytes:
        """Returns an answer with status 200. Raises the service's refusal, or `ACTIVATION_UNAVAILABLE`."""
        began_at, retries = time.monotonic(), itertools.count()
        request_s = HURRIED_REQUEST_S_MAX if patience.is_hurried else REQUEST_S_MAX
        while True:
            stream = _Stream(self._names, self._guard, self.closed, request_s)
            if isinstance(result := self._request(stream, path, body), bytes):
                return result
            backoff_s = patience.backoff_s(result, next(retries), time.monotonic() - began_at)
            if backoff_s is None or not self._pause(backoff_s, patience):
                advice = [SIGN_IN_ADVICE] if result.suggests_sign_in else []
                if not stream.has_answer:
                    advice.append(self._way.advice)
                raise self.unavailable(result.cause, " ".join(advice))

    def unavailable(self, cause: str, advice: str = "") -> Unavailable:
        message = f"The vendor's service at {self._url} can't be used: {cause}. {advice}"
        return Unavailable("ACTIVATION_UNAVAILABLE", message.rstrip())

    def close(self) -> None:
        """Ends all requests. It waits for one that is inside OpenSSL, which the program's exit would free."""
        self.closed.set()
        with self._guard.lock:
            self._guard.close()

    def _pause(self, backoff_s: float, patience: Patience) -> bool:
        """Returns False if the client was closed or the call was cancelled meanwhile."""
        until = time.monotonic() + backoff_s
        while patience.is_wanted() and not self.closed.wait(POLL_S):
            if time.monotonic() >= until:
                return True
        return False

    def _request(self, stream: _Stream, path: str, body: Message) -> bytes | Failure:
        way, at_proxy = self._way, None
        try:
            with closing(stream.sockets):
                if way.variable is not None:
                    try:
                        stream.reach(self._address, way.proxy, min(SITE_PROXY_S_MAX, stream.request_s / 2))
                    except (OSError, UnicodeError) as error:
                        at_proxy = _failure_of(error)
                        stream.reach(self._address, None, stream.request_s)
                else:
                    stream.reach(self._address, way.proxy, stream.request_s)
                result = self._exchange(stream, path, json.dumps(body).encode())
        except OSError as error:
            result = _failure_of(error)
        except (http.client.HTTPException, ValueError) as error:
            # The error's text may quote the answer, and so an echo of the key.
            fault = Fault.TRANSIENT if stream.has_ended else Fault.PERMANENT
            result = Failure(fault, f"the HTTP exchange failed ({type(error).__name__})")
        if isinstance(result, bytes) or at_proxy is None:
            return result
        return result._replace(
            cause=f"through the proxy of {way.variable}, {at_proxy.cause}; directly, {result.cause}",
            suggests_sign_in=at_proxy.suggests_sign_in or result.suggests_sign_in,
        )

    def _exchange(self, stream: _Stream, path: str, body: bytes) -> bytes | Failure:
        connection = http.client.HTTPConnection(self._address.host, self._address.port)
        connection.sock = stream
        if self._address.scheme == "https":
            connection.default_port = http.client.HTTPS_PORT
        headers = {"Content-Type": "application/json", "User-Agent": USER_AGENT, "Connection": "close"}
        connection.request("POST", self._prefix + path, body, headers)
        with connection.getresponse() as response:
            stream.has_answer, has_whole_head = True, not stream.has_ended
            if len(answer := response.read(ANSWER_BYTES_MAX + 1)) > ANSWER_BYTES_MAX:
                return Failure(Fault.PERMANENT, f"its response exceeds {ANSWER_BYTES_MAX} bytes")
        # `length` counts the announced bytes that have not arrived.
        if response.length or not has_whole_head:
            return Failure(Fault.TRANSIENT, "the connection was closed before the response was complete")
        if response.status == 200:
            return answer
        refusal = object_in(answer).get("error")
        if isinstance(refusal, dict) and refusal.get("code") in REFUSALS and isinstance(refusal.get("message"), str):
            raise Denied(refusal["code"], refusal["message"])
        if response.status // 100 == 3 and (location := response.getheader("Location")):
            target = urljoin(self._url.rstrip("/") + path, "".join(filter(str.isprintable, location)))
            shown = re.sub("(?<=//)[^/?#]*@|[?#].*", "", target)[:TARGET_CHARACTERS_MAX]
            return Failure(Fault.PERMANENT, f"it redirects to {shown}", suggests_sign_in=True)
        fault = Fault.TRANSIENT if response.status in TRANSIENT_STATUSES else Fault.PERMANENT
        retry_after = response.getheader("Retry-After", "").strip()
        return Failure(fault, f"it answered with status {response.status}", retry_after=retry_after)


def _failure_of(error: Exception) -> Failure:
    cause = getattr(error, "strerror", None) or str(error) or "it does not answer"
    original = error.__cause__ or error
    if isinstance(original, ConnectionRefusedError):
        return Failure(Fault.CONNECTION_REFUSED, cause)
    if isinstance(original, (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError)):
        return Failure(Fault.TRANSIENT, cause)
    return Failure(Fault.PERMANENT, cause, suggests_sign_in=isinstance(original, ssl.SSLCertVerificationError))


class _Stream(io.RawIOBase):
    """The socket of `http.client`. It has one deadline for all calls, and is never inside OpenSSL during a fork."""

    def __init__(self, names: Names, guard: ForkGuard, closed: threading.Event, request_s: float) -> None:
        self._names, self._guard, self._client_closed = names, guard, closed
        self._began_at = time.monotonic()
        self.request_s = self._limit_s = request_s
        self.sockets = ExitStack()
        self.has_answer = self.has_ended = False

    def reach(self, address: Address, proxy: Proxy | None, limit_s: float) -> None:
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
        self._limit_s = self.request_s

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
        size = self._when_ready(self._socket.recv_into, buffer)
        self.has_ended = size == 0
        return size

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
                self._guard.selectors.add(selector)
                selector.register(self._socket, selectors.EVENT_READ)
                selector.select(POLL_S)

    def _check(self) -> None:
        if self._client_closed.is_set():
            raise OSError("the client is closed")
        if time.monotonic() >= self._began_at + self._limit_s:
            raise OSError(f"it did not answer within {self._limit_s:g} s")
