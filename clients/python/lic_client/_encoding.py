"""Messages, base64url and canonical JSON."""

from __future__ import annotations

import base64
import json
import secrets
from decimal import Decimal
from typing import Any

Message = dict[str, Any]


def given(**fields: object) -> Message:
    """The fields that are not None."""
    return {name: value for name, value in fields.items() if value is not None}


def random_id(byte_count: int) -> str:
    return secrets.token_urlsafe(byte_count)


def from_base64url(text: str) -> bytes:
    return base64.b64decode(text + "=" * (-len(text) % 4), b"-_", validate=True)


def canonical(value: object) -> str:
    """The form of a JSON value that is signed (RFC 8785)."""
    if isinstance(value, dict):
        names = sorted(value, key=lambda name: str(name).encode("utf-16-be"))
        return "{" + ",".join(f"{canonical(name)}:{canonical(value[name])}" for name in names) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(canonical, value)) + "]"
    if isinstance(value, float):
        return _number(value)
    return json.dumps(value, ensure_ascii=False)


def _number(value: float) -> str:
    """Python and ECMAScript choose the same digits, but differ in when they write an exponent."""
    if value == 0:
        return "0"
    return format(Decimal(repr(value).removesuffix(".0")), "f" if 1e-6 <= abs(value) < 1e21 else "e")
