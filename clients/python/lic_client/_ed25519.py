"""Verifies Ed25519 signatures (RFC 8032), which the standard library can't. All inputs are public."""

from __future__ import annotations

import hashlib

# Extended coordinates: x, y, z, t.
Point = tuple[int, int, int, int]

P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
ZERO = (0, 1, 1, 0)


class Ed25519Key:
    """A public key. Raises ValueError for invalid bytes, and for a key of small order, which anyone can forge."""

    def __init__(self, encoded: bytes) -> None:
        self._encoded = encoded
        self._point = _decode(encoded)
        if _encode(_double(_double(_double(self._point)))) == _encode(ZERO):
            raise ValueError("the key is of small order")

    def verifies(self, message: bytes, signature: bytes) -> bool:
        """RFC 8032, 5.1.7."""
        scalar = int.from_bytes(signature[32:], "little")
        if len(signature) != 64 or scalar >= ORDER:
            return False
        digest = int.from_bytes(hashlib.sha512(signature[:32] + self._encoded + message).digest(), "little") % ORDER
        x, y, z, t = self._point
        return _encode(_sum_of_multiples(scalar, BASE, digest, (-x, y, z, -t))) == signature[:32]


def _encode(point: Point) -> bytes:
    """RFC 8032, 5.1.2."""
    x, y, z, _ = point
    inverse = pow(z, -1, P)
    return (y * inverse % P | (x * inverse % P & 1) << 255).to_bytes(32, "little")


def _decode(encoded: bytes) -> Point:
    """RFC 8032, 5.1.3."""
    sign, y = divmod(int.from_bytes(encoded, "little"), 1 << 255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if len(encoded) != 32 or y >= P or x * x % P != square or (x == 0 and sign):
        raise ValueError("the bytes are not a point of the curve")
    x = x if x & 1 == sign else P - x
    return x, y, 1, x * y % P


def _add(one: Point, other: Point) -> Point:
    a, b = (one[1] - one[0]) * (other[1] - other[0]) % P, (one[1] + one[0]) * (other[1] + other[0]) % P
    c, d = 2 * one[3] * other[3] * D % P, 2 * one[2] * other[2] % P
    e, f, g, h = b - a, d - c, d + c, b + a
    return e * f % P, g * h % P, f * g % P, e * h % P


def _double(point: Point) -> Point:
    x, y, z, _ = point
    a, b = x * x, y * y
    h, g = (a + b) % P, (a - b) % P
    e, f = -2 * x * y % P, (2 * z * z + g) % P
    return e * f % P, g * h % P, f * g % P, e * h % P


def _sum_of_multiples(factor: int, point: Point, other_factor: int, other: Point) -> Point:
    """Both products share their doublings (Shamir's trick)."""
    addends = (ZERO, point, other, _add(point, other))
    total = ZERO
    for bit in reversed(range(max(factor, other_factor).bit_length())):
        total = _double(total)
        if which := (factor >> bit & 1) | (other_factor >> bit & 1) << 1:
            total = _add(total, addends[which])
    return total


BASE = _decode((4 * pow(5, -1, P) % P).to_bytes(32, "little"))
