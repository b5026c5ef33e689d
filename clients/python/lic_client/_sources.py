"""A client's sources of seats, in their order (docs/reference/local-licenses.md, The order)."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple, Sequence

from ._addresses import Address
from ._file_source import FileSource
from ._held import SERVER, SeatSource
from ._settings import Setting, Site
from .errors import InvalidArgument, LicenseError

if TYPE_CHECKING:
    from ._activation_records import Record
    from ._hosted_keys import HostedKey
    from ._refresher import Refresher


class Source(NamedTuple):
    """It has one of these: a `local` license, a triad's `addresses`, a `hosted` key, or the `error` that it answers."""

    name: SeatSource
    local: FileSource | None = None
    addresses: tuple[Address, ...] = ()
    error: LicenseError | None = None
    # The variable or files that the addresses come from.
    origin: str | None = None
    is_fallback: bool = False
    hosted: HostedKey | None = None

    @property
    def has_servers(self) -> bool:
        return bool(self.addresses or self.hosted)

    def __str__(self) -> str:
        if self.hosted is not None:
            return f"the hosted seats of {self.hosted.name}"
        return ", ".join(map(str, self.addresses or [self.name]))


class Sources:
    """Those of a site without license files. Any thread may read `current`."""

    def __init__(self, site: Site) -> None:
        self.site = site
        # With the option `activation`: what refreshes the activations, and their records at the last scan.
        self.refresher: Refresher | None = None
        self.activated: Sequence[Record] = []
        self.current = without_duplicates([source for one in site.settings for source in sources_of(one, [])])

    def scan(self) -> None:
        """Looks for new, changed and removed license files."""


def sources_of(setting: Setting, in_files: Sequence[Source]) -> list[Source]:
    """The local licenses of a setting, then one source for all its addresses."""
    if error := setting.error:
        code = "ADDRESS_INVALID" if isinstance(error, InvalidArgument) else error.code
        return [Source(SERVER, error=type(error)(code, error.message, error.details))]
    sources = [one for one in in_files if not one.addresses]
    if addresses := (*setting.addresses, *(address for one in in_files for address in one.addresses)):
        origins = dict.fromkeys([setting.origin, *(one.name.path for one in in_files if one.addresses)])
        sources.append(Source(SERVER, addresses=addresses, origin=" and ".join(filter(None, origins))))
    return [one._replace(is_fallback=setting.is_fallback) for one in sources]


def without_duplicates(sources: Sequence[Source]) -> list[Source]:
    firsts: dict[object, Source] = {}
    for one in sources:
        firsts.setdefault(frozenset(one.addresses) or one.local or one.hosted or (one.name, str(one.error)), one)
    return list(firsts.values())
