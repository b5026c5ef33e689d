"""Verifies license files (docs/reference/protocol.md, The license in a welcome)."""

from __future__ import annotations

import json
import re
from contextlib import suppress
from hashlib import sha256
from typing import Callable, Iterator, Sequence

from ._encoding import Message, canonical, from_base64url, unique_keys
from ._entitlements import active_files, entitlements_of
from ._issuer import License
from .errors import LicenseError

FILES_MAX = 32
# Mail programs insert these kinds of white space.
MAIL_SPACES = "\u00a0\u2000-\u200b\u202f\u3000\ufeff"
# Whether a signature of a message is valid.
Verifier = Callable[[bytes, bytes], bool]
# The keys of each object in a license, by the field that it is in.
KNOWN_KEYS = {
    "": "lic id vendor licensee issuedAt supersedes servers hostId features signature",
    "servers": "rank name address key hostId",
    "signature": "alg keyId value",
    "features": "name version count package suite partOf tokens metered startsAt expiresAt days graceDays overdraft "
    "sharedBy sharersMax named lingerSeconds minimumSeconds borrow supportedUntil leaseSeconds reclaim vendorData",
    "package": "name version seats",
    "suite": "name version",
    "tokens": "name version tokens",
    "named": "changesMax per",
    "borrow": "longestSeconds countMax returnsMax returnsPer",
}


def verify_licenses(texts: Sequence[str], vendor_keys: Sequence[Verifier]) -> License:
    """Each text has one or more files. Raises `LICENSE_INVALID`, `LICENSE_SIGNATURE` or `LICENSE_SET`.

    The message of the error is a clause about whoever has shown the license.
    """
    hashes: list[str] = []
    files: list[Message] = []
    try:
        for file in (file for text in texts for file in files_in(text)):
            if len(files) == FILES_MAX:
                raise LicenseError("LICENSE_SET", f"it has more than {FILES_MAX} license files")
            hashes.append(_hash(canonical(file)))
            signature = file["signature"].pop("value")
            if not _is_signed(canonical(file).encode(), signature, vendor_keys):
                raise LicenseError("LICENSE_SIGNATURE", "its license is not signed by this product's vendor")
            if file["lic"] != 1 or not _is_known(file, ""):
                raise LicenseError("LICENSE_INVALID", "its license has terms that this product is too old for")
            files.append(file)
        of_set = _hash("".join(f"{one}\n" for one in sorted(hashes)))
        return _combine(files, hashes[0] if len(hashes) == 1 else of_set)
    except (AttributeError, LookupError, RecursionError, TypeError, ValueError):
        raise LicenseError("LICENSE_INVALID", "its license is missing or malformed") from None


def _is_signed(message: bytes, signature: str, vendor_keys: Sequence[Verifier]) -> bool:
    with suppress(ValueError):
        return any(verifies(message, from_base64url(signature)) for verifies in vendor_keys)
    return False


def files_in(text: str) -> Iterator[Message]:
    if not text.isascii():
        # White space in strings is signed, and stays.
        spaces = rf'("(?:[^"\\]|\\.)*"?)|[{MAIL_SPACES}]'
        text = re.sub(spaces, lambda match: match[1] or " ", text)
    decoder = json.JSONDecoder(object_pairs_hook=unique_keys)
    while text := text.lstrip(" \t\r\n"):
        file, end = decoder.raw_decode(text)
        text = text[end:]
        yield file


def named_vendor(text: object) -> str | None:
    """The vendor that the first license in a text claims to be of."""
    with suppress(LookupError, RecursionError, StopIteration, TypeError, ValueError):
        if isinstance(text, str) and isinstance(vendor := next(files_in(text))["vendor"], str):
            return vendor
    return None


def _is_known(value: object, field: str) -> bool:
    """A newer term may restrict what the license allows, so it can't be ignored."""
    if isinstance(value, list):
        return all(_is_known(item, field) for item in value)
    if not isinstance(value, dict):
        return True
    known = KNOWN_KEYS.get(field, "").split()
    return all(key in known and _is_known(inner, key) for key, inner in value.items())


def _combine(files: list[Message], license_hash: str) -> License:
    """Refuses what servers would not load together. A file that is there twice would double its seats."""
    [(_, keys), *others] = {(file["vendor"], frozenset(one["key"] for one in file["servers"])) for file in files}
    if others or len({file["id"] for file in files}) < len(files):
        raise LicenseError("LICENSE_SET", "its license files repeat an id, or differ in their vendor or servers")
    ids = frozenset(file["id"] for file in active_files(files))
    if not ids:
        raise LicenseError("LICENSE_SET", "each of its license files is superseded by another")
    supersedes = frozenset(one for file in files for one in file.get("supersedes", ()))
    try:
        return License(license_hash, keys, ids, supersedes, entitlements_of(files))
    except ValueError:
        raise LicenseError("LICENSE_SET", "the features of its license files don't add up") from None


def _hash(text: str) -> str:
    return sha256(text.encode()).hexdigest()
