"""The result of `Client.consume`. It is imported at its first use, because `dataclasses` takes long to load."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from ._encoding import Message
from ._terms import utc_time


@dataclass(frozen=True)
class Consumption:
    """Units of a metered feature that were used. `left` remain until `resets_at`."""

    feature: str
    count: int
    left: int
    resets_at: datetime | None


def consumption_of(answer: Message) -> Consumption:
    used = answer["consumption"]
    return Consumption(used["feature"], used["count"], used["left"], utc_time(used.get("resetsAtMs")))
