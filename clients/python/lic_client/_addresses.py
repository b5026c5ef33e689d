"""Parses server addresses, and finds the configured servers of a site."""

from __future__ import annotations

import os
import re
import sys
from typing import NamedTuple, Sequence

from ._arguments import ShortTraceback, invalid, name
from .errors import LicenseError

DEFAULT_PORT = 7411
FILE_BYTES_MAX = 65_536
# A number alone is a port whose host is missing.
_FORM = r"(?:([A-Za-z]+)://)?(?:(\d{0,5})@)?(?!\d+(?:[:/]|$))(\w[\w.-]*|\[[\w:.%]+\])(?::(\d{1,5}))?/?"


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


def parse_setting(servers: str | Sequence[str]) -> list[str]:
    """The entries of a setting: addresses, and paths as they are written."""
    try:
        return _split(servers if isinstance(servers, str) else "\n".join(servers))
    except TypeError:
        raise invalid("servers", "must be a list of addresses and paths, or one string with commas") from None


def is_path(entry: str) -> bool:
    if "://" in entry:
        return False
    return bool(re.search(r"^[./]|\\|/\S", entry)) or (entry.lower().endswith(".lic") and os.path.exists(entry))


def parse_addresses(servers: str | Sequence[str], tls_only: bool = False) -> list[Address]:
    """Paths are skipped. So are WebSocket addresses, so that one list serves all products of a site."""
    texts = [entry for entry in parse_setting(servers) if not is_path(entry)]
    addresses = [parse_address(text) for text in texts if not text.lower().startswith(("ws://", "wss://"))]
    for address in addresses:
        if tls_only and address.scheme != "tls":
            raise invalid("servers", f"has {address}, but this product connects only with TLS: use a tls:// address")
    return addresses


def servers_from(vendor: str, fallback: Sequence[str] | None = None) -> list[str]:
    """The customer's servers and license files: from `ACME_LICENSE_SERVERS` for "acme", `LIC_SERVERS` or a file.

    If no source has an entry, it returns `fallback`, or raises `SERVERS_NOT_CONFIGURED` with a list of the sources.
    """
    with ShortTraceback():
        variables = [re.sub("[^A-Z0-9]", "_", name("vendor", vendor).upper()) + "_LICENSE_SERVERS", "LIC_SERVERS"]
        for variable in variables:
            if servers := _split(os.environ.get(variable, "")):
                return servers
        files = _files_of(vendor)
        for file in files:
            if servers := _split(_read(file)):
                return servers
    if fallback is not None:
        return _split(fallback) if isinstance(fallback, str) else list(fallback)
    from pathlib import Path

    advice = f"Set {' or '.join(variables)}, or write them into {' or '.join(files)}."
    details = {"variables": variables, "files": list(map(Path, files))}
    raise LicenseError("SERVERS_NOT_CONFIGURED", f"No license servers are configured. {advice}", details)


def _split(text: str) -> list[str]:
    """Splits a list, also at a colon before `port@`, as in FlexNet's lists on Unix."""
    entries = []
    for piece in re.split(r"[,;\r\n]", re.sub(r"#[^\r\n]*", "", text)):
        piece = re.sub('^"(.*)"$', r"\1", piece.strip())
        entries += [piece] if is_path(piece) else re.split(r"\s+|:(?=\d*@)", piece)
    return [entry for entry in entries if entry]


def _files_of(vendor: str) -> list[str]:
    """The files to search, in order: vendor-specific before generic, and the user's before the machine's."""
    home = os.environ.get("HOME")
    directories = {
        "win32": [os.environ.get("APPDATA"), os.environ.get("ProgramData") or "C:/ProgramData"],
        "darwin": [home and f"{home}/Library/Application Support", "/Library/Application Support"],
    }.get(sys.platform, [os.environ.get("XDG_CONFIG_HOME") or (home and f"{home}/.config"), "/etc"])
    bases = [base for base in directories if base]
    return [os.path.join(base, owner, "license-servers.conf") for owner in (vendor, "lic") for base in bases]


def _read(file: str) -> str:
    """Empty if the file is missing, or in a directory that this user may not enter."""
    if not os.path.exists(file):
        return ""
    try:
        return text_in(file, FILE_BYTES_MAX)
    except OSError as error:
        raise LicenseError("SERVERS_NOT_CONFIGURED", f"{file} can't be read: {error.strerror}.") from None


def text_in(file: str, bytes_max: int) -> str:
    """Raises OSError."""
    if os.path.getsize(file) > bytes_max or not os.path.isfile(file):
        raise OSError(0, f"it is not a file of at most {bytes_max} bytes")
    with open(file, "rb") as opened:
        content = opened.read()
    # Windows tools write UTF-16, UTF-8 with a byte order mark, or their code page.
    if content.startswith((b"\xff\xfe", b"\xfe\xff")):
        return content.decode("utf-16", "replace")
    try:
        return content.decode("utf-8-sig")
    except UnicodeDecodeError:
        return content.removeprefix(b"\xef\xbb\xbf").decode("cp1252", "replace")
