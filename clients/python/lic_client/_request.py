"""What a program asks for."""

from __future__ import annotations

from typing import Sequence

from . import _arguments as checked
from ._arguments import ShortTraceback
from ._encoding import Message, given

FEATURES_MAX = 32
# They say whom a request is for, and apply to all its features.
HOLDER_FIELDS = ("user", "project", "label")


class Request:
    """The seats of one feature, for `Client.seats`. The arguments are those of `Client.seat`."""

    def __init__(
        self,
        feature: str,
        *,
        count: int = 1,
        count_min: int | None = None,
        version: str | None = None,
        released_at: str | None = None,
        display: str | None = None,
        share_key: str | None = None,
    ) -> None:
        with ShortTraceback():
            self._fields = given(
                feature=checked.name("feature", feature),
                count=checked.count("count", count),
                countMin=None if count_min is None else checked.count("count_min", count_min, most=count),
                version=checked.optional_name("version", version),
                releasedAt=checked.optional_name("released_at", released_at),
                display=checked.optional_name("display", display),
                shareKey=checked.optional_name("share_key", share_key),
            )

    def __repr__(self) -> str:
        return f"<Request {self._fields}>"


def holder_of(user: str | None = None, project: str | None = None, label: str | None = None) -> Message:
    """The `HOLDER_FIELDS` of a message."""
    return given(
        user=checked.optional_text("user", user, 1, checked.NAME_CHARS_MAX),
        project=checked.optional_text("project", project, 1, checked.NAME_CHARS_MAX),
        label=checked.optional_text("label", label, 0, checked.LABEL_CHARS_MAX) or None,
    )


def fields_of(requests: Sequence[Request | str]) -> Message:
    """The fields of a message that asks for all of them."""
    if not isinstance(requests, (list, tuple)) or not 1 <= len(requests) <= FEATURES_MAX:
        raise checked.invalid("requests", f"must be a list of 1 to {FEATURES_MAX} features, not {requests!r:.40}")
    first, *more = items = [(one if isinstance(one, Request) else Request(one))._fields for one in requests]
    if len({item["feature"] for item in items}) < len(items):
        raise checked.invalid("requests", "must name each feature once")
    return given(**first, more=more or None)
