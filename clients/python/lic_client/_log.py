"""Logs to the logger `lic_client`."""

from __future__ import annotations

import sys

DEBUG, INFO = 10, 20


def log(level: int, message: str, *values: object) -> None:
    """A program that has not imported `logging` has no handler for these levels, so it is spared that import."""
    if "logging" in sys.modules:
        import logging

        logging.getLogger("lic_client").log(level, message, *values)


def log_exception(message: str) -> None:
    import logging

    logging.getLogger("lic_client").exception(message)
