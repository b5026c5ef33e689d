"""The result of `Client.health` (docs/reference/client-calls.md, Health and connecting)."""

from __future__ import annotations

from typing import Callable, Literal, NamedTuple

from .errors import LicenseError

HealthState = Literal["connecting", "available", "reconnecting", "unavailable", "closed"]


class Health(NamedTuple):
    """Whether a client can ask for seats. It does not say whether seats are free.

    `server` is the leader's name, while the client is connected to it. `error` is what a checkout would raise, if the
    client is `unavailable`, or is `closed` although the program has not closed it, as after a fork.
    """

    state: HealthState
    server: str | None = None
    error: LicenseError | None = None

    @property
    def ready(self) -> bool:
        """The answer for a readiness probe. A client that is `reconnecting` is ready, since its calls wait."""
        return self.state in ("available", "reconnecting")


# Reads the health of one source, in any thread.
HealthReader = Callable[[], Health]


def local_health() -> Health:
    """That of a usable license without servers."""
    return Health("available")
