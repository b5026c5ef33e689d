"""Verifies the token of a borrow (docs/reference/protocol.md, The borrow token)."""

from __future__ import annotations

import json
import re
from typing import NamedTuple

from ._coverage import Claim, Covered, NotCovered, check_coverage
from ._encoding import Message, canonical, from_base64url, unique_keys
from ._issuer import License
from ._messages import is_borrow_token
from ._tally import Tally
from ._terms import parse_version
from ._trust import Trust, public_key
from .errors import Denied, LicenseError


class Token(NamedTuple):
    """A token that a licensed server has signed."""

    text: str
    fields: Message
    license: License

    def is_for(self, host: str) -> bool:
        return _short_name(self.fields["host"]) == _short_name(host)

    @property
    def may_return_early(self) -> bool:
        """A token does not say which pool has lent the seats, so this is False only if every pool forbids it."""
        fields = self.fields
        limits = [
            source.pool.terms["borrow"].get("returnsMax", float("inf")) >= fields["count"] * (source.price or 1)
            for source in self.license.entitlements.get(fields["feature"], ())
            if "borrow" in source.pool.terms and parse_version(source.version) == parse_version(fields["version"])
        ]
        return any(limits) or not limits


def verify_token(text: str, trust: Trust) -> Token:
    """Raises `BORROW_INVALID`, `BORROW_SIGNATURE`, and the errors of `verify_licenses`."""
    try:
        fields = json.loads(text, object_pairs_hook=unique_keys)
    except (RecursionError, ValueError):
        fields = None
    if not is_borrow_token(fields):
        raise unusable("BORROW_INVALID", "its token is malformed")
    try:
        license = trust.verify(fields["licenses"])
    except LicenseError as error:
        raise unusable(error.code, error.message) from None
    if fields["server"] not in license.server_keys:
        raise unusable("BORROW_SIGNATURE", "its license does not list the server that signed it")
    if not _is_signed(fields):
        raise unusable("BORROW_SIGNATURE", "it was modified after it was signed")
    return Token(text, fields, license)


def check_token(token: Token, trust: Trust, host: str, request: Message, now_ms: float) -> Covered:
    """Whether the token may serve a request on this host. It does not check whether the borrow has expired."""
    fields = token.fields
    if not token.is_for(host):
        message = f"The seat was borrowed for host {fields['host']}, not {host}."
        message += " Use the original host, or return the seat."
        raise LicenseError("BORROW_OTHER_HOST", message)
    if why := trust.revocation(token.license, fields["server"]):
        message = f"The borrowed seat cannot be used: {why}. Ask the vendor for a new license."
        raise LicenseError("LICENSE_REVOKED", message)
    claim = Claim("borrow", {"count": fields["count"], **request}, fields)
    coverage = check_coverage(token.license.entitlements, claim, now_ms, Tally())
    if isinstance(coverage, NotCovered):
        details = {"reason": coverage.reason, "feature": fields["feature"]}
        raise Denied("NOT_COVERED", f"The license does not cover the borrowed seat. {coverage.message}", details)
    return coverage


def unusable(code: str, why: str) -> LicenseError:
    message = f"The borrowed seat cannot be used: {why}. Borrow again while a license server is reachable."
    return LicenseError(code, message)


def _is_signed(fields: Message) -> bool:
    try:
        signed = canonical({name: value for name, value in fields.items() if name != "signature"})
        return public_key(fields["server"]).verifies(signed.encode(), from_base64url(fields["signature"]))
    except ValueError:
        return False


def _short_name(host: str) -> str:
    """Case and domain are ignored, because macOS changes both with the network. An address has no domain."""
    label = re.match(r"(?![0-9]+\.)[^.:]+(?=\.)", host)
    return (label[0] if label else host).lower().replace("ς", "σ")
