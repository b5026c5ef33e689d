"""Validates arguments against the protocol's limits (docs/reference/protocol.md, Limits)."""

from __future__ import annotations

import os
from types import TracebackType

from .errors import InvalidArgument, LicenseError

NAME_CHARS_MAX = 128
LABEL_CHARS_MAX = 256
COUNT_MAX = 1_000_000
WAIT_S_MAX = 86_400


def invalid(argument: str, problem: str) -> InvalidArgument:
    return InvalidArgument("INVALID_ARGUMENT", f'"{argument}" {problem}.', {"argument": argument})


def name(argument: str, value: object) -> str:
    if not isinstance(value, str) or not 1 <= len(value) <= NAME_CHARS_MAX:
        raise invalid(argument, f"must be a string of 1 to {NAME_CHARS_MAX} characters, not {value!r:.40}")
    return value


def optional_name(argument: str, value: object) -> str | None:
    return None if value is None else name(argument, value)


def optional_text(argument: str, value: object, least: int, most: int) -> str | None:
    """Measures it in UTF-16 code units, as the servers do."""
    if value is None:
        return None
    if not isinstance(value, str) or not least <= len(value.encode("utf-16-le", "surrogatepass")) // 2 <= most:
        raise invalid(argument, f"must be a string of {least} to {most} characters, not {value!r:.40}")
    return value


def count(argument: str, value: object, most: int = COUNT_MAX) -> int:
    if isinstance(value, bool) or not isinstance(value, int) or not 1 <= value <= most:
        raise invalid(argument, f"must be a whole number from 1 to {most}, not {value!r:.40}")
    return value


def seconds(argument: str, value: object, least: float = 0, most: float = WAIT_S_MAX) -> float:
    if isinstance(value, bool) or not isinstance(value, (int, float)) or not least <= value <= most:
        raise invalid(argument, f"must be a number of seconds from {least} to {most}, not {value!r:.40}")
    return value


def flag(argument: str, value: object) -> bool:
    if not isinstance(value, bool):
        raise invalid(argument, f"must be True or False, not {value!r:.40}")
    return value


def path(argument: str, value: object) -> str:
    """Returns the absolute path."""
    if not isinstance(value, (str, os.PathLike)) or not os.fspath(value) or "\0" in os.fsdecode(value):
        raise invalid(argument, f"must be the path of a file, not {value!r:.40}")
    return os.path.abspath(os.fsdecode(value))


def callbacks(**values: object) -> None:
    for argument, value in values.items():
        if value is not None and not callable(value):
            raise invalid(argument, f"must be a function, not {value!r:.40}")


class ShortTraceback:
    """Ends the traceback of a `LicenseError` at the public function: the frames below it explain nothing."""

    def __enter__(self) -> None:
        pass

    def __exit__(self, _kind: object, error: BaseException | None, traceback: TracebackType | None) -> None:
        if isinstance(error, LicenseError) and traceback is not None:
            traceback.tb_next = None
