"""Dates and versions, as licenses write them (docs/reference/license-file.md)."""

from __future__ import annotations

import math
import re
from typing import TYPE_CHECKING

# Many programs need no dates, so `datetime` is imported where it is used.
if TYPE_CHECKING:
    from datetime import datetime

DAY_MS = 86_400_000
_DATE = r"(?a)(\d{4}-\d\d-\d\d)(?:T(\d\d:\d\d(?::\d\d)?)(?:\.(\d+))?Z)?"


def parse_version(text: str) -> tuple[int, ...] | None:
    """The numbers without trailing zeros, so that all spellings are equal. None for text that is no version."""
    parts = text.split(".")
    if len(parts) > 8 or not text.isascii() or not all(part.isdigit() and len(part) <= 9 for part in parts):
        return None
    numbers = [int(part) for part in parts]
    while len(numbers) > 1 and numbers[-1] == 0:
        numbers.pop()
    return tuple(numbers)


def start_ms(text: str) -> int:
    """The first millisecond (UTC) of a date or an instant. Raises ValueError for other text."""
    from datetime import datetime

    match = re.fullmatch(_DATE, text)
    if match is None:
        raise ValueError("neither a date nor an instant")
    time = datetime.fromisoformat(f"{match[1]}T{match[2] or '00:00'}+00:00")
    return round(time.timestamp()) * 1000 + int((match[3] or "").ljust(3, "0")[:3])


def end_ms(text: str | None) -> float:
    """The first millisecond after a date, or an instant itself. Infinite for None."""
    return math.inf if text is None else start_ms(text) + (0 if "T" in text else DAY_MS)


def end_text(ms: float) -> str:
    """Formats an expiry: the last day, or the time if it is not the end of a day."""
    return day_text(ms - DAY_MS) if ms % DAY_MS == 0 else f"{time_text(ms)} UTC"


def day_text(ms: float) -> str:
    """The day of a time, such as "2026-12-31 UTC". The user's calendar may show another day."""
    return f"{time_text(ms)[:10]} UTC"


def time_text(ms: float) -> str:
    time = utc_time(ms)
    return "9999-12-31 23:59" if time is None else f"{time:%Y-%m-%d %H:%M}"


def utc_time(ms: float | None) -> datetime | None:
    """None also for a time after the year 9999, which `datetime` can't hold."""
    from datetime import datetime, timedelta, timezone

    try:
        return None if ms is None else datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(milliseconds=ms)
    except OverflowError:
        return None
