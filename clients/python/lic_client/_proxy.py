"""Opens a tunnel through an HTTP proxy (RFC 9110, 9.3.6)."""

from __future__ import annotations

import base64
import os
import re
import sys
from contextlib import suppress
from typing import Callable, Protocol, TypeVar
from urllib.parse import unquote_to_bytes, urlsplit

from ._addresses import Address
from ._arguments import invalid

ANSWER_BYTES_MAX = 16 * 1024
_HOST = re.compile(r"[\w-]{1,63}(\.[\w-]{1,63})*\.?|\w*:[\w:.%-]+")
_ADVICE = {
    403: ": its administrator has to allow CONNECT to this host and port",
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
        """Raises an OSError whose `strerror` names the proxy."""
        try:
            connected = dial(self._address)
            try:
                self._open_tunnel(connected, str(to).partition("://")[2])
            except BaseException:
                connected.close()
                raise
        except OSError as error:
            raise OSError(0, f"the proxy {self._address}: {error.strerror or error}") from None
        return connected

    def _open_tunnel(self, connected: Stream, target: str) -> None:
        connected.sendall(f"CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n{self._authorization}\r\n".encode())
        answer = b""
        # What follows the answer belongs to the server, so bytes are read one by one.
        while not answer.endswith((b"\n\r\n", b"\n\n")) and len(answer) < ANSWER_BYTES_MAX:
            if not (byte := connected.recv(1)):
                raise OSError("it closed the connection without an answer")
            answer += byte
        if not (match := re.match(rb"HTTP/1\.\d (\d{3})(?!\d)", answer)) or len(answer) == ANSWER_BYTES_MAX:
            raise OSError("it does not answer like an HTTP proxy")
        if (status := int(match[1])) // 100 != 2:
            raise OSError(f"it answered with status {status}{_ADVICE.get(status, '')}")


def parse_proxy(url: object, option: str = "proxy") -> Proxy:
    """No message contains the password."""
    with suppress(ValueError):
        parts = urlsplit(url if "://" in url else f"http://{url}") if isinstance(url, str) else urlsplit("")
        host = parts.hostname or ""
        if parts.scheme == "http" and _HOST.fullmatch(host) and parts.port != 0 and "".join(parts[2:]) in ("", "/"):
            credentials = base64.b64encode(unquote_to_bytes(f"{parts.username}:{parts.password or ''}")).decode()
            authorization = f"Proxy-Authorization: Basic {credentials}\r\n" if parts.username else ""
            return Proxy(Address("http", host, parts.port or 80), authorization)
    raise invalid(option, "must be http://host:port or http://user:password@host:port")


def site_proxy(to: Address) -> Proxy | None:
    """The proxy that the variables name for the vendor's service (docs/reference/activation.md, The proxy)."""
    if sys.platform != "win32" and (os.getuid(), os.getgid()) != (os.geteuid(), os.getegid()):
        return None
    host = f"[{to.host}]" if ":" in to.host else to.host
    for entry in (os.environ.get("no_proxy") or os.environ.get("NO_PROXY") or "").lower().replace(",", " ").split():
        suffix = "." + re.sub(r"^\*?\.", "", entry)
        if entry == "*" or any(f".{one}".endswith(suffix) for one in (to.host, host, f"{host}:{to.port}")):
            return None
    for variable in ("https_proxy", "HTTPS_PROXY"):
        with suppress(ValueError):
            return parse_proxy(os.environ.get(variable))
    return None
