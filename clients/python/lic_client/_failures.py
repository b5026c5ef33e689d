"""What the errors of several sources mean together (docs/reference/local-licenses.md, The order)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Sequence

from ._encoding import given
from ._held import SERVER
from ._sources import Source, Sources
from ._terms import day_text
from ._text_files import is_activated_file
from .errors import LicenseError

if TYPE_CHECKING:
    from ._activation_records import Record

# What a source leaves for the trial. The strictest is the largest.
MAY_START, IF_BEGUN, NEVER = range(3)
# With these codes, no trusted server has answered. The vendor's service gives all but the first two, for a hosted key.
OUTAGES = (
    "NO_SERVER",
    "SERVER_NOT_TRUSTED",
    "ACTIVATION_UNAVAILABLE",
    "LICENSE_KEY_INVALID",
    "LICENSE_KEY_UNKNOWN",
    "LICENSE_KEY_WRONG_KIND",
    "SALE_ENDED",
)
NOT_LICENSED = ("UNKNOWN_FEATURE", "VERSION_NOT_LICENSED", "RELEASE_NOT_COVERED")

# The refusals of a hosted key that no later call changes.
_KEY_REFUSALS = ("LICENSE_KEY_INVALID", "LICENSE_KEY_UNKNOWN", "LICENSE_KEY_WRONG_KIND", "SALE_ENDED")
_PURCHASABLE = (*NOT_LICENSED, "NO_SEATS", "COUNT_TOO_HIGH")
_RANKS = {"NO_SEATS": -1, "WAIT_OVER": -1, "UNKNOWN_FEATURE": 1, "LICENSE_SIGNATURE": 2}
_FOREIGN_SERVERS_RANK = 3


class Failures(dict[Source, LicenseError]):
    """The errors of one call, in the order tried."""

    def __init__(self, sources: Sources) -> None:
        self._sources, self._vendor = sources, sources.site.vendor

    def expired_of(self, records: Sequence[Record]) -> dict[Source, Record]:
        """The expired activations that have failed as `EXPIRED` or unusable."""
        by_path = {one.path("lic"): one for one in records if one.is_expired}
        denials = (one for one, why in self.items() if one.error or why.code == "EXPIRED")
        return {one: by_path[one.name.path] for one in denials if one.name.path in by_path}

    def lacking_of(self, records: Sequence[Record]) -> list[Record]:
        """The activations that are not expired, and have denied what a purchase could add."""
        paths = {one.name.path for one, why in self.items() if one.local and why.code in _PURCHASABLE}
        return [one for one in records if not one.is_expired and one.path("lic") in paths]

    @property
    def trial_use(self) -> int:
        others = (one for one in self if one.name.kind != "trial" and not one.is_fallback)
        return max(map(self._trial_use_after, others), default=MAY_START)

    @property
    def have_servers_answered(self) -> bool:
        return any(one.has_servers and why.code not in OUTAGES for one, why in self.items())

    @property
    def have_servers_decided(self) -> bool:
        own = ((one, why) for one, why in self.items() if one.has_servers and not self._is_foreign(why))
        return any(why.code not in (*(OUTAGES if one.hosted else ["NO_SERVER"]), "NO_QUORUM") for one, why in own)

    @property
    def is_worth_waiting(self) -> bool:
        """Whether a local seat may become free, and the checkout has waited in no queue."""
        is_full = any(one.local and why.code == "NO_SEATS" for one, why in self.items())
        return is_full and all(why.code != "WAIT_OVER" for why in self.values())

    @property
    def possible_issuers(self) -> list[Source]:
        """The servers that may have lent a borrow, and may answer a later call about it."""

        def is_ruled_out(why: LicenseError) -> bool:
            return why.code in (*_KEY_REFUSALS, "BORROW_REFUSED") or self._is_foreign(why)

        return [one for one, why in self.items() if one.has_servers and not is_ruled_out(why)]

    def most_telling(self, among: Sequence[Source] = ()) -> LicenseError:
        """By default it chooses among all sources."""
        source = min(among or self, key=self._rank_of)
        error = self._expiry(source) if self[source].code == "EXPIRED" else self[source]
        if source.name == SERVER and len(self) == 1:
            return type(error)(error.code, error.message, error.details)
        sources = [given(**one.name._asdict(), code=why.code, message=why.message) for one, why in self.items()]
        tried = ", ".join(f"{one.name} ({why.code})" for one, why in self.items())
        return type(error)(error.code, f"{error.message} Tried: {tried}.", {**error.details, "sources": sources})

    def _expiry(self, source: Source) -> LicenseError:
        """Says what the user can do (docs/reference/activation.md, Advice in errors)."""
        site, expired = self._sources.site, self.expired_of(self._sources.activated)
        ended = {one: record for one, record in expired.items() if one.local}
        source = min(ended, key=lambda one: "refusal" in ended[one].attempt, default=source)
        message = (error := self[source]).message
        if source in ended and "code" in (attempt := ended[source].attempt):
            day = day_text(ended[source].time_ms("fileEndsAtMs") - 1)
            cure = "Go online, and try again. " if attempt["code"] == "ACTIVATION_UNAVAILABLE" else ""
            message = f"This machine's license file expired on {day}, and could not be refreshed. {cure}"
            message += attempt.get("message", attempt["code"])
        elif source.name.kind == "trial" and site.activation:
            message += f" {site.key_advice}"
        return type(error)(error.code, message, error.details)

    def _rank_of(self, source: Source) -> tuple[int, bool, bool]:
        error = self[source]
        rank = _FOREIGN_SERVERS_RANK if source.has_servers and self._is_foreign(error) else _RANKS.get(error.code, 0)
        return rank, source.name.kind != "trial", source.name != SERVER

    def _trial_use_after(self, source: Source) -> int:
        error = self[source]
        is_of_others = error.code in ("HOST_ID_MISMATCH", "LICENSE_SIGNATURE") and is_activated_file(source.name.path)
        if is_of_others or self._is_foreign(error):
            return MAY_START
        if source.hosted and error.code in NOT_LICENSED:
            # As with a desktop's key, the seats of one product don't rule out the trial of another.
            return MAY_START
        if source.hosted and source.hosted.record is None:
            return IF_BEGUN
        if not source.has_servers:
            return MAY_START if error.code in NOT_LICENSED else NEVER if error.code == "NO_SEATS" else IF_BEGUN
        is_unknown = error.code in (*OUTAGES, "PROTOCOL_UNSUPPORTED") and self._vendor not in _vendors_in(error)
        return IF_BEGUN if is_unknown else NEVER

    def _is_foreign(self, error: LicenseError) -> bool:
        vendors = _vendors_in(error)
        return bool(self._vendor and vendors) and all(one not in (None, self._vendor) for one in vendors)


def with_origin(source: Source, error: LicenseError) -> LicenseError:
    """Tells the user where the addresses of servers that can't be used come from."""
    notes = [f"The addresses come from {source.origin}."] if source.origin else []
    if error.code == "NO_SERVER":
        files = (one.host for one in source.addresses if one.host.lower().endswith(".lic"))
        notes += [f"{file} was treated as a host name because no such file exists." for file in files]
    if not notes or error.code not in (*OUTAGES, "NO_QUORUM"):
        return error
    return type(error)(error.code, " ".join([f"{error.message.removesuffix('.')}.", *notes]), error.details)


def _vendors_in(error: LicenseError) -> list[object]:
    """The vendors that refused licenses name."""
    vendors = error.details.get("vendors")
    return vendors if isinstance(vendors, list) else []
