"""Builds a client's sources from its options."""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable, NamedTuple

from ._arguments import invalid
from ._lease import Clock
from ._settings import Site
from ._sources import Sources
from ._trust import Trust

# These are imported at their first use, so that a program that only takes seats starts faster.
if TYPE_CHECKING:
    from ._hosted_keys import HostedKeys
    from ._license_texts import LicenseChecks
    from ._proxy import Proxy
    from ._refresher import Refresher


class SourceSetup(NamedTuple):
    """The validated options that several sources need."""

    site: Site
    trust: Trust
    user: str
    host: str
    tls_only: bool
    accepts_local: bool
    timeout_s: float
    # For the vendor's service and for hosted seats.
    proxy: Proxy | None
    clock: Clock
    log: Callable[[str], None]

    def license_checks(self) -> LicenseChecks:
        from ._license_texts import LicenseChecks

        return LicenseChecks(self.trust, self.tls_only, self.accepts_local)

    def open_activation(self, url: str) -> Refresher:
        from ._activation_records import Records
        from ._activations import Activations
        from ._hosted_records import HostedRecords
        from ._refresher import Refresher
        from ._vendor_service import VendorService

        service, records = VendorService(url, self.proxy), Records(self.site, self.license_checks(), self.clock)
        product = {"vendor": self.site.vendor, "name": self.host, "vendorKeys": self.trust.key_ids}
        origin = {"url": url.rstrip("/"), "vendorKeys": self.trust.key_texts}
        hosted = HostedRecords(self.site.directories, records.attempts, origin)
        return Refresher(Activations(service, records, hosted, product, self.clock, self.log), self.clock)

    def open_sources(self, trial: str | None, store: str | None, refresher: Refresher | None) -> Sources:
        if trial is not None and not (isinstance(trial, str) and "{" in trial):
            raise invalid("trial", f"must be the text of a license, not {trial!r:.40}")
        trial = trial if self.site.allows_trial else None
        if not self.site.has_files and trial is None:
            return Sources(self.site)
        from ._license_files import LicenseFiles
        from ._local_license import Holder

        holder = Holder(self.user, self.host, store, self.clock, self.log)
        return LicenseFiles(self.site, self.license_checks(), holder, trial, refresher, self._hosted_keys(refresher))

    def _hosted_keys(self, refresher: Refresher | None) -> HostedKeys | None:
        if refresher is None or self.site.vendor is None:
            return None
        from ._hosted_keys import HostedKeys, KeyParts
        from ._hosted_servers import Ways

        parts = KeyParts(
            refresher.activations, self.clock, refresher.in_thread, Ways(self.proxy), self.tls_only, self.timeout_s
        )
        return HostedKeys(self.site.vendor, parts)
