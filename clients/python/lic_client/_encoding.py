"""Messages, base64url and canonical JSON."""

from __future__ import annotations

import base64
import json
import os
from typing import Any

Message = dict[str, Any]

_encode_json = json.JSONEncoder(ensure_ascii=False).encode


def given(**fields: object) -> Message:
    """The fields that are not None."""
    return {name: value for name, value in fields.items() if value is not None}


def random_id(byte_count: int) -> str:
    return to_base64url(os.urandom(byte_count))


def random_fraction() -> float:
    """From 0 to 1, for jitter."""
    return int.from_bytes(os.urandom(2), "big") / 65_536


def unique_keys(pairs: list[tuple[str, Any]]) -> Message:
    """Makes a JSON object. Raises ValueError for a key that occurs twice, since parsers differ in which they use."""
    fields = dict(pairs)
    if len(fields) < len(pairs):
        raise ValueError("a key occurs twice")
    return fields


def to_base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def from_base64url(text: str) -> bytes:
    """Raises ValueError for any but the one spelling of the bytes."""
    data = base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))
    if to_base64url(data) != text:
        raise ValueError("the text is not base64url")
    return data


def canonical(value: object) -> str:
    """The form of a JSON value that is signed (RFC 8785)."""
    if isinstance(value, dict):
        names = sorted(value, key=lambda name: str(name).encode("utf-16-be"))
        return "{" + ",".join(f"{canonical(name)}:{canonical(value[name])}" for name in names) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(canonical, value)) + "]"
    if isinstance(value, float):
        return _number(value)
    return _encode_json(value)


def _number(value: float) -> str:
    """Python and ECMAScript choose the same digits, but differ in when they write an exponent."""
    from decimal import Decimal

    if value == 0:
        return "0"
    return format(Decimal(repr(value).removesuffix(".0")), "f" if 1e-6 <= abs(value) < 1e21 else "e")
