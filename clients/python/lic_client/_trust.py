"""Decides whether a server belongs to the licensee (docs/protocol.md, Hello and welcome)."""

from __future__ import annotations

import json
from hashlib import sha256
from typing import Sequence

from ._arguments import invalid
from ._ed25519 import Ed25519Key
from ._encoding import Message, canonical, from_base64url
from ._rsa import RsaKey
from .errors import NotTrusted


class Trust:
    """Trusts the servers that a license of the vendor names."""

    def __init__(self, vendor_key: str | Sequence[str]) -> None:
        try:
            self._keys = [public_key(text) for text in ([vendor_key] if isinstance(vendor_key, str) else vendor_key)]
        except (AttributeError, TypeError, ValueError):
            self._keys = []
        if not self._keys:
            raise invalid("vendor_key", "must be the text in vendor.pub (ed25519:... or rsa:...), or a list of them")
        self._servers_by_hash: dict[str, set[str]] = {}

    @property
    def license_hash(self) -> str | None:
        """Of the license that was verified last. Servers need not send it again."""
        return next(reversed(self._servers_by_hash), None)

    def check(self, welcome: Message, nonce: str, certificate: bytes | None) -> None:
        """Raises NotTrusted unless a licensed server has signed our nonce, and the certificate that we were shown."""
        try:
            self._check(welcome, nonce, certificate)
        except (AttributeError, LookupError, RecursionError, TypeError, ValueError):
            raise _distrust("its welcome is malformed") from None

    def _check(self, welcome: Message, nonce: str, certificate: bytes | None) -> None:
        if welcome["nonce"] != nonce:
            raise _distrust("it answered with the nonce of another connection")
        key, license_hash = welcome["server"]["key"], welcome["licenseHash"]
        if license_hash not in self._servers_by_hash:
            self._servers_by_hash[license_hash] = self._licensed_servers(welcome.get("license", ""), license_hash)
        if key not in self._servers_by_hash[license_hash]:
            raise _distrust("its license does not name its identity key")
        signed = canonical({name: value for name, value in welcome.items() if name not in ("signature", "license")})
        if not public_key(key).verifies(f"lic-welcome-1\n{signed}".encode(), from_base64url(welcome["signature"])):
            raise _distrust("its signature does not match its identity key")
        if certificate is not None and sha256(certificate).hexdigest() != welcome.get("certificateSha256"):
            raise _distrust("it has not signed the certificate of this connection, which may be intercepted")

    def _licensed_servers(self, text: str, expected_hash: str) -> set[str]:
        """The identity keys that all licenses in `text` name."""
        hashes, servers = [], []
        while text := text.strip("\ufeff \t\r\n"):
            terms, end = json.JSONDecoder().raw_decode(text)
            text = text[end:]
            hashes.append(sha256(canonical(terms).encode()).hexdigest())
            signature = from_base64url(terms["signature"].pop("value"))
            signed = canonical(terms).encode()
            if not any(key.verifies(signed, signature) for key in self._keys):
                raise _distrust("its license is not signed by this product's vendor")
            servers.append({server["key"] for server in terms["servers"]})
        if len(hashes) > 1:
            hashes = [sha256("".join(f"{one}\n" for one in sorted(hashes)).encode()).hexdigest()]
        if hashes != [expected_hash]:
            raise _distrust("its license does not have the announced hash")
        return set.intersection(*servers)


def public_key(text: str) -> Ed25519Key | RsaKey:
    """Raises ValueError for text that is no key."""
    algorithm, _, encoded = text.strip().partition(":")
    if algorithm == "ed25519":
        return Ed25519Key(from_base64url(encoded))
    if algorithm == "rsa":
        return RsaKey(from_base64url(encoded))
    raise ValueError("the algorithm is unknown")


def _distrust(why: str) -> NotTrusted:
    return NotTrusted("SERVER_NOT_TRUSTED", f"The server is not trusted: {why}.")
