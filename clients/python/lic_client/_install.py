"""Saves licenses where products find them (docs/reference/local-licenses.md, The license directories)."""

from __future__ import annotations

import os
import re
from functools import partial

from ._arguments import invalid
from ._encoding import Message
from ._entitlements import ends_of_pools
from ._lease import Clock
from ._license_texts import FILE_BYTES_MAX, LicenseChecks, Usable, unusable
from ._permissions import make_machine_directory, make_user_directory
from ._settings import Site
from ._shared_file import SharedFile
from ._terms import day_text, end_text, start_ms
from .errors import LicenseError

_SUBJECT = "The text"


def install(text: str | bytes, site: Site, checks: LicenseChecks, clock: Clock) -> Message:
    if not isinstance(text, (str, bytes)):
        raise invalid("text", f"must be a string or bytes, not {text!r:.40}")
    if not checks.accepts_local:
        raise LicenseError("LOCAL_LICENSES_DISABLED", "This product has no license directory.")
    if site.vendor is None:
        raise invalid("vendor", "is needed to install a license")
    if len(text) > FILE_BYTES_MAX:
        raise unusable(_SUBJECT, "LICENSE_UNREADABLE", f"it has more than {FILE_BYTES_MAX} bytes")
    licenses = [_installable(one, site, clock().wall_ms) for one in checks.of(text, _SUBJECT)]
    causes = []
    for directory, make in zip(site.directories, (make_user_directory, make_machine_directory)):
        try:
            for one in licenses:
                SharedFile(_path_in(directory, one), make).update(partial(_unless_outdated, one, checks))
            return {"path": _path_in(directory, licenses[0])}
        except LicenseError as error:
            causes.append(error.message)
    raise LicenseError("STORE_FAILED", f"The license can't be saved. {' '.join(causes)}")


def _installable(license: Usable | LicenseError, site: Site, wall_ms: float) -> Usable:
    if isinstance(license, LicenseError):
        raise license
    if (vendor := license.file["vendor"]) != site.vendor:
        raise unusable(_SUBJECT, "LICENSE_SIGNATURE", f'its license is of "{vendor}", not of "{site.vendor}"')
    if (end_ms := max(ends_of_pools(license.file, wall_ms), default=0)) <= wall_ms:
        why = f"its license expired on {end_text(end_ms)}, and this machine's date is {day_text(wall_ms)}"
        raise unusable(_SUBJECT, "EXPIRED", why)
    return license


def _path_in(directory: str, license: Usable) -> str:
    escaped = re.sub(rb"[^A-Za-z0-9._-]", lambda byte: b"%%%02X" % ord(byte[0]), license.file["id"].encode())
    return os.path.join(directory, f"installed-{escaped.decode()}.lic")


def _unless_outdated(license: Usable, checks: LicenseChecks, content: bytes) -> bytes | None:
    saved = [one.file for one in checks.of(content, _SUBJECT) if isinstance(one, Usable)]
    is_outdated = any(start_ms(one["issuedAt"]) > start_ms(license.file["issuedAt"]) for one in saved)
    return None if is_outdated else f"{license.text}\n".encode()
