"""Parses the addresses and paths in a setting (docs/reference/local-licenses.md, The setting)."""

from __future__ import annotations

import os
import re
from typing import Iterator, NamedTuple, Sequence

from ._arguments import invalid
from ._user import home_directory

DEFAULT_PORT = 7411
# A number alone is a port whose host is missing.
_FORM = r"(?:([A-Za-z]+)://)?(?:(\d{0,5})@)?(?!\d+(?:[:/]|$))(\w[\w.-]*|\[[\w:.%]+\])(?::(\d{1,5}))?/?"
_QUOTED, _UP_TO_SEPARATOR = re.compile(r'\s*"([^"]*)"'), re.compile("[^,;#]*")


class Address(NamedTuple):
    scheme: str
    host: str
    port: int

    def __str__(self) -> str:
        return f"{self.scheme}://{f'[{self.host}]' if ':' in self.host else self.host}:{self.port}"


def parse_address(text: str) -> Address:
    if match := re.fullmatch(_FORM, text):
        scheme, port_before, host, port_after = match.groups()
        address = Address((scheme or "tls").lower(), host.strip("[]"), int(port_before or port_after or DEFAULT_PORT))
        if address.scheme in ("tls", "tcp") and 0 < address.port < 65536 and not (port_before and port_after):
            return address
    raise invalid("servers", f"has {text!r:.80}: write host, host:port, port@host, tls://host:port or tcp://host:port")


def parse_setting(servers: str | Sequence[str], directory: str = "") -> list[str]:
    """The entries of a setting: addresses and paths. `directory` is that of the settings file."""
    try:
        lines = re.split(r"[\r\n]", servers if isinstance(servers, str) else "\n".join(servers))
    except TypeError:
        raise invalid("servers", "must be a list of addresses and paths, or one string with commas") from None
    entries = []
    for piece in (_bare(piece) for line in lines for piece in _pieces_of(line, directory)):
        # FlexNet's lists on Unix have a colon before `port@`.
        entries += [_located(piece, directory)] if is_path(piece, directory) else re.split(r"\s+|:(?=\d*@)", piece)
    return [entry for entry in entries if entry]


def is_path(entry: str, directory: str = "") -> bool:
    if "://" in entry:
        return False
    return bool(re.search(r"^[./]|\\|/\S", entry)) or (entry.lower().endswith(".lic") and _exists(entry, directory))


def parse_addresses(entries: Sequence[str], tls_only: bool = False) -> list[Address]:
    """Paths are skipped. So are WebSocket addresses, so that one list serves all products of a site."""
    texts = [entry for entry in entries if not is_path(entry)]
    addresses = [parse_address(text) for text in texts if not text.lower().startswith(("ws://", "wss://"))]
    for address in addresses:
        if tls_only and address.scheme != "tls":
            advice = "use a tls:// address, or ask the vendor to pass tls_only=False"
            raise invalid("servers", f"has {address}, but this product connects only with TLS: {advice}")
    return addresses


def _pieces_of(line: str, directory: str) -> Iterator[str]:
    if is_path(_bare(line), directory) and _exists(_bare(line), directory):
        yield line
        return
    at = 0
    while at < len(line):
        quoted = _QUOTED.match(line, at)
        rest = _UP_TO_SEPARATOR.match(line, quoted.end() if quoted and is_path(quoted[1], directory) else at)
        assert rest is not None
        yield line[at : rest.end()]
        at = len(line) if line.startswith("#", rest.end()) else rest.end() + 1


def _bare(piece: str) -> str:
    return re.sub('^"(.*)"$', r"\1", piece.strip())


def _exists(path: str, directory: str) -> bool:
    return os.path.exists(_located(path, directory))


def _located(path: str, directory: str) -> str:
    if os.path.exists(path):
        return path
    if path.startswith(("~/", "~\\")):
        return os.path.join(home_directory(), path[2:].lstrip("/"))
    return os.path.join(directory, path)
