"""The format of the license store (clients/README.md, Format)."""

from __future__ import annotations

import json
import math
from hashlib import sha256

from ._encoding import Message
from ._messages import is_license_store
from .errors import LicenseError


def parse_store(content: bytes, key: str, path: str) -> Message:
    """Only the records of the license with this key are checked."""
    if not content:
        return {}
    header, _, body = content.partition(b"\n")
    try:
        records: Message = json.loads(body.decode(), parse_float=_finite, parse_constant=_finite)
        if header == _header(body) and is_license_store(records, key):
            return records
    except (RecursionError, ValueError):
        pass
    message = f"The license store {path} is damaged, or from a newer product. Restore it, or ask the vendor."
    raise LicenseError("LICENSE_STORE_INVALID", message, {"file": path})


def format_store(records: Message) -> bytes:
    body = json.dumps(records, separators=(",", ":")).encode()
    return _header(body) + b"\n" + body


def _finite(text: str) -> float:
    """Python would read NaN and 1e999, and write back what is no JSON for the other clients."""
    if not math.isfinite(number := float(text)):
        raise ValueError(text)
    return number


def _header(body: bytes) -> bytes:
    return f"lic-license-store 1 {sha256(body).hexdigest()}".encode()
