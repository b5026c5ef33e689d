"""The exceptions of this package."""

from __future__ import annotations

from typing import Any, Mapping


class LicenseError(Exception):
    """The base of all exceptions. `code` is stable, `message` is for people, and `details` has the data."""

    def __init__(self, code: str, message: str, details: Mapping[str, Any] | None = None) -> None:
        # With these arguments the exception can be pickled, as process pools do.
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.details: Mapping[str, Any] = details or {}

    def __str__(self) -> str:
        return f"{self.message} ({self.code})"


class Denied(LicenseError):
    """The license or the policy does not allow it: `NO_SEATS`, `WAIT_OVER`, `EXPIRED` and others.

    `NOT_COVERED`: a server has granted what the license does not cover. `details["reason"]` names the check.
    `LICENSE_KEY_UNKNOWN`, `NO_PLACES` and others: the vendor's service has refused a key or a refresh.
    """


class Unavailable(LicenseError):
    """No server in control answered in time: `NO_SERVER`, `NO_QUORUM` or `TIMEOUT`. A retry can help.

    `NO_RESOURCES`: the process has no thread or file descriptor left for a new client.
    `ACTIVATION_UNAVAILABLE`: the vendor's service gave no usable answer.
    """


class NotTrusted(LicenseError):
    """No server proved that a license of the vendor names it: `SERVER_NOT_TRUSTED`."""


class SeatLost(LicenseError):
    """The seat is not held: `LOST` while the servers do not answer, `ENDED` permanently.

    `GRANT_ENDED`: the seat has ended before its checkout could return it. A service should answer all three with 503.
    """

    @property
    def reason(self) -> str:
        """`lost` for the code `LOST`, or else why the seat has ended, such as `revoked` or `expired`."""
        return str(self.details.get("reason", "lost"))

    @property
    def note(self) -> str | None:
        """What the administrator or the servers have said about the end."""
        return self.details.get("note")


class Cancelled(LicenseError):
    """`CANCELLED`: the program has set the `cancel` event of the call."""


class InvalidArgument(LicenseError, ValueError):
    """`INVALID_ARGUMENT`: `details["argument"]` names it."""
