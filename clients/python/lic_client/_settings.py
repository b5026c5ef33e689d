"""Finds the variables, files and directories of a site (docs/reference/local-licenses.md, The setting)."""

from __future__ import annotations

import os
import re
from typing import Iterator, NamedTuple, Sequence

from ._addresses import Address, is_path, parse_addresses, parse_setting
from ._arguments import ShortTraceback, invalid, name
from ._text_files import content_of, decoded, has_license_file
from ._user import absolute, config_bases
from .errors import InvalidArgument, LicenseError

FILE_BYTES_MAX = 65_536


class Setting(NamedTuple):
    """`origin` is its variable or file. `addresses` and the absolute `paths` are set when a client parses it."""

    entries: Sequence[str] = ()
    origin: str | None = None
    is_general: bool = False
    is_fallback: bool = False
    error: LicenseError | None = None
    addresses: Sequence[Address] = ()
    paths: Sequence[str] = ()


class Site(NamedTuple):
    """Where a client looks for seats. `directories` are the license directories, if it searches them."""

    settings: Sequence[Setting]
    vendor: str | None = None
    directories: Sequence[str] = ()
    # The URL of the vendor's service.
    activation: str | None = None

    @property
    def key_advice(self) -> str:
        page = f"the customer page at {self.activation}" if self.activation else "the vendor's customer page"
        advice = "If you have a license key, enter it in the product."
        return f"{advice} If all its activation slots are in use, release a machine on {page}."

    @property
    def allows_trial(self) -> bool:
        return all(one.is_general for one in self.settings)

    @property
    def has_files(self) -> bool:
        return bool(self.directories) or any(one.paths for one in self.settings)

    def not_configured(self, accepts_key: bool = False) -> LicenseError:
        if self.vendor is None:
            return LicenseError(
                "SERVERS_NOT_CONFIGURED", "This operation requires license servers, but none are configured."
            )
        variables, files = _variables_of(self.vendor), [*_files_of(self.vendor), *_files_of("lic")]
        advice = f"Set {' or '.join(variables)}, or list the servers in {' or '.join(files)}."
        if self.directories:
            advice += f" A license file goes into {' or '.join(self.directories)}."
        from pathlib import Path

        details = {"variables": variables, "files": list(map(Path, files))}
        first = f"This product is not activated. {self.key_advice} " if accepts_key and self.activation else ""
        return LicenseError("SERVERS_NOT_CONFIGURED", f"{first}No license servers are configured. {advice}", details)


class _Found(list[str]):
    """The entries of the first setting. Unless the program changes them, a client also uses the other settings."""

    def __init__(self, entries: Sequence[str], site: Site | None = None) -> None:
        super().__init__(entries)
        self.original, self.site = list(self), site


def servers_from(vendor: str, fallback: Sequence[str] | None = None) -> list[str]:
    """The customer's servers and license files: from `ACME_LICENSE_SERVERS` for "acme", `LIC_SERVERS` or a file.

    The list has the first setting's entries. A `Client` that gets it unchanged also tries the other settings.
    Without any setting or license it has `fallback`; without that either, the call raises `SERVERS_NOT_CONFIGURED`.
    """
    with ShortTraceback():
        settings = list(_settings_of(name("vendor", vendor)))
        if fallback and all(one.is_general for one in settings):
            settings.append(Setting(parse_setting(fallback), is_fallback=True))
        site = Site(settings, vendor, _directories_of(vendor))
        _check_first(site)
        entries = next((one.entries for one in settings if one.entries), ())
        if not entries and fallback is None and not any(map(has_license_file, site.directories)):
            raise (settings and settings[0].error) or site._replace(directories=()).not_configured()
        return _Found(entries, site)


def site_of(servers: str | Sequence[str], vendor: str | None, *, tls_only: bool, accepts_local: bool) -> Site:
    """Raises the errors that stop the whole client."""
    settings: Sequence[Setting] = [Setting(entries)] if (entries := parse_setting(servers)) else []
    if isinstance(servers, _Found) and servers.site is not None:
        vendor = vendor or servers.site.vendor
        settings = servers.site.settings if servers == servers.original else settings
    elif vendor is not None:
        settings = settings or list(_settings_of(vendor))
    directories = _directories_of(vendor) if accepts_local and vendor is not None else []
    site = Site([_parsed(one, tls_only) for one in settings], vendor, directories)
    _check_first(site)
    return site


def no_entry(tls_only: bool) -> InvalidArgument:
    schemes = "tls://" if tls_only else "tls:// or tcp://"
    return invalid("servers", f"must have at least one {schemes} address, or a license file")


def _parsed(setting: Setting, tls_only: bool) -> Setting:
    try:
        addresses, paths = parse_addresses(setting.entries, tls_only), list(filter(is_path, setting.entries))
        if not (addresses or paths or setting.error):
            raise no_entry(tls_only)
        return setting._replace(addresses=addresses, paths=list(map(absolute, paths)))
    except InvalidArgument as error:
        origin = f" The addresses come from {setting.origin}." if setting.origin else ""
        return setting._replace(error=InvalidArgument(error.code, error.message + origin, error.details))


def _check_first(site: Site) -> None:
    for first in site.settings[:1]:
        directories = site.directories if first.origin else ()
        if first.error and not first.is_general and not any(map(has_license_file, directories)):
            raise first.error


def _settings_of(vendor: str) -> Iterator[Setting]:
    for variable in _variables_of(vendor):
        if entries := parse_setting(os.environ.get(variable, "")):
            yield Setting(entries, variable, is_general=variable == "LIC_SERVERS")
    for owner in (vendor, "lic"):
        # A file in a directory that this user may not enter counts as missing.
        for file in filter(os.path.exists, _files_of(owner)):
            try:
                if entries := parse_setting(decoded(content_of(file, FILE_BYTES_MAX)), os.path.dirname(file)):
                    yield Setting(entries, file, is_general=owner != vendor)
            except OSError as cause:
                error = LicenseError("SERVERS_NOT_CONFIGURED", f"{file} can't be read: {cause.strerror}.")
                yield Setting([], file, is_general=owner != vendor, error=error)


def key_variable(vendor: str) -> str:
    """The variable in which a job gets a hosted key."""
    return f"{_variable_prefix(vendor)}_LICENSE_KEY"


def _variables_of(vendor: str) -> list[str]:
    return [f"{_variable_prefix(vendor)}_LICENSE_SERVERS", "LIC_SERVERS"]


def _variable_prefix(vendor: str) -> str:
    return re.sub("[^A-Z0-9]", "_", vendor.upper())


def _files_of(owner: str) -> list[str]:
    return [os.path.join(base, owner, "license-servers.conf") for base in config_bases()]


def _directories_of(vendor: str) -> list[str]:
    return [os.path.join(base, vendor, "licenses") for base in config_bases()]
