"""Finds and checks the licenses in a file or a mail (docs/reference/local-licenses.md, License files)."""

from __future__ import annotations

import json
import re
from contextlib import suppress
from typing import NamedTuple

from ._addresses import Address, parse_address
from ._encoding import Message
from ._host_facts import host_facts, host_id_clause
from ._host_ids import is_host
from ._licenses import MAIL_SPACES, files_in, named_vendor
from ._text_files import decoded
from ._trust import Trust
from .errors import LicenseError

FILE_BYTES_MAX, FILE_LICENSES_MAX = 1_250_000, 256
TERMS = set("name version count suite partOf startsAt expiresAt days graceDays supportedUntil vendorData".split())

_BEGINNING = re.compile(rf'\{{[ \t\n{MAIL_SPACES}]*"')
_STRING_OR_BRACE = re.compile(r'(?s)"[^"\\]*(?:\\.[^"\\]*)*"?|[{}]')


class Usable(NamedTuple):
    """A license that has passed all checks. A local one has no addresses."""

    text: str
    file: Message
    addresses: tuple[Address, ...]

    @property
    def key(self) -> str:
        return f"{self.file['vendor']} {self.file['id']}"


class LicenseChecks(NamedTuple):
    trust: Trust
    tls_only: bool
    accepts_local: bool

    def of(self, content: str | bytes, subject: str, is_trial: bool = False) -> list[Usable | LicenseError]:
        """Each license in the content, or why it can't be used. The list is never empty."""
        found = _licenses_in(content if isinstance(content, str) else decoded(content))
        if not 1 <= len(found) <= FILE_LICENSES_MAX:
            none = "it has no license, which would begin with { and a straight double quote"
            return [
                unusable(subject, "LICENSE_INVALID", f"it has over {FILE_LICENSES_MAX} licenses" if found else none)
            ]
        results: list[Usable | LicenseError] = []
        for line, text in found:
            try:
                results.append(self._check(text, _parsed(text, line), is_trial))
            except LicenseError as error:
                details = {"vendors": [named_vendor(text)]} if error.code == "LICENSE_SIGNATURE" else None
                results.append(unusable(subject, error.code, error.message, details))
        return results

    def _check(self, text: str, file: Message, is_trial: bool) -> Usable:
        if why := self.trust.revocation(self.trust.verify([text]), ""):
            raise LicenseError("LICENSE_REVOKED", why)
        if file["servers"] and is_trial:
            raise LicenseError("LICENSE_NEEDS_SERVERS", "it is a license for servers")
        if file["servers"]:
            return Usable(text, file, self._addresses_of(file["servers"]))
        if not (self.accepts_local or is_trial):
            raise LicenseError("LOCAL_LICENSES_DISABLED", "this product accepts no license without servers")
        _check_local(file)
        return Usable(text, file, ())

    def _addresses_of(self, servers: list[Message]) -> tuple[Address, ...]:
        schemes = ("tls://",) if self.tls_only else ("tls://", "tcp://")
        texts = [one["address"] for one in sorted(servers, key=lambda one: int(one["rank"]))]
        if not (usable := tuple(parse_address(text) for text in texts if text.startswith(schemes))):
            raise LicenseError("ADDRESS_INVALID", f"none of its servers has a {' or '.join(schemes)} address")
        return usable


def unusable(subject: str, code: str, why: str, details: Message | None = None) -> LicenseError:
    return LicenseError(code, f"{subject} can't be used: {why}.", details)


def _licenses_in(text: str) -> list[tuple[int, str]]:
    """The first line and the text of each license. The search stops beyond the limit."""
    # Two conversions in a row leave CR CR LF, which is one line end.
    text = re.sub(r"\r+\n?", lambda end: "\n" if end[0][-1] == "\n" else "\n" * len(end[0]), text)
    found: list[tuple[int, str]] = []
    end = 0
    while len(found) <= FILE_LICENSES_MAX and (beginning := _BEGINNING.search(text, end)):
        end = _end_of_object(text, start := beginning.start())
        found.append((1 + text.count("\n", 0, start), text[start:end]))
    return found


def _end_of_object(text: str, start: int) -> int:
    depth = 0
    for token in _STRING_OR_BRACE.finditer(text, start):
        if (depth := depth + (token[0] == "{") - (token[0] == "}")) == 0:
            return token.end()
    return len(text)


def _parsed(text: str, first_line: int) -> Message:
    why = f"the license from line {first_line} repeats a key or is otherwise malformed"
    with suppress(RecursionError, ValueError):
        try:
            return next(files_in(text))
        except json.JSONDecodeError as error:
            why = f"its JSON is broken in line {first_line + error.lineno - 1}"
            if error.doc.startswith("\n", error.pos):
                why += "; if an email client wrapped the line, join it to the next"
    raise LicenseError("LICENSE_INVALID", why)


def _check_local(file: Message) -> None:
    for feature in file["features"]:
        if unknown := feature.keys() - TERMS:
            why = f'"{feature["name"]}" has the term "{min(unknown)}", for which this product needs servers'
            raise LicenseError("LICENSE_TERM_UNSUPPORTED", why)
    if "hostId" in file and not is_host(file["hostId"], facts := host_facts()):
        raise LicenseError("HOST_ID_MISMATCH", f"it is for another machine, and {host_id_clause(facts)}")
