"""Leads one call to hosted seats (clients/README.md, Refreshing hosted seats). It does no I/O."""

from __future__ import annotations

import math
from functools import partial
from typing import TYPE_CHECKING, Iterable

from ._advice import SIGN_IN_ADVICE
from ._failures import OUTAGES
from ._refresh_cause import Cause
from ._route_state import Parts, Result, RouteState, Steps
from ._triad import OUTAGE_S
from .errors import LicenseError, Unavailable

if TYPE_CHECKING:
    from ._hosted_keys import HostedKey
    from ._hosted_records import HostedRecord

# How long a call waits for all records that are due, and for all that may be outdated.
DUE_WAIT_S, OUTDATED_WAIT_S = 1, 5
# The wait for the first record of the key in a variable, beyond the time for retries. A request ends sooner.
FIRST_WAIT_S = 60


class HostedCall:
    """The part of a route that deals with hosted keys. Times are monotonic."""

    def __init__(self, state: RouteState, parts: Parts) -> None:
        self._state, self._parts = state, parts
        self._due_until = self._outdated_until = math.inf
        # Whether the service's word has ended the last attempt.
        self._is_explained = False
        # For each key whose servers were not found: the record that was tried, the error, and whether it was sent.
        self._unreached: dict[HostedKey, tuple[HostedRecord, LicenseError, bool]] = {}

    def outage_of(self, key: HostedKey) -> LicenseError | None:
        """The error of a recent call, unless a server has answered or the record has changed since."""
        if key.outage is None:
            return None
        (route, until, error), record = key.outage, key.record
        if self._now() >= until or route != (record and record.route):
            return None
        return error if record is None or self._parts.triad_of(key).outage else None

    def ask(self, key: HostedKey, is_poll: bool) -> Steps[Result]:
        """The poll of a waiting checkout neither asks the service nor waits for it."""
        self._unreached.pop(key, None)
        if key.record is None and not is_poll:
            yield from self._await_first_record(key)
        elif key.is_due and not is_poll:
            key.refresh(Cause.DUE)
            self._due_until = min(self._due_until, self._now() + DUE_WAIT_S)
            until = min(self._due_until, key.refreshed_at + DUE_WAIT_S)
            yield from self._await([key], until)
        if (record := key.record) is None:
            return self._noted(key, None, key.move_notice or _missing_record(key))
        result = yield from self._ask_at(key, record)
        if isinstance(result, dict):
            return result
        if result.code == "NO_SERVER" and not self._is_explained:
            self._unreached[key] = record, result, self._state.attempt.was_sent
            if not is_poll:
                servers = self._parts.triad_of(key).hosted
                key.refresh(Cause.WANTED if servers is not None and servers.is_refused else Cause.OUTDATED)
            result = self._explained(key, result)
        return self._noted(key, record, result)

    def await_refreshes(self) -> Steps[None]:
        """For a call that all sources have failed."""
        if self._unreached:
            self._outdated_until = min(self._outdated_until, self._now() + OUTDATED_WAIT_S)
            yield from self._await(self._unreached, self._outdated_until)

    def review(self, key: HostedKey) -> Steps[Result | None]:
        """After the refreshes, tries a changed record, or says what the service has answered. None: nothing is new."""
        if key not in self._unreached:
            return None
        record, error, was_sent = self._unreached.pop(key)
        if key.record is not None and key.record.route != record.route and not was_sent:
            record = key.record
            if isinstance(result := (yield from self._ask_at(key, record)), dict):
                return result
            error = result
            if self._is_explained:
                return self._noted(key, record, error)
        return self._noted(key, record, self._explained(key, error) if error.code == "NO_SERVER" else error)

    def _await_first_record(self, key: HostedKey) -> Steps[None]:
        key.waiting.add(self)
        self._state.abandon = partial(key.waiting.discard, self)
        key.refresh(Cause.DUE)
        yield from self._await([key], self._now() + self._state.call.timeout_s + FIRST_WAIT_S)
        key.waiting.discard(self)

    def _ask_at(self, key: HostedKey, record: HostedRecord) -> Steps[Result]:
        self._is_explained = False
        if not key.addresses_in(record):
            return Unavailable("NO_SERVER", f"This product can dial none of {', '.join(record.fields['addresses'])}.")
        refusals = key.refusals

        def early_failure() -> LicenseError | None:
            # Anybody on the way can forge a refusal, so only the service's word ends the call.
            error = (key.refusal or key.move_notice) if key.refusals > refusals else None
            self._is_explained = error is not None
            return error

        return (yield from self._state.ask_triad(self._parts.triad_of(key), early_failure))

    def _explained(self, key: HostedKey, error: LicenseError) -> LicenseError:
        if word_of_service := key.refusal or key.move_notice:
            return word_of_service
        servers = self._parts.triad_of(key).hosted
        if servers is None:
            # The seats have moved to the customer's own servers.
            return error
        if error.details.get("reason") == "BUSY":
            return error
        has_fresh_record = key.error is None and not key.is_refreshing
        if not servers.is_refused:
            message = f"The hosted seats are unreachable. {error.message.removesuffix('.')}."
        elif has_fresh_record:
            message = f"The hosted server rejected {key.name}, although the vendor's service did not reject it. "
            message += servers.refusal_advice
        else:
            message = f"The hosted server rejected {key.name}, and the vendor's service could not give a reason. "
            message += _why_no_record(key)
        advice = servers.advice(has_fresh_record)
        if SIGN_IN_ADVICE in advice:
            message = message.replace(f" {SIGN_IN_ADVICE}", "")
        return Unavailable("NO_SERVER", f"{message} {advice}".rstrip(), error.details)

    def _noted(self, key: HostedKey, record: HostedRecord | None, error: LicenseError) -> LicenseError:
        if key.move_notice is not None:
            # The move may be called off at any moment, so the next call tries this source in its turn.
            key.outage = None
        elif error.code in OUTAGES:
            key.outage = record and record.route, self._now() + OUTAGE_S, error
        return error

    def _await(self, keys: Iterable[HostedKey], until: float) -> Steps[None]:
        while any(key.is_refreshing for key in keys) and (now := self._now()) < until:
            # The router resumes the route at its next tick.
            self._state.resume_at = now
            yield

    def _now(self) -> float:
        return self._parts.clock().monotonic


def _why_no_record(key: HostedKey) -> str:
    return "The service has not responded yet." if key.is_refreshing or key.error is None else key.error.message


def _missing_record(key: HostedKey) -> LicenseError:
    if (error := key.error) is None:
        error = Unavailable("ACTIVATION_UNAVAILABLE", "The vendor's service has not responded yet.")
    return type(error)(error.code, f"No hosted seats were found for {key.name}. {error.message}")
