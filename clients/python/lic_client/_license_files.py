"""Turns license files into sources, and follows their changes (docs/reference/local-licenses.md, License files)."""

from __future__ import annotations

import errno
import os
from typing import TYPE_CHECKING, Union

from ._held import SERVER, SeatSource
from ._host_facts import host_facts, host_id_clause
from ._license_texts import FILE_BYTES_MAX, LicenseChecks, Usable, unusable
from ._local_license import Holder, LocalLicense
from ._settings import Setting, Site
from ._sources import Source, Sources, sources_of, without_duplicates
from ._terms import start_ms
from ._text_files import content_of, is_activated_file, license_files_in
from .errors import LicenseError

if TYPE_CHECKING:
    from ._hosted_keys import HostedKeys
    from ._refresher import Refresher

DIRECTORY_FILES_MAX = 256
# These errors say nothing about a file, so what was read before stays active.
_OUTAGES = "EMFILE ENFILE ENOMEM EAGAIN EBUSY EIO ESTALE ETIMEDOUT ENOTCONN EHOSTDOWN EHOSTUNREACH ENETUNREACH".split()

# The thread of the files must import nothing, during which a fork would inherit a lock.
for _module in ("datetime", "encodings.cp1252", "encodings.utf_16", "encodings.utf_16_be", "encodings.utf_16_le"):
    __import__(_module)

_Found = list[tuple[SeatSource, Union[Usable, LicenseError]]]


class LicenseFiles(Sources):
    """A path or license that can't be used becomes a source that answers with its error."""

    def __init__(
        self,
        site: Site,
        checks: LicenseChecks,
        holder: Holder,
        trial: str | None,
        refresher: Refresher | None = None,
        hosted: HostedKeys | None = None,
    ) -> None:
        super().__init__(site)
        self._checks, self.refresher, self._hosted = checks, refresher, hosted
        self._holder = holder if refresher is None else holder._replace(before_renewal=self.scan)
        in_trial = [] if trial is None else checks.of(trial, "The trial", is_trial=True)
        self._trial: _Found = [(SeatSource("trial"), one) for one in in_trial]
        # The last content and result of each path. A file's time and size would miss some changes.
        self._known: dict[str, tuple[bytes | None, _Found]] = {}
        # A license outlasts its file, since its seats stay.
        self._licenses: dict[str, LocalLicense] = {}
        self.scan()

    def scan(self) -> None:
        activated = self.refresher.activations.records.read() if self.refresher else []
        installed: _Found = [(SeatSource("file", one.path("lic")), one.license) for one in activated]
        paths = {name.path for name, _ in installed}
        in_files = (one for path in self.site.directories for one in self._read(path, files_min=0))
        installed += [(name, one) for name, one in in_files if isinstance(one, Usable) or name.path not in paths]
        found = [(Setting(), installed)]
        for setting in self.site.settings:
            found.append((setting, [one for path in setting.paths for one in self._read(path, files_min=1)]))
        found.append((Setting(), self._trial))
        editions = [one for _, ones in found for _, one in ones if isinstance(one, Usable) and not one.addresses]
        latest = {one.key: one for one in sorted(reversed(editions), key=lambda one: start_ms(one.file["issuedAt"]))}
        in_directories, *others = (sources_of(setting, self._sources_in(ones, latest)) for setting, ones in found)
        hosted = [Source(SERVER, hosted=key) for key in self._hosted.scan()] if self._hosted else []
        sources = [*in_directories, *hosted, *(one for ones in others for one in ones)]
        self.current, self.activated = without_duplicates(sources), activated

    def _sources_in(self, found: _Found, latest: dict[str, Usable]) -> list[Source]:
        sources = []
        for name, one in found:
            if isinstance(one, LicenseError):
                sources.append(Source(name, error=one))
            elif one.addresses:
                sources.append(Source(name, addresses=one.addresses))
            elif one is latest[one.key]:
                if one.key not in self._licenses:
                    self._licenses[one.key] = LocalLicense(name, one.file, self._holder)
                self._licenses[one.key].replace(name, one.file)
                sources.append(Source(name, self._licenses[one.key]))
        return sources

    def _read(self, path: str, files_min: int | None = None) -> _Found:
        """With `files_min` the path may be a directory. With 0 it is a license directory, which may be missing."""
        name, (content, found) = SeatSource("file", path), self._known.pop(path, (None, []))
        try:
            if files_min is not None and (files_min == 0 or os.path.isdir(path)):
                content, found = None, [one for file in _files_in(path, files_min) for one in self._read(file)]
            elif (new := content_of(path, FILE_BYTES_MAX)) != content:
                content, found = new, [(name, self._advised(path, one)) for one in self._checks.of(new, path)]
        except (OSError, ValueError) as error:
            if files_min == 0 and isinstance(error, (FileNotFoundError, NotADirectoryError, PermissionError)):
                return []
            if not found or errno.errorcode.get(getattr(error, "errno", 0)) not in _OUTAGES:
                return [(name, unusable(path, "LICENSE_UNREADABLE", str(getattr(error, "strerror", error))))]
        self._known[path] = content, found
        return found

    def _advised(self, path: str, one: Usable | LicenseError) -> Usable | LicenseError:
        if isinstance(one, Usable) or one.code != "HOST_ID_MISMATCH" or not is_activated_file(path):
            return one
        cause = "This license was activated for another machine, or this machine's host id has changed."
        return LicenseError(one.code, f"{cause} {self.site.key_advice} T{host_id_clause(host_facts())[1:]}.")


def _files_in(directory: str, files_min: int) -> list[str]:
    if not files_min <= len(files := license_files_in(directory)) <= DIRECTORY_FILES_MAX:
        raise OSError(0, f"expected {files_min} to {DIRECTORY_FILES_MAX} files *.lic, found {len(files)}")
    return files
