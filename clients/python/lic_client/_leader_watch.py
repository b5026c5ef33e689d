"""Tracks whether a triad's client has a leader (clients/README.md, Watching the servers). It does no I/O."""

from __future__ import annotations

import math
from typing import Callable

from ._blocked_time import BlockedTime
from ._health import Health
from ._link import Link
from ._log import INFO
from .errors import LicenseError

# A client without a leader is `unavailable` after this long.
LEADER_GRACE_S = 10
# A connection is probed after so long without a message, and is silent if none follows in time.
PROBE_AFTER_S, PROBE_ANSWER_S = 5, 5


class LeaderWatch:
    """It always logs outages. Once started, it also probes connections. Times are monotonic."""

    def __init__(self, blocked: BlockedTime, log: Callable[[int, str], None]) -> None:
        self._blocked, self._log = blocked, log
        # Any thread may read it.
        self.health = Health("connecting")
        self.is_started = self._is_stopped = self._is_loss_logged = False
        # Since when a started watch has had no leader.
        self.searching_since = math.inf

    @property
    def is_searching(self) -> bool:
        return self.searching_since < math.inf

    @property
    def is_urgent(self) -> bool:
        """Whether the client dials as if a call were waiting."""
        return self.is_searching and self.health.state != "unavailable"

    def start(self, now: float) -> None:
        """Idempotent. The search begins here, since no timer would cause the next step of an idle client."""
        self.is_started = not self._is_stopped
        if self.is_started and self.health.state != "available":
            self.searching_since = min(self.searching_since, now)

    def stop(self) -> None:
        self.is_started, self._is_stopped, self.searching_since = False, True, math.inf

    def note_leader(self, name: str) -> None:
        if self._is_loss_logged and not self._is_stopped:
            self._log(INFO, f"reconnected to a license server: {name}")
        if self.health.server != name:
            self.health = Health("available", name)
        self._is_loss_logged, self.searching_since = False, math.inf

    def note_no_leader(self, now: float, is_hopeless: bool, failure: Callable[[float], LicenseError]) -> None:
        """`failure` makes the error for a call that has waited so many seconds."""
        if self.health.state == "available" and not self._is_stopped:
            self._log(INFO, f"lost the connection to the license server {self.health.server}")
            self.health = Health("reconnecting" if self.is_started else "connecting")
            self._is_loss_logged = True
        if not self.is_started:
            return
        since = self.searching_since = min(self.searching_since, now)
        is_overdue = now >= since + LEADER_GRACE_S + self._blocked.extension_s(since)
        if is_overdue or is_hopeless or self.health.state == "unavailable":
            self.health = Health("unavailable", error=failure(now - since))

    def probe(self, now: float, links: list[Link]) -> list[Link]:
        """Probes the quiet links, and returns those that have left a probe unanswered."""
        due = [link for link in links if now >= self.due_at(link)]
        silent = [link for link in due if link.probed_at < math.inf]
        for link in due:
            if link not in silent:
                link.probe()
        return silent

    def due_at(self, link: Link) -> float:
        """When to probe a link, or to give it up if it has been probed."""
        if not self.is_started:
            return math.inf
        if link.probed_at == math.inf:
            return link.heard_at + PROBE_AFTER_S
        return link.probed_at + PROBE_ANSWER_S + self._blocked.extension_s(link.probed_at)
