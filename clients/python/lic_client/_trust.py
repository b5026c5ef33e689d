"""Decides whether a server belongs to the licensee (docs/reference/protocol.md, Hello and welcome)."""

from __future__ import annotations

import re
from hashlib import sha256
from typing import Protocol, Sequence

from ._arguments import invalid
from ._ed25519 import Ed25519Key
from ._encoding import Message, canonical, from_base64url
from ._issuer import Issuer, License
from ._licenses import named_vendor, verify_licenses
from .errors import LicenseError, NotTrusted

# The formats that licenses use. Any other spelling in a revocation list would never match.
_LICENSE_ID = r"(?=.{1,256}$)\S+( \S+)*"
_SERVER_KEY = r"ed25519:[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]"


class Key(Protocol):
    def verifies(self, message: bytes, signature: bytes) -> bool:
        """Whether the key's owner has signed the message."""


class Trust:
    """Trusts the servers that a license of the vendor names."""

    def __init__(
        self,
        vendor_key: str | Sequence[str],
        revoked_licenses: str | Sequence[str] = (),
        revoked_server_keys: str | Sequence[str] = (),
    ) -> None:
        try:
            texts = [vendor_key] if isinstance(vendor_key, str) else list(vendor_key)
            self._keys = [public_key(text) for text in texts]
        except (AttributeError, TypeError, ValueError):
            self._keys = []
        if not self._keys:
            raise invalid("vendor_key", "must be the text in vendor.pub (ed25519:... or rsa:...), or a list of them")
        self.key_texts = [text.strip() for text in texts]
        self.key_ids = [sha256(text.encode()).hexdigest()[:16] for text in self.key_texts]
        self._revoked_ids = _listed("revoked_licenses", revoked_licenses, _LICENSE_ID, "license ids")
        self._revoked_keys = _listed("revoked_server_keys", revoked_server_keys, _SERVER_KEY, "keys (ed25519:...)")
        self._verified: dict[str, License] = {}
        # The newest receipt of a trusted server. Each hello repeats it, so that servers notice if they have lost data.
        self.receipt: str | None = None

    @property
    def license_hash(self) -> str | None:
        """The hash of the license that was verified last. Servers need not send it again."""
        return next(reversed(self._verified), None)

    def verify(self, texts: Sequence[str]) -> License:
        """See `verify_licenses`. Any thread may call it."""
        return verify_licenses(texts, [key.verifies for key in self._keys])

    def revocation(self, license: License, server_key: str) -> str | None:
        """What the vendor has revoked, if anything."""
        if revoked := license.ids & self._revoked_ids:
            return f"the vendor has revoked its license {min(revoked)}"
        return "the vendor has revoked the server's identity key" if server_key in self._revoked_keys else None

    def check(self, welcome: Message, nonce: str, certificate_sha256: str | None) -> Issuer:
        """Raises NotTrusted unless a licensed server has signed our nonce, and the certificate that we were shown."""
        try:
            return self._check(welcome, nonce, certificate_sha256)
        except LicenseError as cause:
            error = cause if isinstance(cause, NotTrusted) else distrust(cause.message)
        except (AttributeError, LookupError, RecursionError, TypeError, ValueError):
            error = distrust("its welcome is malformed")
        raise NotTrusted(error.code, error.message, {"vendor": named_vendor(welcome.get("license"))})

    def _check(self, welcome: Message, nonce: str, certificate_sha256: str | None) -> Issuer:
        if welcome["nonce"] != nonce:
            raise distrust("it answered with the nonce of another connection")
        key, license_hash = welcome["server"]["key"], welcome["licenseHash"]
        license = self._verified.get(license_hash) or self.verify([welcome.get("license", "")])
        if license.hash != license_hash:
            raise distrust("its license does not match the announced hash")
        if key not in license.server_keys:
            raise distrust("its license does not list its identity key")
        if why := self.revocation(license, key):
            raise distrust(why)
        signed = canonical({name: value for name, value in welcome.items() if name not in ("signature", "license")})
        if not public_key(key).verifies(f"lic-welcome-1\n{signed}".encode(), from_base64url(welcome["signature"])):
            raise distrust("its signature does not match its identity key")
        if certificate_sha256 is None and "certificateSha256" in welcome:
            raise distrust("it signed a TLS certificate, but this connection is not encrypted. Use its tls:// address")
        if certificate_sha256 is not None and certificate_sha256 != welcome.get("certificateSha256"):
            raise distrust("it did not sign the certificate of this connection, which may be intercepted")
        self._verified[license_hash] = license
        return Issuer(key, license, self._verified)


def _listed(argument: str, value: str | Sequence[str], pattern: str, what: str) -> frozenset[str]:
    try:
        texts = frozenset(text.strip() for text in ([value] if isinstance(value, str) else value))
        if all(re.fullmatch(pattern, text) for text in texts):
            return texts
    except (AttributeError, TypeError):
        pass
    raise invalid(argument, f"must be a list of {what}, not {value!r:.80}")


def public_key(text: str) -> Key:
    """Raises ValueError for text that is not a key."""
    algorithm, _, encoded = text.strip().partition(":")
    if algorithm == "ed25519":
        return Ed25519Key(from_base64url(encoded))
    if algorithm == "rsa":
        from ._rsa import RsaKey

        return RsaKey(from_base64url(encoded))
    raise ValueError("the algorithm is unknown")


def distrust(why: str) -> NotTrusted:
    return NotTrusted("SERVER_NOT_TRUSTED", f"The server is not trusted: {why}.")
