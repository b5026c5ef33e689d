"""Opens a tunnel through an HTTP proxy (RFC 9110, 9.3.6)."""

from __future__ import annotations

import base64
import os
import re
from typing import Callable, NamedTuple, Protocol, TypeVar
from urllib.parse import unquote_to_bytes

from ._addresses import Address
from ._arguments import invalid
from ._user import is_setuid

ANSWER_BYTES_MAX = 16 * 1024
USER_AGENT = "lic-client"
LOOPBACK = r"localhost|::1|127(\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}"

_SCHEME = re.compile(r"([A-Za-z][A-Za-z0-9+.-]*)://")
_HOST_AND_PORT = re.compile(r"(?a)([\w-]{1,63}(?:\.[\w-]{1,63})*\.?|\[\w*:[\w:.%-]+\])(?::([0-9]{0,5}))?/?")
_ADVICE = {
    403: ": its administrator must allow CONNECT to this host and port",
    407: ": it needs a valid user and password in its URL",
}


class Stream(Protocol):
    """The part of a blocking socket that a tunnel needs."""

    def sendall(self, data: bytes, /) -> None:
        """Sends all bytes."""

    def recv(self, size: int, /) -> bytes:
        """Returns no bytes at the end."""

    def close(self) -> None:
        """Gives the connection up."""


Connected = TypeVar("Connected", bound=Stream)


class Proxy:
    def __init__(self, address: Address, authorization: str) -> None:
        self._address, self._authorization = address, authorization

    def connect(self, to: Address, dial: Callable[[Address], Connected]) -> Connected:
        """Raises an OSError whose `strerror` names the proxy, and whose cause is the original error."""
        try:
            connected = dial(self._address)
            try:
                self._open_tunnel(connected, str(to).partition("://")[2])
            except BaseException:
                connected.close()
                raise
        except OSError as error:
            raise OSError(0, f"the proxy {self._address}: {error.strerror or error}") from error
        return connected

    def _open_tunnel(self, connected: Stream, target: str) -> None:
        headers = f"Host: {target}\r\nUser-Agent: {USER_AGENT}\r\n{self._authorization}"
        connected.sendall(f"CONNECT {target} HTTP/1.1\r\n{headers}\r\n".encode())
        answer = b""
        # What follows the answer belongs to the server, so bytes are read one by one.
        while not answer.endswith((b"\n\r\n", b"\n\n")) and len(answer) < ANSWER_BYTES_MAX:
            if not (byte := connected.recv(1)):
                raise ConnectionAbortedError("it closed the connection without a response")
            answer += byte
        if not (match := re.match(rb"HTTP/1\.\d (\d{3})(?!\d)", answer)) or len(answer) == ANSWER_BYTES_MAX:
            raise OSError("it does not respond like an HTTP proxy")
        if (status := int(match[1])) // 100 != 2:
            raise OSError(f"it answered with status {status}{_ADVICE.get(status, '')}")


class ProxyChoice(NamedTuple):
    """The way to an address on the internet (docs/reference/activation.md, The proxy)."""

    proxy: Proxy | None = None
    # The variable that has named the proxy. Only then does the client try directly too.
    variable: str | None = None
    # What could help if the address does not answer without a proxy.
    advice: str = ""


def parse_proxy(url: object, option: str = "proxy") -> Proxy:
    """No message contains the password."""
    try:
        return _parsed(url if isinstance(url, str) else "")
    except ValueError as error:
        raise invalid(option, f"must be http://host:port or http://user:password@host:port: {error}") from None


def choose_proxy(to: Address, named: Proxy | None) -> ProxyChoice:
    """`named` is the proxy of the options."""
    if re.fullmatch(LOOPBACK, to.host.lower()):
        return ProxyChoice()
    if named is not None or is_setuid() or _is_exempt(to):
        return ProxyChoice(named)
    ignored = []
    # On Windows both names are one variable.
    for variable in ("HTTPS_PROXY",) if os.name == "nt" else ("https_proxy", "HTTPS_PROXY"):
        try:
            if value := os.environ.get(variable, "").strip():
                return ProxyChoice(_parsed(value), variable)
        except ValueError as error:
            ignored.append(f"{variable} is ignored: {error}.")
    return ProxyChoice(advice=" ".join(ignored) or "If this network requires a proxy, set HTTPS_PROXY.")


def _parsed(url: str) -> Proxy:
    """Raises a ValueError that does not quote the value. `urlsplit` would end a password at # or /."""
    if re.search(r"[\x00-\x1f\x7f]", url := url.strip()):
        raise ValueError("it has a control character")
    if scheme := _SCHEME.match(url):
        if scheme[1].lower() != "http":
            raise ValueError("only http:// proxies are supported")
        url = url[scheme.end() :]
    credentials, _, location = url.rpartition("@")
    if not (match := _HOST_AND_PORT.fullmatch(location)) or not 0 < (port := int(match[2] or 80)) < 65536:
        raise ValueError("it does not end with a valid host and port")
    address = Address("http", match[1].lower().strip("[]"), port)
    user, _, password = credentials.partition(":")
    if not user:
        return Proxy(address, "")
    try:
        # A variable's bytes that are not UTF-8 arrive as surrogates.
        sent = unquote_to_bytes(f"{user}:{password}".encode(errors="surrogateescape"))
    except UnicodeError:
        raise ValueError("its credentials are not valid text") from None
    return Proxy(address, f"Proxy-Authorization: Basic {base64.b64encode(sent).decode()}\r\n")


def _is_exempt(to: Address) -> bool:
    bare = to.host.lower()
    host = f"[{bare}]" if ":" in bare else bare
    for entry in (os.environ.get("no_proxy") or os.environ.get("NO_PROXY") or "").lower().replace(",", " ").split():
        suffix = "." + re.sub(r"^\*?\.", "", entry)
        if entry == "*" or any(f".{one}".endswith(suffix) for one in (bare, host, f"{host}:{to.port}")):
            return True
    return False
