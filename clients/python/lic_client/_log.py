"""Logs to the logger `lic_client`."""

from __future__ import annotations

import sys
from contextlib import suppress

DEBUG, INFO = 10, 20
# Only for the diagnostic log, so that checkouts cost nothing without it.
TRACE = 5


def may_log() -> bool:
    """A program that has not imported `logging` has no handler for these levels, so it is spared that import."""
    return "logging" in sys.modules


def log(level: int, message: str) -> None:
    if may_log():
        import logging

        logging.getLogger("lic_client").log(level, message)


def log_exception(message: str, error: BaseException) -> None:
    """Never raises, although the import needs a file descriptor, and handlers are the program's code."""
    with suppress(BaseException):
        import logging

        logging.getLogger("lic_client").error(message, exc_info=error)
