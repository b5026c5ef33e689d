"""Combines the health of a client's sources (clients/README.md, Watching the servers). It does no I/O."""

from __future__ import annotations

import math
from typing import NamedTuple, Sequence

from ._health import Health, HealthReader
from .errors import LicenseError

# The pause between two checks of the sources.
CHECK_EVERY_S = 5
# Only one of this many checks may ask the vendor's service.
CHECKS_PER_REFRESH = 12


class _Findings(NamedTuple):
    readers: tuple[HealthReader, ...] = ()
    # Why no source was usable in the last check.
    error: LicenseError | None = None


class SourceWatch:
    """Says when the sources are to be checked, since license files come and go. Times are monotonic."""

    def __init__(self) -> None:
        # One value, since other threads read it.
        self._findings = _Findings()
        self._is_started = False
        self._checks = 0
        self.check_at = math.inf

    def health(self) -> Health:
        """Any thread may call it."""
        readers, error = self._findings
        found = [read() for read in readers]
        for state in ("available", "reconnecting", "connecting"):
            for health in found:
                if health.state == state:
                    return health
        if error is not None:
            return Health("unavailable", error=error)
        return found[0] if found else Health("connecting")

    def start(self) -> None:
        if not self._is_started:
            self._is_started, self.check_at = True, -math.inf

    def stop(self) -> None:
        self._is_started, self.check_at = True, math.inf

    @property
    def may_refresh(self) -> bool:
        """Whether the pending check may ask the vendor's service."""
        return self._checks % CHECKS_PER_REFRESH == 0

    def begin_check(self) -> None:
        self.check_at = math.inf

    def end_check(self, now: float, readers: Sequence[HealthReader], error: LicenseError | None) -> None:
        self._findings = _Findings(tuple(readers), error)
        self._checks += 1
        self.check_at = now + CHECK_EVERY_S

    def note_usable(self, reader: HealthReader) -> None:
        """A source has served a call, so the health need not wait for the next check."""
        readers, error = self._findings
        if reader not in readers:
            self._findings = _Findings((*readers, reader), error)
