"""The session: sequence numbers, repeats, resumes and heartbeats (docs/reference/protocol.md, Exactly once).

It does no I/O. When the servers end it, it restarts under a new id.
"""

from __future__ import annotations

import math
from collections import deque
from typing import Callable, Iterator, NamedTuple

from ._call import Call
from ._calls import Calls
from ._encoding import Message, given
from ._issuer import Issuer
from ._lease import Clock, Instant, LeaseSpan
from ._unanswered import Pending, Unanswered
from .errors import LicenseError

PAUSE_S_MIN, PAUSE_S_MAX = 0.02, 1.0
# The most grants that a heartbeat may list.
IDLE_GRANTS_MAX = 10_000
# The answers to each request, beside `error`. All other requests are answered by `done`.
ANSWERS = {
    "checkout": ("granted", "queued", "denied"),
    "cancel": ("done", "granted"),
    "consume": ("consumed", "denied"),
    "borrow": ("borrowed", "denied"),
    "present": ("presented",),
    "return": ("returned",),
    "status": ("statusAnswer",),
    "resume": ("resumed",),
}


class _Sent(NamedTuple):
    """An unanswered message. A resume and a heartbeat have no `request`."""

    number: int
    at: Instant
    request: Pending | None = None

    @property
    def kind(self) -> str:
        """The type of a message that has an id."""
        return "resume" if self.request is None else str(self.request.fields["t"])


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
        self._default_lease_s = 60.0
        # Only the answer to a heartbeat names the lease of a queue entry, so one is sent immediately for each new
        # entry.
        self._queue_lease_s, self._has_new_entry = math.inf, False
        self._last_id = self._last_repeat_id = self._last_heartbeat = 0
        self._pause_s, self._paused_until = PAUSE_S_MIN, -math.inf
        self._first_id_of_link = 1
        # The message of the newest error and when it arrived, if that error is BUSY.
        self._busy_message, self._busy_at = "", -math.inf
        # Set if late notices of a session that was given up could arrive on this connection. They name no session.
        self.needs_new_link = False
        # Whether the server of the connection honors a request's `user`, `project` and `label`.
        self.has_holder_fields = False
        # Whether the process is exiting, and whether the last server can be told so (guarantee L12 Exiting processes).
        self.is_exiting = self._has_exits = False
        self._begin()

    def _begin(self) -> None:
        self._id = self._secret = ""
        self._epoch = 0
        self._unanswered = Unanswered()
        self._resume: Message | None = None
        self.unbind()

    def unbind(self) -> None:
        """Ignores outstanding answers. The requests in flight are repeated after a resume."""
        self.is_bound = False
        # By message id, the oldest first.
        self._sent: dict[int, _Sent] = {}
        self._heartbeat: _Sent | None = None
        # Whether the last heartbeat of this binding has announced the exit, and whether it is answered.
        self._has_sent_exit = self._has_announced_exit = False
        # Each with the id of the last message that was sent before it arrived.
        self._early_notices: deque[tuple[int, Message]] = deque()
        for request in self._unanswered.requests:
            request.is_out = False

    def connected(self, welcome: Message, issuer: Issuer) -> None:
        """Messages go to this server from here on."""
        self.unbind()
        self.calls.issuer = issuer
        self._has_exits = welcome.get("exits") is True
        self._first_id_of_link, self.needs_new_link = self._last_id + 1, False
        self._default_lease_s = welcome["settings"]["leaseMs"] / 1000
        self.waiting_since, self._paused_until, self.round_trip_s = math.inf, -math.inf, 0

    @property
    def owes_exit(self) -> bool:
        return self.is_exiting and self._has_exits and not self._has_announced_exit

    @property
    def needs_server(self) -> bool:
        if self.is_bound and self.owes_exit:
            return True
        calls = self.calls
        return bool(self._unanswered.requests or calls.awaited or calls.unsent or calls.queued or calls.holdings.by_id)

    @property
    def is_resuming(self) -> bool:
        return self._epoch > 0 and not self.is_bound

    @property
    def heartbeat_s(self) -> float:
        """A quarter of the shortest lease; infinite without grants and queue entries."""
        leases = [cohort.lease_s for cohort in self.calls.holdings.cohorts]
        if self.calls.queued:
            leases.append(min(self._queue_lease_s, self._default_lease_s))
        return min(leases, default=math.inf) / 4

    @property
    def lease_span(self) -> LeaseSpan:
        """A session without grants has the default lease, and nothing to lose."""
        cohorts = self.calls.holdings.cohorts
        length_s = min((one.lease_s + one.lease.extension_s for one in cohorts), default=self._default_lease_s)
        return LeaseSpan(length_s, min((one.left_s for one in cohorts), default=math.inf))

    def busy_message_since(self, time: float) -> str | None:
        """Why the server has postponed a request at that time or later, if it has."""
        return self._busy_message if self._busy_at >= time else None

    def due_in_s(self) -> float:
        """When a bound session has something to do next, unless a message arrives first."""
        now, holdings = self._clock().monotonic, self.calls.holdings
        due = [holdings.due_in_s(), self.calls.awaited.agenda.next_at - now]
        if now < self._paused_until:
            due.append(self._paused_until - now)
        if self._heartbeat is None and self.heartbeat_s < math.inf:
            due.append(self.heartbeat_s - holdings.lease.unconfirmed_s())
        return min(due)

    def outgoing(self) -> list[Message]:
        """The messages that are due."""
        now = self._clock()
        if not self.needs_server and self._heartbeat is None and not self._sent:
            self.waiting_since = math.inf
        if not self.needs_server:
            return []
        messages = [] if now.monotonic < self._paused_until else list(self._due_requests(now))
        if self.is_bound and self._heartbeat is None and self._is_heartbeat_due:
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
            if sent := self._sent.get(message["id"]):
                if message["t"] not in ("error", *ANSWERS.get(sent.kind, ("done",))):
                    raise ValueError("the response does not match the request")
                self._answered(message, sent)
        elif message.get("epoch", self._epoch) >= self._epoch:
            self._notice(message)

    def _notice(self, message: Message) -> None:
        is_usable = self.is_bound or message["t"] != "granted"
        has_entry = message["t"] in ("granted", "denied") and message["seq"] in self.calls.queued
        if is_usable:
            self.calls.notice(message)
        if self._sent and not (is_usable and has_entry):
            # It may have overtaken the answer that names its queue entry or grant.
            self._early_notices.append((self._last_id, message))

    def _due_requests(self, now: Instant) -> Iterator[Message]:
        """A resume, or else the repeats and then the new requests, in the order of their numbers."""
        if self.is_resuming:
            if not self._sent:
                yield self._next_resume(now)
            return
        if self._is_opening and now.monotonic > self._unanswered.requests[0].since + self._default_lease_s:
            # The servers may have forgotten the session, and would carry out a repeat a second time.
            self._restart("reclaimed")
            self.needs_new_link = self._last_id >= self._first_id_of_link
        if self.needs_new_link:
            return
        for request in self._unanswered.requests:
            if not request.is_out:
                yield self._next_copy(request, now)
                self._last_repeat_id = self._last_id
        while not self._is_opening and (call := self._unanswered.next_of(self.calls.unsent)):
            if not self.has_holder_fields and ("user" in call.body or "project" in call.body):
                self.calls.fail(call, _upgrade_required())
                continue
            self.calls.take_unsent(call)
            if self._epoch == 0 and call.body["t"] == "goodbye":
                self.calls.finish(call, {})
            else:
                request = self._unanswered.add(call, self._fields_of(call, now.monotonic), now.monotonic)
                yield self._next_copy(request, now)

    @property
    def _is_opening(self) -> bool:
        """Until an answer has named the epoch, only one request is in flight."""
        return self._epoch == 0 and bool(self._unanswered.requests)

    def _next_id(self, now: Instant, request: Pending | None = None) -> int:
        self._last_id += 1
        self._sent[self._last_id] = _Sent(self._last_id, now, request)
        return self._last_id

    def _next_resume(self, now: Instant) -> Message:
        self._resume = self._resume or {"request": self._random_id(16), "attempt": 0}
        self._resume["attempt"] += 1
        session = {"session": self._id, "secret": self._secret, "epoch": self._epoch}
        return {"t": "resume", "id": self._next_id(now), **session, **self._resume}

    def _next_copy(self, request: Pending, now: Instant) -> Message:
        request.is_out, request.attempt = True, request.attempt + 1
        message: Message = {**request.fields, "id": self._next_id(now, request)}
        if request.seq:
            message.update(session=self._id, epoch=self._epoch, seq=request.seq)
            message.update(awaited=self._unanswered.awaited, attempt=request.attempt)
        if self._booking and message["t"] == "checkout":
            message["booking"] = self._booking
        return message

    def _fields_of(self, call: Call, now: float) -> Message:
        fields = dict(call.body)
        if not self.has_holder_fields:
            fields.pop("label", None)
        if call.needs_session and self._unanswered.next_seq == 1:
            self._id, self._secret = self._random_id(16), self._random_id(32)
            fields["opening"] = {"secret": self._secret, **self._identity}
        if call.wait_until is not None:
            fields["waitMs"] = max(1, round((call.wait_until - now) * 1000))
        return fields

    @property
    def _is_heartbeat_due(self) -> bool:
        if self.owes_exit or (self._has_new_entry and self.calls.queued):
            return True
        return self.calls.holdings.lease.unconfirmed_s() > self.heartbeat_s

    def _next_heartbeat(self, now: Instant) -> Message:
        self._has_new_entry = False
        self._last_heartbeat += 1
        self._heartbeat = _Sent(self._last_heartbeat, now)
        idle = [
            {"grant": grant, "ms": max(0, round((now.monotonic - active_at) * 1000))}
            for grant, active_at in self.calls.holdings.active_times().items()
        ][:IDLE_GRANTS_MAX]
        self._has_sent_exit = self.is_exiting and self._has_exits
        optional = given(idle=idle or None, exiting=self._has_sent_exit or None)
        return {"t": "heartbeat", "session": self._id, "epoch": self._epoch, "number": self._last_heartbeat, **optional}

    def _heartbeat_answered(self, answer: Message, sent: Instant) -> None:
        self._heartbeat = None
        if answer["t"] == "heartbeatRefused":
            # Whatever the reason, a resume shows what is left of the session.
            self._postpone(answer)
            return
        self._queue_lease_s = answer["leaseMs"] / 1000
        self._has_announced_exit = self._has_sent_exit
        self.calls.notice({"t": "ending", "grants": answer["ending"]})
        self._confirm(answer, sent)

    def _answered(self, answer: Message, sent: _Sent) -> None:
        oldest_id = next(iter(self._sent))
        while self._early_notices and self._early_notices[0][0] < oldest_id:
            self._early_notices.popleft()
        del self._sent[sent.number]
        # A borrow does without the status, so an error is that request's result.
        if answer["t"] == "error" and sent.kind != "status":
            self._refused(answer, sent)
            return
        if sent.request is None:
            self._resume = None
            self.calls.resumed(answer)
        else:
            self._unanswered.remove(sent.request)
            self.calls.answered(sent.request.call, answer)
        self._has_new_entry |= answer["t"] in ("queued", "resumed")
        if answer["t"] in ("granted", "queued", "resumed"):
            for _, notice in self._early_notices:
                self.calls.notice(notice)
        # Last, so that no other thread sees a new lease on a grant that has ended.
        self._confirm(answer, sent.at)
        self._epoch = answer.get("epoch", self._epoch)
        self.is_bound = True
        if self._epoch == 0:
            # A first request that is denied leaves no session. No grant may pass to the next one without a resume.
            self._restart("reclaimed")

    def _confirm(self, answer: Message, sent: Instant) -> None:
        self._pause_s, self.round_trip_s = PAUSE_S_MIN, self._clock().monotonic - sent.monotonic
        self._update_waiting()
        if answer["t"] not in ("denied", "error", "returned", "presented", "statusAnswer"):
            self.calls.holdings.lease.confirm(sent, answer.get("leaseExtensionMs", 0) / 1000)

    def _update_waiting(self) -> None:
        oldest = (next(iter(self._sent.values()), None), self._heartbeat)
        self.waiting_since = min((one.at.monotonic for one in oldest if one), default=math.inf)

    def _refused(self, error: Message, sent: _Sent) -> None:
        code, request = error["code"], sent.request
        self._busy_message = error.get("message", "")
        self._busy_at = self._clock().monotonic if code == "BUSY" else -math.inf
        is_about_session = code in ("ENDED", "SUPERSEDED", "UNKNOWN_SESSION")
        if request is not None:
            request.is_out = False
        if error.get("details", {}).get("reason") == "NOT_OPEN_YET":
            # Only the leader withholds an answer, so a search for another server would not help.
            self._update_waiting()
        if error["retryable"]:
            self._postpone(error)
        elif request is None or (is_about_session and self._epoch == 0):
            self._restart(error.get("reason", "superseded" if code == "SUPERSEDED" else "reclaimed"))
        elif is_about_session:
            # Either the session has ended, or only what the request had obtained. A resume shows which.
            if code == "ENDED":
                self._ask_again(request)
            self.unbind()
        elif code == "REFUSED" and self._may_be_early(request, sent):
            self._pause()
        else:
            self._fail(request, error)
            self._confirm(error, sent.at)

    def _may_be_early(self, request: Pending, sent: _Sent) -> bool:
        """Whether a copy may have reached the log before a request with a lower number."""
        return request.seq > 0 and (self._unanswered.awaited < request.seq or sent.number < self._last_repeat_id)

    def _fail(self, request: Pending, error: Message) -> None:
        self.calls.finish(request.call, LicenseError(error["code"], error["message"], error.get("details")))
        if self._epoch == 0:
            self._begin()
        elif request.seq and error["code"] != "REFUSED":
            self._unanswered.withdraw(request)
        else:
            self._unanswered.remove(request)

    def _postpone(self, refusal: Message) -> None:
        self._pause()
        if refusal["t"] == "heartbeatRefused" or refusal["code"] != "BUSY":
            self.unbind()

    def _pause(self) -> None:
        """Requests that are refused together double the pause only once."""
        if (now := self._clock().monotonic) >= self._paused_until:
            self._paused_until, self._pause_s = now + self._pause_s, min(2 * self._pause_s, PAUSE_S_MAX)

    def _ask_again(self, request: Pending) -> None:
        """Reissues a request as a new one, unless it only gave back a grant that has ended anyway."""
        self._unanswered.remove(request)
        if request.call.takes or not request.call.needs_session:
            self.calls.add(request.call)
        else:
            self.calls.finish(request.call, {})

    def _restart(self, reason: str) -> None:
        for request in list(self._unanswered.requests):
            self._ask_again(request)
        self.calls.session_ended(reason)
        self._begin()


def _upgrade_required() -> LicenseError:
    return LicenseError(
        "UPGRADE_REQUIRED",
        "The license servers do not support a user or project for each request. "
        "Ask the administrator to upgrade the servers and finalize the upgrade.",
    )
