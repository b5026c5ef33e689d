"""Reads the settings and licenses that users have saved."""

from __future__ import annotations

import os
import re
from contextlib import suppress

# UTF-16 without a byte order mark is recognized by the zeros among this many bytes.
SAMPLE_BYTES = 1024
NARROW_BYTES_MIN = 256


def content_of(file: str, bytes_max: int) -> bytes:
    """Raises OSError."""
    if os.path.getsize(file) > bytes_max or not os.path.isfile(file):
        raise OSError(0, f"it is not a file of at most {bytes_max} bytes")
    with open(file, "rb") as opened:
        return opened.read()


def decoded(content: bytes) -> str:
    """Windows tools write UTF-16, UTF-8 with a byte order mark, or their code page."""
    # A long text without a zero or a mark of UTF-16 ends at its first zero, whatever follows.
    if content.find(0) >= NARROW_BYTES_MIN and content[0] < 0xFE:
        content = content[: content.find(0)]
    # A program that writes a whole buffer leaves zeros at the end. One of them may belong to a character in UTF-16.
    if bare := content.rstrip(b"\0"):
        content = content[: len(bare) + (len(bare) % 2 if 0 in bare else 0)]
    if content.startswith((b"\xff\xfe", b"\xfe\xff")):
        return content.decode("utf-16", "replace")
    sample = content[:SAMPLE_BYTES]
    if 4 * sample.count(0) >= len(sample) > 0:
        return content.decode("utf-16-le" if sample[1::2].count(0) > sample[::2].count(0) else "utf-16-be", "replace")
    return "".join(map(_decoded_line, content.removeprefix(b"\xef\xbb\xbf").splitlines(keepends=True)))


def _decoded_line(line: bytes) -> str:
    """The lines of one file may come from different editors."""
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode("cp1252", "replace")


def license_files_in(directory: str) -> list[str]:
    """Raises OSError."""
    names = sorted(name for name in os.listdir(directory) if re.fullmatch(r"(?i)[^.].*\.lic", name))
    return [os.path.join(directory, name) for name in names]


def is_activated_file(path: str | None) -> bool:
    return re.fullmatch(r"activated-.*\.lic", os.path.basename(path or "")) is not None


def has_license_file(directory: str) -> bool:
    with suppress(OSError, ValueError):
        return bool(license_files_in(directory))
    return False
