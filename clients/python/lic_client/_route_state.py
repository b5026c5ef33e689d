"""What the steps of a route work with, and what they wait for. It does no I/O."""

from __future__ import annotations

import math
from functools import partial
from typing import TYPE_CHECKING, Callable, Generator, NamedTuple, TypeVar, Union

from ._addresses import Address
from ._call import Call
from ._encoding import Message
from ._failures import OUTAGES
from ._file_sources import FileSources
from ._health import HealthReader
from ._hosted_triad import HostedTriad
from ._issuer import Issuer
from ._lease import Clock
from ._sources import Sources
from ._triad import Triad
from .errors import LicenseError

if TYPE_CHECKING:
    from ._hosted_keys import HostedKey

Result = Union[Message, LicenseError]
Value = TypeVar("Value")
# Yields whenever it waits for an attempt, and is resumed with that attempt's result.
Steps = Generator[None, Result, Value]


class Parts(NamedTuple):
    """What the routes of a client share."""

    sources: Sources
    files: FileSources
    triad_at: Callable[[tuple[Address, ...]], Triad]
    triad_of: Callable[[HostedKey], HostedTriad]
    clock: Clock


class RouteState:
    """A call's present attempt at one source. The router reads here when to resume the route. Times are monotonic."""

    def __init__(self, call: Call, clock: Clock, on_update: Callable[[], None]) -> None:
        self.call, self._clock, self._on_update = call, clock, on_update
        self.attempt = call
        # Gives back whatever the attempt has obtained, or will obtain.
        self.abandon: Callable[[], None] = lambda: None
        self.resume_at = math.inf
        # The error that ends the attempt before its timeout, if a borrow or a local seat may serve instead.
        self.early_failure: Callable[[], LicenseError | None] = lambda: None
        # The server that has answered the last attempt.
        self.issuer: Issuer | None = None
        self.has_borrow = self.is_polling = False
        # For each source that the call has asked, and that has a health.
        self.readers: list[HealthReader] = []

    def report_position(self, position: int) -> None:
        self.call.waiting_since = min(self.call.waiting_since, self._clock().monotonic)
        self.call.report_position(position)

    def ask_triad(self, triad: Triad, early_failure: Callable[[], LicenseError | None] = lambda: None) -> Steps[Result]:
        self.readers.append(triad.health)
        if self.call.body["t"] == "health":
            # The triad looks for its leader in the background.
            triad.watch()
            error = triad.health().error
            return {} if error is None else error
        lists, began_at = self.call.body["t"] == "features", self._clock().monotonic
        self.early_failure = early_failure
        if self.has_borrow or self.is_polling:
            self.early_failure = lambda: early_failure() or triad.failure_since(began_at)
        triad.add(self.begin_attempt({"t": "status"} if lists else self.call.body, triad.calls.abandon))
        if isinstance(result := (yield), LicenseError) and result.code in OUTAGES:
            triad.note_outage(result)
        self.issuer = triad.calls.issuer
        return {"features": triad.features()} if lists and isinstance(result, dict) else result

    def begin_attempt(self, body: Message, abandon: Callable[[Call], None]) -> Call:
        self.attempt = Call(body, self.call.timeout_s, self.call.wait_until)
        self.attempt.is_retake = self.call.is_retake
        self.attempt.ended_grants = self.call.ended_grants
        self.attempt.on_update, self.abandon = self._on_update, partial(abandon, self.attempt)
        return self.attempt
