"""What the client knows of the license of a server that it is connected to."""

from __future__ import annotations

from typing import Mapping, NamedTuple

from ._entitlements import Entitlements
from .errors import NotTrusted


class License(NamedTuple):
    """The verified license files of a triad. `ids` are those in effect."""

    hash: str
    server_keys: frozenset[str]
    ids: frozenset[str]
    supersedes: frozenset[str]
    entitlements: Entitlements


class Issuer:
    """A server that has proved its key. Its license may change during the connection, so it can be fetched again.

    Fetches are numbered, since only one that began after an answer shows the license of that answer.
    """

    def __init__(self, key: str, license: License, verified: Mapping[str, License]) -> None:
        self.key = key
        # From the newest welcome.
        self.license: License | NotTrusted = license
        self._verified = verified
        self.fetch_wanted = self.fetch_begun = self.fetch_done = 0

    @property
    def licenses(self) -> list[License]:
        """All verified licenses that name this server, the newest first."""
        return [license for license in reversed(list(self._verified.values())) if self.key in license.server_keys]

    def fetched(self, license: License | NotTrusted) -> None:
        """Records the result of the fetch that began last."""
        self.license, self.fetch_done = license, self.fetch_begun


class Origin:
    """The server that an answer came from, and the license that the answer names.

    A held grant has no `license_hash`, since it is checked against the license of the newest welcome.
    """

    def __init__(self, issuer: Issuer, license_hash: str | None = None) -> None:
        self.issuer, self.license_hash = issuer, license_hash
        self._fetch: int | None = None

    @property
    def license(self) -> License | None:
        """The license that the answer was given under. None unless it is verified."""
        if self.license_hash is not None:
            return next((one for one in self.issuer.licenses if one.hash == self.license_hash), None)
        return self.issuer.license if isinstance(self.issuer.license, License) else None

    def fetch(self) -> bool:
        """Asks once for a fetch of the license. Returns whether that is done."""
        if self._fetch is None:
            self._fetch = self.issuer.fetch_wanted = self.issuer.fetch_begun + 1
        return self.issuer.fetch_done >= self._fetch
