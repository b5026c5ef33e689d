"""The session: sequence numbers, repeats, resumes and heartbeats (docs/reference/protocol.md, Exactly once).

It does no I/O, and has one request in flight at a time. When the servers end it, it restarts under a new id.
"""

from __future__ import annotations

import math
from typing import Callable, NamedTuple

from ._calls import Call, Calls
from ._encoding import Message, given
from ._issuer import Issuer
from ._lease import Clock, Instant
from .errors import LicenseError

# The shortest lease that a license can have. It is assumed for a queue entry until a server names the real one.
LEASE_S_MIN = 10
PAUSE_S_MIN, PAUSE_S_MAX = 0.02, 1.0
# The answers to each request, beside `error`. All other requests are answered by `done`.
ANSWERS = {
    "checkout": ("granted", "queued", "denied"),
    "cancel": ("done", "granted"),
    "consume": ("consumed", "denied"),
    "borrow": ("borrowed", "denied"),
    "present": ("presented",),
    "return": ("returned",),
    "resume": ("resumed",),
}


class _Sent(NamedTuple):
    """An unanswered message."""

    number: int
    at: Instant
    kind: str


class _Request:
    """The call in flight, with the fields that all its copies share."""

    def __init__(self, call: Call, fields: Message, since: float) -> None:
        self.call, self.fields, self.since = call, fields, since
        self.attempt = 0


