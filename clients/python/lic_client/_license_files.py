"""Turns license files into sources and addresses (docs/reference/local-licenses.md, The setting)."""

from __future__ import annotations

import json
import os
import re
from itertools import islice
from typing import NoReturn, Sequence

from ._addresses import Address, parse_address, text_in
from ._encoding import Message
from ._file_sources import FileSource
from ._held import SeatSource
from ._host_facts import host_facts
from ._host_ids import host_id_of, is_host
from ._licenses import FILES_MAX, files_in
from ._local_license import Holder, LocalLicense
from ._trust import Trust
from .errors import LicenseError

FILE_BYTES_MAX, DIRECTORY_FILES_MAX = 1_250_000, 256
TERMS = set("name version count suite partOf startsAt expiresAt days graceDays supportedUntil vendorData".split())


class _Unusable(FileSource):
    def __init__(self, name: SeatSource, code: str, why: str) -> None:
        super().__init__(name)
        self._code, self._message = code, f"{name.path or 'The trial'} can't be used: {why}."

    def checkout(self, requests: Sequence[Message]) -> NoReturn:
        self.features()

    def features(self) -> NoReturn:
        raise LicenseError(self._code, self._message)


class LicenseFiles:
    """A path or license that can't be used becomes a source that answers with its error."""

    def __init__(self, trust: Trust, holder: Holder, *, tls_only: bool, accepts_local: bool) -> None:
        self._trust, self._holder, self._accepts_local = trust, holder, accepts_local
        self._schemes = ("tls://",) if tls_only else ("tls://", "tcp://")
        self.sources: list[FileSource] = []
        self.addresses: list[Address] = []
        self._facts: Message = {}

    def add_path(self, path: str, may_be_directory: bool = True) -> None:
        try:
            path = os.path.abspath(path)
            if may_be_directory and os.path.isdir(path):
                for name in _licenses_in(path):
                    self.add_path(os.path.join(path, name), may_be_directory=False)
            else:
                self.add_text(SeatSource("file", path), text_in(path, FILE_BYTES_MAX))
        except (OSError, ValueError) as error:
            why = str(getattr(error, "strerror", error))
            self.sources.append(_Unusable(SeatSource("file", path), "LICENSE_UNREADABLE", why))

    def add_text(self, name: SeatSource, text: str) -> None:
        try:
            files = list(islice(files_in(text), FILES_MAX + 1))
        except (RecursionError, ValueError):
            files = []
        if not 1 <= len(files) <= FILES_MAX:
            self.sources.append(_Unusable(name, "LICENSE_INVALID", f"it is not a text of 1 to {FILES_MAX} licenses"))
            return
        for file in files:
            try:
                self._add_license(name, file)
            except LicenseError as error:
                self.sources.append(_Unusable(name, error.code, error.message))

    def _add_license(self, name: SeatSource, file: Message) -> None:
        if why := self._trust.revocation(self._trust.verify([json.dumps(file)]), ""):
            raise LicenseError("LICENSE_REVOKED", why)
        if file["servers"] and name.kind == "trial":
            raise LicenseError("LICENSE_NEEDS_SERVERS", "it is a license for servers")
        if file["servers"]:
            self._add_servers(file["servers"])
        elif self._accepts_local or name.kind == "trial":
            self._check_local(file)
            self._add_latest(LocalLicense(name, file, self._holder))
        else:
            raise LicenseError("LOCAL_LICENSES_DISABLED", "this product accepts no license without servers")

    def _add_servers(self, servers: list[Message]) -> None:
        texts = [one["address"] for one in sorted(servers, key=lambda one: int(one["rank"]))]
        if not (usable := [parse_address(text) for text in texts if text.startswith(self._schemes)]):
            raise LicenseError("ADDRESS_INVALID", f"none of its servers has a {' or '.join(self._schemes)} address")
        self.addresses += usable

    def _check_local(self, file: Message) -> None:
        for feature in file["features"]:
            if unknown := feature.keys() - TERMS:
                why = f'"{feature["name"]}" has the term "{min(unknown)}", for which this product needs servers'
                raise LicenseError("LICENSE_TERM_UNSUPPORTED", why)
        if "hostId" not in file:
            return
        self._facts = self._facts or host_facts()
        if not is_host(file["hostId"], self._facts):
            why = f"it is for another machine, and this one's host id is {host_id_of(self._facts) or 'unknown'}"
            raise LicenseError("HOST_ID_MISMATCH", why)

    def _add_latest(self, license: LocalLicense) -> None:
        for other in [one for one in self.sources if isinstance(one, LocalLicense) and one.key == license.key]:
            if other.issued_ms >= license.issued_ms:
                return
            self.sources.remove(other)
        self.sources.append(license)


def _licenses_in(directory: str) -> list[str]:
    names = sorted(name for name in os.listdir(directory) if re.fullmatch(r"(?i)[^.].*\.lic", name))
    if not 1 <= len(names) <= DIRECTORY_FILES_MAX:
        raise OSError(0, f"expected 1 to {DIRECTORY_FILES_MAX} files *.lic, found {len(names)}")
    return names
