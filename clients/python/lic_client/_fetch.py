"""Fetches a server's license on a connection of its own, which affects no session."""

from __future__ import annotations

from ._addresses import Address
from ._encoding import random_fraction
from ._issuer import License
from ._link import Dialler, Link
from ._log import DEBUG
from ._trust import distrust
from .errors import NotTrusted

# A standby may apply a reload later than it relays the first grant under the new license.
RELAY_LAG_S = 0.5
RETRY_S_MIN, RETRY_S_MAX = 0.1, 1


class Fetch:
    """One fetch for the issuer of a link. It dials again until a welcome arrives. Times are monotonic."""

    def __init__(self, dialler: Dialler, address: Address, link: Link, now: float) -> None:
        self._dialler, self._address, self._issuer = dialler, address, link.issuer
        self._dial_at = now + (0 if link.is_in_control else RELAY_LAG_S)
        self._pause_s = RETRY_S_MIN
        self._link: Link | None = None
        self._issuer.fetch_begun += 1

    def poll(self, now: float) -> bool:
        """Returns whether the issuer has got the result."""
        if self._link is None:
            if now >= self._dial_at:
                self._link = Link(self._dialler, self._address, lambda link, _welcome: link.close())
            return False
        self._link.check_timeout(now)
        if result := self._result_of(self._link):
            self._issuer.fetched(result)
        elif self._link.failure is not None:
            self._dialler.log(DEBUG, f"{self._address}: the license could not be fetched: {self._link.failure!r}")
            self._link, self._dial_at = None, now + self._pause_s * (1 - random_fraction() / 4)
            self._pause_s = min(2 * self._pause_s, RETRY_S_MAX)
        return result is not None

    def close(self) -> None:
        if self._link is not None:
            self._link.close()

    def _result_of(self, link: Link) -> License | NotTrusted | None:
        if not link.welcome:
            return link.failure if isinstance(link.failure, NotTrusted) else None
        # One name may lead to several servers of the triad.
        license = link.issuer.license
        if isinstance(license, License) and self._issuer.key not in license.server_keys:
            return distrust("its license does not list its identity key")
        return license
