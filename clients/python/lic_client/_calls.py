"""The program's pending calls and its grants. This module does no I/O: `Session` sends the requests."""

from __future__ import annotations

import itertools
import math
from collections import OrderedDict
from typing import Callable

from ._awaited import Awaited
from ._blocked_time import BlockedTime
from ._call import Call
from ._checks import Cover, Unverified, check_new
from ._coverage import Claim, NotCovered
from ._encoding import Message, random_id
from ._held import ACCIDENTS, Held
from ._holdings import Holdings
from ._issuer import Issuer, Origin
from ._lease import Clock
from ._link import LOOKUP_S_MAX
from ._seat import Holding
from ._trust import distrust
from .errors import Denied, LicenseError, SeatLost

# The client ends a wait later than the servers, since their denial says more.
WAIT_GRACE_S = 1
# The minimum pause before a waiting checkout asks again whether checkouts are open.
OPENING_PAUSE_S_MIN = 1
# How often a call is repeated because its answer could not be checked, as after two reloads in quick succession.
REPEATS_MAX = 3
# How many grants a checkout may get in all, if each is reclaimed before the program has it.
GRANTS_MAX = 3
# Multiplies the timeout while a server is slow to welcome, which is a sign of load (guarantee F4 Finding control).
BUSY_WAIT_FACTOR = 3


