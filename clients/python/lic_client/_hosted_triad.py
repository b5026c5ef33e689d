"""Lets the session of a hosted key follow the key's record (clients/README.md, Refreshing hosted seats)."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

from ._link import Dialler
from ._refresh_cause import Cause
from ._session import Session
from ._triad import Triad

if TYPE_CHECKING:
    from ._hosted_keys import HostedKey
    from ._hosted_servers import HostedServers

# How often a client whose seats are lost looks for a new record. The key's pause limits the requests to the service.
LOOK_S = 1


class HostedTriad(Triad):
    """Customers may share the addresses of hosted seats, so each key has its own session."""

    def __init__(self, key: HostedKey, session: Session, dialler: Dialler, timeout_s: float) -> None:
        super().__init__(session, [], dialler, timeout_s)
        self._key, self._general_dialler = key, dialler
        # None while the session is at the customer's own servers.
        self.hosted: HostedServers | None = None
        self._place: object = None
        self._look_at = -math.inf
        self._follow_record()

    @property
    def may_fail_early(self) -> bool:
        return super().may_fail_early or bool(self._key.refusal or self._key.move_notice)

    def poll(self, now: float) -> None:
        self._follow_record()
        if self.hosted is not None:
            self.hosted.poll(now)
        super().poll(now)
        self._key.has_lost_seat = bool(self.calls.holdings.lost)
        # Most sleeps end with a quick confirmation, which needs no request to the service.
        if now >= self._look_at and any(one.skew_grace_s() == 0 for one in self.calls.holdings.lost):
            self._look_at = now + LOOK_S
            self._key.refresh(Cause.OUTDATED)

    def _follow_record(self) -> None:
        record = self._key.record
        if record is None or record.place == self._place or self.has_working_link:
            return
        self._place = record.place
        if addresses := self._key.addresses_in(record):
            self.hosted, general = self._key.new_servers(record), self._general_dialler
            self.move_to(list(addresses), general if self.hosted is None else self.hosted.dialler(general))