class Session:
    def __init__(
        self, identity: Message, clock: Clock, random_id: Callable[[int], str], booking: str | None = None
    ) -> None:
        self._identity, self._clock, self._random_id, self._booking = identity, clock, random_id, booking
        self.calls = Calls(clock)
        # Since when a server owes an answer that is not a refusal, monotonic.
        self.waiting_since = math.inf
        # How long the last answer of this server took.
        self.round_trip_s = 0.0
        self._protocol, self._default_lease_s, self._knows_bookings = 1, 60.0, False
        self._queue_lease_s: float = LEASE_S_MIN
        self._last_id = self._last_heartbeat = 0
        self._pause_s, self._paused_until = PAUSE_S_MIN, -math.inf
        self._begin()

    def _begin(self) -> None:
        self._id = self._secret = ""
        self._epoch = self._seq = 0
        self._request: _Request | None = None
        self._resume: Message | None = None
        self.unbind()

    def unbind(self) -> None:
        """Ignores outstanding answers. The request in flight is repeated after a resume."""
        self.is_bound = False
        self._sent: _Sent | None = None
        self._heartbeat: _Sent | None = None
        self._early_notices: list[Message] = []

    def connected(self, welcome: Message, issuer: Issuer) -> None:
        """Messages go to this server from here on."""
        self.unbind()
        self.calls.issuer = issuer
        self._protocol, self._default_lease_s = welcome["protocol"], welcome["settings"]["leaseMs"] / 1000
        self._knows_bookings = welcome.get("bookings") is True
        self.waiting_since, self._paused_until, self.round_trip_s = math.inf, -math.inf, 0

    @property
    def needs_server(self) -> bool:
        calls = self.calls
        return bool(self._request or calls.awaited or calls.unsent or calls.queued or calls.holdings.by_id)

    @property
    def heartbeat_s(self) -> float:
        """A quarter of the shortest lease; infinite without grants and queue entries."""
        leases = [holding.lease_s for holding in self.calls.holdings.by_id.values()]
        if self.calls.queued:
            leases.append(min(self._queue_lease_s, self._default_lease_s))
        return min(leases, default=math.inf) / 4

    def due_in_s(self) -> float:
        """When a bound session has something to do next, unless a message arrives first."""
        now, holdings = self._clock().monotonic, self.calls.holdings
        due = [holdings.due_in_s(), *(call.deadline - now for call in self.calls.awaited)]
        if now < self._paused_until:
            due.append(self._paused_until - now)
        elif self._heartbeat is None and self.heartbeat_s < math.inf:
            due.append(self.heartbeat_s - holdings.lease.age_s())
        return min(due)

    def outgoing(self) -> list[Message]:
        """The messages that are due."""
        now = self._clock()
        if not self.needs_server and self._heartbeat is None:
            self.waiting_since = math.inf
        if now.monotonic < self._paused_until or not self.needs_server:
            return []
        if self._epoch == 0 and self._request and now.monotonic > self._request.since + self._default_lease_s:
            # The servers may have forgotten the session, and would carry out a repeat a second time.
            self._restart("reclaimed")
        messages = []
        if self._sent is None and (request := self._next_request(now.monotonic)):
            self._last_id += 1
            self._sent = _Sent(self._last_id, now, request["t"])
            messages.append({**request, "id": self._last_id})
        if self.is_bound and self._heartbeat is None and self.calls.holdings.lease.age_s() > self.heartbeat_s:
            messages.append(self._next_heartbeat(now))
        if messages:
            self.waiting_since = min(self.waiting_since, now.monotonic)
        return messages

    def receive(self, message: Message) -> None:
        """Raises ValueError for an answer that does not fit its request."""
        if message["t"] in ("heartbeatAnswer", "heartbeatRefused"):
            if self._heartbeat is not None and self._heartbeat.number == message["number"]:
                self._heartbeat_answered(message, self._heartbeat.at)
        elif "id" in message:
            if self._sent is not None and self._sent.number == message["id"]:
                if message["t"] not in ("error", *ANSWERS.get(self._sent.kind, ("done",))):
                    raise ValueError("the answer does not fit the request")
                self._answered(message, self._sent.at)
        elif message.get("epoch", self._epoch) >= self._epoch:
            if self.is_bound or message["t"] != "granted":
                self.calls.notice(message)
            if self._sent is not None:
                # It may have overtaken the answer that names its queue entry or grant.
                self._early_notices.append(message)

    def _next_request(self, now: float) -> Message | None:
        if self._epoch > 0 and not self.is_bound:
            self._resume = self._resume or {"request": self._random_id(16), "attempt": 0}
            self._resume["attempt"] += 1
            return {"t": "resume", "session": self._id, "secret": self._secret, "epoch": self._epoch, **self._resume}
        while self._request is None:
            if not self.calls.unsent:
                return None
            call = self.calls.unsent.popleft()
            if self._epoch == 0 and call.body["t"] == "goodbye":
                self.calls.finish(call, {})
            else:
                call.was_sent = True
                self._request = _Request(call, self._fields_of(call, now), now)
        if "seq" not in self._request.fields:
            return self._request.fields
        self._request.attempt += 1
        # An older server would refuse the field, so it is decided for each copy.
        booking = self._booking if self._knows_bookings and self._request.fields["t"] == "checkout" else None
        return given(**self._request.fields, attempt=self._request.attempt, epoch=self._epoch, booking=booking)

    def _fields_of(self, call: Call, now: float) -> Message:
        if not call.needs_session:
            return call.body
        fields, seq = dict(call.body), self._seq + 1
        self._seq += len(call.items)
        if seq == 1:
            self._id, self._secret = self._random_id(16), self._random_id(32)
            fields["opening"] = {"secret": self._secret, **self._identity}
        if call.wait_until is not None:
            fields["waitMs"] = max(1, round((call.wait_until - now) * 1000))
            self._queue_lease_s = LEASE_S_MIN
        return {**fields, "session": self._id, "seq": seq, "awaited": seq}

    def _next_heartbeat(self, now: Instant) -> Message:
        self._last_heartbeat += 1
        self._heartbeat = _Sent(self._last_heartbeat, now, "heartbeat")
        idle = [
            {"grant": grant, "ms": max(0, round((now.monotonic - holding.active_at) * 1000))}
            for grant, holding in self.calls.holdings.by_id.items()
            if holding.active_at is not None and self._protocol >= 2
        ]
        return given(t="heartbeat", session=self._id, epoch=self._epoch, number=self._last_heartbeat, idle=idle or None)

    def _heartbeat_answered(self, answer: Message, sent: Instant) -> None:
        self._heartbeat = None
        if answer["t"] == "heartbeatRefused":
            # Whatever the reason, a resume shows what is left of the session.
            self._postpone(answer)
            return
        self._queue_lease_s = answer["leaseMs"] / 1000
        self.calls.notice({"t": "ending", "grants": answer["ending"]})
        self._confirm(answer, sent)

    def _answered(self, answer: Message, sent: Instant) -> None:
        notices, self._early_notices, self._sent = self._early_notices, [], None
        if answer["t"] == "error":
            self._refused(answer)
            return
        if answer["t"] == "resumed":
            self._resume = None
            self.calls.resumed(answer)
        elif self._request is not None:
            call, self._request = self._request.call, None
            self.calls.answered(call, answer)
        for notice in notices:
            self.calls.notice(notice)
        # Last, so that no other thread sees a new lease on a grant that has ended.
        self._confirm(answer, sent)
        self._epoch = answer.get("epoch", self._epoch)
        self.is_bound = True
        if self._epoch == 0:
            # A first request that is denied leaves no session. No grant may pass to the next one without a resume.
            self._restart("reclaimed")

    def _confirm(self, answer: Message, sent: Instant) -> None:
        self._pause_s, self.round_trip_s = PAUSE_S_MIN, self._clock().monotonic - sent.monotonic
        self.waiting_since = min((due.at.monotonic for due in (self._sent, self._heartbeat) if due), default=math.inf)
        if answer["t"] not in ("denied", "returned", "presented"):
            self.calls.holdings.lease.confirm(sent, answer.get("leaseExtensionMs", 0) / 1000)

    def _refused(self, error: Message) -> None:
        code = error["code"]
        is_about_session = code in ("ENDED", "SUPERSEDED", "UNKNOWN_SESSION")
        if error["retryable"]:
            self._postpone(error)
        elif self._resume is not None or (is_about_session and self._epoch == 0):
            self._restart(error.get("reason", "superseded" if code == "SUPERSEDED" else "reclaimed"))
        elif is_about_session:
            # Either the session has ended, or only what the request had obtained. A resume shows which.
            if code == "ENDED":
                self._ask_again()
            self.unbind()
        elif self._request is not None:
            request, self._request = self._request, None
            self.calls.finish(request.call, LicenseError(code, error["message"], error.get("details")))
            if self._epoch == 0:
                self._begin()
            elif code != "REFUSED" and "seq" in request.fields:
                # The request did not reach the log, so its number is still free.
                self._seq = request.fields["seq"] - 1

    def _postpone(self, refusal: Message) -> None:
        self._paused_until = self._clock().monotonic + self._pause_s
        self._pause_s = min(2 * self._pause_s, PAUSE_S_MAX)
        if refusal["code"] != "BUSY":
            self.unbind()

    def _ask_again(self) -> None:
        """Reissues the request in flight as a new request, unless it only gave back a grant that has ended anyway."""
        if self._request is None:
            return
        call, self._request = self._request.call, None
        if call.takes or not call.needs_session:
            self.calls.add(call)
        else:
            self.calls.finish(call, {})

    def _restart(self, reason: str) -> None:
        self._ask_again()
        self.calls.session_ended(reason)
        self._begin()