class Calls:
    """The pending calls and the grants. Grants that are not covered or not wanted any more are given back."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self.holdings = Holdings(clock)
        self.blocked = BlockedTime()
        # The server that messages come from.
        self.issuer: Issuer | None = None
        # A set that keeps the order of the calls.
        self.unsent: OrderedDict[Call, None] = OrderedDict()
        # Entries in the servers' queues, by the sequence number of the checkout.
        self.queued: dict[int, Call] = {}
        self.awaited = Awaited()
        # How often an abandoned checkout has got seats.
        self._displacements = 0
        self._orders = itertools.count()
        # Of the last call that was answered.
        self._answered_at, self._answered_order = -math.inf, math.inf

    def add(self, call: Call) -> None:
        if call.is_abandoned:
            return
        call.displacements = self._displacements
        self.blocked.expect_step(self._clock().monotonic)
        call.began_at = min(call.began_at, self._clock().monotonic)
        call.deadline = min(call.deadline, self._clock().monotonic + call.timeout_s)
        if call.body["t"] != "connect":
            self.unsent[call] = None
        self.awaited.add(call)

    def take_unsent(self, call: Call) -> None:
        del self.unsent[call]
        self._discount_own_queue(call)
        if not call.was_sent:
            call.sent_at, call.order = self._clock().monotonic, next(self._orders)
        self.awaited.update(call)

    def finish(self, call: Call, result: Message | LicenseError) -> None:
        self.awaited.discard(call)
        call.report(result)

    def release(self, holding: Holding, call: Call) -> None:
        """Makes `call` the request that gives a grant back. The program has stopped using it."""
        holding.end("checkedIn")
        grant = holding.grant["id"]
        if self.holdings.by_id.get(grant) is not holding:
            self.finish(call, {})
            return
        self.holdings.remove(holding)
        call.body = {"t": "acknowledge", "grants": [grant]} if holding.is_ending else {"t": "checkin", "grant": grant}
        self.add(call)

    def abandon(self, call: Call) -> None:
        """The caller has stopped waiting. A request in flight is completed, since no number may be skipped."""
        if call.is_abandoned:
            return
        call.is_abandoned = True
        self.awaited.discard(call)
        self.unsent.pop(call, None)
        self._give_back(call)
        if call.queue_seq is not None:
            self.add(Call({"t": "cancel", "checkoutSeq": call.queue_seq}))

    def fail(self, call: Call, error: LicenseError) -> None:
        self.abandon(call)
        call.report(error)

    def fail_all(self, error: Callable[[], LicenseError]) -> None:
        for call in [call for call in self.awaited if call.timeout_s < math.inf]:
            self.fail(call, error())

    def poll(
        self,
        now: float,
        unavailable: Callable[[float], LicenseError],
        is_bound: bool,
        welcomed_at: float = -math.inf,
        resolved_at: float = -math.inf,
    ) -> None:
        """Hands out the grants that are covered and have half of their lease left, and fails overdue calls.

        `unavailable` makes the error for a call that has waited so many seconds.
        `welcomed_at` is when the leader has sent its welcome, and infinite while a server owes one.
        `resolved_at` is the same for the resolver's answer to a slow lookup.
        """
        self._check_all()
        for call in list(self.awaited.offered):
            if any(one.ended for one in call.holdings):
                self._ended_early(call)
            elif call.holdings and all(one.is_fresh for one in call.holdings):
                self.finish(call, {})
        for call in self.awaited.agenda.due(now):
            if now >= call.repeatable_until:
                self.fail(call, unavailable(now - call.began_at))
            elif call.is_postponed:
                call.is_postponed, call.deadline = False, math.inf
                self.add(call)
            elif call.queue_seq is not None:
                self.fail(call, wait_over(call) if is_bound else unavailable(now - call.began_at))
            elif self._is_overdue(call, now, welcomed_at, resolved_at):
                self.fail(call, unavailable(now - call.began_at))
            else:
                self.awaited.agenda.put(call, min(call.deadline + self._blocked_s(call), call.repeatable_until))

    def answered(self, call: Call, answer: Message) -> None:
        self._answered_at, self._answered_order = self._clock().monotonic, call.order
        if call.body["t"] == "cancel":
            seq = call.body["checkoutSeq"]
            checkout = self._leave_queue(seq) if seq in self.queued else None
            if checkout is not None and answer["t"] == "granted":
                self._granted(checkout, answer)
            self.finish(call, answer)
        elif answer["t"] == "granted":
            self._granted(call, answer)
        elif answer["t"] == "consumed":
            call.consumed = (self._origin_of(answer), answer)
        elif answer["t"] == "denied":
            self._denied(call, answer["denial"])
        elif answer["t"] == "queued":
            self.queued[answer["seq"]] = call
            call.queue_seq = answer["seq"]
            call.deadline = max(call.wait_until or 0, self._clock().monotonic) + WAIT_GRACE_S
            call.report_position(answer["place"]["position"])
            if call.is_abandoned:
                self.add(Call({"t": "cancel", "checkoutSeq": answer["seq"]}))
        else:
            self.finish(call, answer)
        self.awaited.update(call)

    def notice(self, message: Message) -> None:
        """Handles a message that answers no request. Idempotent."""
        if message["t"] in ("granted", "denied") and message["seq"] in self.queued:
            self.answered(self._leave_queue(message["seq"]), message)
        elif message["t"] in ("ending", "ended"):
            for end in message["grants"]:
                self.end(end["grant"], end, is_over=message["t"] == "ended")

    def end(self, grant: str, why: Message, is_over: bool) -> None:
        if (holding := self.holdings.by_id.get(grant)) is not None:
            holding.is_ending = True
            self.holdings.end(holding, why["reason"], why.get("note"))
            if is_over:
                self.holdings.remove(holding)

    def resumed(self, answer: Message) -> None:
        """The answer lists everything that still exists."""
        for holding in self.holdings.staying_lost(answer["grants"]):
            holding.end("reclaimed")
            self.release(holding, Call({}))
        self.holdings.new_lease()
        origin = self._origin_of(answer)
        kept = {grant["id"] for grant in answer["grants"] if self.holdings.listed(grant, origin)}
        ends = {end["grant"]: end for end in answer["ended"]}
        for gone in self.holdings.by_id.keys() - kept:
            self.end(gone, ends.get(gone, {"reason": "reclaimed"}), is_over=True)
        for grant in answer["grants"]:
            self.notice({**answer, "t": "granted", "seq": grant["checkoutSeq"], "grant": grant})
            if grant["state"] == "ending":
                self.end(grant["id"], grant.get("ending", {"reason": "revoked"}), is_over=False)
        for place in answer["queue"]:
            if place["checkoutSeq"] in self.queued:
                self.queued[place["checkoutSeq"]].report_position(place.get("position"))
        self._queue_again(self.queued.keys() - {place["checkoutSeq"] for place in answer["queue"]})

    def session_ended(self, reason: str) -> None:
        for grant in list(self.holdings.by_id):
            self.end(grant, {"reason": reason}, is_over=True)
        self.holdings.new_lease()
        self._queue_again(set(self.queued))
        # The next session must not give back this session's grants.
        for call in [call for call in self.unsent if call.body["t"] in ("checkin", "acknowledge", "cancel")]:
            del self.unsent[call]
            self.finish(call, {})

    def _discount_own_queue(self, call: Call) -> None:
        """The timeout of a call that waits behind others counts from the last answer that those have got."""
        if self._answered_order < call.order:
            call.deadline = max(call.deadline, self._answered_at + call.timeout_s)

    def _is_overdue(self, call: Call, now: float, welcomed_at: float, resolved_at: float) -> bool:
        self._discount_own_queue(call)
        busy_deadline = call.deadline + (BUSY_WAIT_FACTOR - 1) * call.timeout_s
        lookup_deadline = min(call.deadline + LOOKUP_S_MAX, resolved_at + call.timeout_s)
        deadline = max(call.deadline, min(busy_deadline, welcomed_at + call.timeout_s), lookup_deadline)
        return now >= deadline + self._blocked_s(call)

    def _blocked_s(self, call: Call) -> float:
        return self.blocked.extension_s(call.deadline - call.timeout_s)

    def _ended_early(self, call: Call) -> None:
        """A grant has ended before the program got it, so another user may have its seats."""
        call.ended_grants += 1
        ended = [one for one in call.holdings if one.ended]
        decided = [one for one in ended if one.ended not in ACCIDENTS]
        if decided or call.ended_grants >= GRANTS_MAX:
            self.fail(call, grant_ended((decided or ended)[0]))
        else:
            self._repeat(call)

    def _queue_again(self, lost_entries: set[int]) -> None:
        for seq in sorted(lost_entries):
            self.add(self._leave_queue(seq))

    def _leave_queue(self, seq: int) -> Call:
        call = self.queued.pop(seq)
        call.queue_seq, call.displacements = None, self._displacements
        return call

    def _origin_of(self, answer: Message) -> Origin:
        assert self.issuer is not None
        return Origin(self.issuer, answer["licenseHash"])

    def _granted(self, call: Call, answer: Message) -> None:
        grants = [answer["grant"], *answer.get("more", ())]
        by_id, origin = self.holdings.by_id, self._origin_of(answer)
        offers = list(zip(call.items, grants))
        for request, grant in offers:
            if grant["id"] not in by_id:
                call.holdings.append(self.holdings.add(request, grant, origin))
        if call.is_abandoned:
            self._give_back(call)
            self._displacements += 1
        elif len(call.holdings) < len(offers):
            self._refuse(call, NotCovered("REQUEST", "It issued the same grant id twice."))
        elif any(grant.get("notOpen") for grant in grants):
            self._repeat(call)
        elif len(offers) == len(call.items) and not any(holding.is_ending for holding in call.holdings):
            call.deadline = self._clock().monotonic + call.timeout_s
        elif call.repeats < REPEATS_MAX:
            # The answer to a repeat lacks the grants that have ended meanwhile.
            self._repeat(call)
        else:
            self._refuse(call, NotCovered("REQUEST", "It did not grant everything that was requested."))

    def _check_all(self) -> None:
        for holding in self.holdings.review():
            self.release(holding, Call({}))
        for call in list(self.awaited.offered):
            if call.consumed is not None:
                self._check_units(call, *call.consumed)
            elif call.holdings:
                self._check_grants(call)

    def _check_grants(self, call: Call) -> None:
        """Each grant is checked together with those before it. One refusal gives all of them back."""
        for holding in (one for one in call.holdings if one.cover is None):
            verdict = check_new(holding.origin, holding.claim, self._clock().wall_ms, self.holdings.tally)
            if isinstance(verdict, Cover):
                self.holdings.cover(holding, verdict)
                continue
            # The server of an ended grant may be gone, so the fetch is not awaited.
            if verdict is not None or holding.ended is not None:
                self._refuse(call, verdict or Unverified(None))
            return

    def _check_units(self, call: Call, origin: Origin, answer: Message) -> None:
        claim = Claim("consumption", call.body, answer["consumption"])
        verdict = check_new(origin, claim, self._clock().wall_ms, self.holdings.tally)
        if isinstance(verdict, Cover):
            call.units = verdict.terms.use
            self.holdings.tally.count(call.units)
            self.finish(call, answer)
        elif verdict is not None:
            self._refuse(call, verdict)
        elif origin.issuer is not self.issuer:
            # The license of one server does not cover the answer of another. The repeat uses no further units.
            call.consumed = None
            self.add(call)

    def _refuse(self, call: Call, verdict: NotCovered | Unverified) -> None:
        if isinstance(verdict, NotCovered):
            details = {"reason": verdict.reason, "feature": call.body["feature"]}
            message = f"The license does not cover what the server has granted. {verdict.message}"
            self.fail(call, Denied("NOT_COVERED", message, details))
        elif verdict.error is not None or call.repeats >= REPEATS_MAX:
            why = verdict.error or distrust("it granted seats under a license that it did not send")
            self.fail(call, type(why)(why.code, why.message))
        else:
            self._repeat(call)

    def _repeat(self, call: Call) -> None:
        self._give_back(call)
        call.repeats, call.holdings, call.consumed, call.sent_at = call.repeats + 1, [], None, math.inf
        if call.body["t"] == "consume":
            call.body = {**call.body, "consumption": random_id(16)}
        self.add(call)

    def _give_back(self, call: Call) -> None:
        for holding in call.holdings:
            self.release(holding, Call({}))
        if call.units is not None:
            self.holdings.tally.count(call.units, -1)
        if call.was_sent and call.body["t"] in ("consume", "borrow"):
            self.add(Call({"t": "return", "borrow": call.return_id}))

    def _denied(self, call: Call, denial: Message) -> None:
        """The servers have no queue before checkouts open, so a checkout that may wait so long is repeated."""
        opens_at = self._clock().monotonic + max(denial.get("leftMs", 0) / 1000, OPENING_PAUSE_S_MIN)
        if call.displacements < self._displacements:
            # The repeat follows the checkin of those seats.
            self.add(call)
        elif denial["code"] == "NOT_OPEN_YET" and not call.is_abandoned and opens_at < (call.wait_until or -math.inf):
            call.is_postponed, call.deadline = True, opens_at
            call.report_position(1)
        else:
            self.finish(call, Denied(denial["code"], denial["message"], denial))


def grant_ended(seat: Held) -> SeatLost:
    feature, reason = seat.grant["feature"], seat.ended or "reclaimed"
    message = f'The seat of "{feature}" ended before the checkout completed: {reason}.'
    return SeatLost("GRANT_ENDED", message, {"feature": feature, "reason": reason, "note": seat.note})


def wait_over(call: Call) -> Denied:
    feature = call.body["feature"]
    return Denied("WAIT_OVER", f'No seat of "{feature}" became free in time.', {"feature": feature})
