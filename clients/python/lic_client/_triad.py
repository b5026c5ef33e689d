"""Connects a session to the leader of one triad. It has no thread and no socket of its own."""

from __future__ import annotations

import math
from typing import Callable, NamedTuple

from ._addresses import Address
from ._blocked_time import CHECK_EVERY_S, NOTABLE_S_MIN
from ._call import Call
from ._reconnect_storm import ReconnectStorm, storm_in, last_tries_in_s
from ._encoding import Message
from ._features import Feature, features_of
from ._health import Health
from ._held import SERVER
from ._issuer import License
from ._leader_watch import LeaderWatch
from ._link import Dialler, Link
from ._log import DEBUG, INFO
from ._seat import Holding
from ._servers import LOST_REDIAL_S, Servers
from ._session import Session
from ._silence import Silence
from .errors import LicenseError

# How often the clocks are read during a search or a resume, and while the session is served through a relay.
TICK_S, RELAY_TICK_S = 0.05, 1
# A standby is used as a relay once the search for the leader has taken this long.
RELAY_AFTER_S = 1
# While a call waits, the next server is dialled if one that has accepted a connection sends no welcome for this long.
HANDSHAKE_WAIT_S_URGENT = 3
# Until a server has answered, the time of its handshake stands for its response time, up to this limit.
FIRST_RESPONSE_S_MAX = 1
# A close waits this long for the connection that replaces a silent one.
REPLACEMENT_WAIT_S = 4
# For this long, servers that could not be used don't delay the sources after them again.
OUTAGE_S = 60


class _GivenUp(NamedTuple):
    """A silent link. The session stays on it until a new one is ready, since the server may just be slow."""

    link: Link
    # That of the session. It advances if the link answers after all.
    waiting_since: float
    # It has left a probe unanswered, so any message brings it back.
    was_probed: bool


class Triad:
    def __init__(self, session: Session, addresses: list[Address], dialler: Dialler, timeout_s: float) -> None:
        self._session, self._clock, self._log = session, dialler.clock, dialler.log
        self.calls = session.calls
        self._servers = Servers(addresses, dialler, self._receive)
        self._outage: LicenseError | None = None
        self._outage_until = -math.inf
        self._link: Link | None = None
        self._term = 0
        self._search_from: float | None = None
        self._has_had_server = False
        self._storm = ReconnectStorm()
        self._silence = Silence(session, timeout_s)
        self._given_up: _GivenUp | None = None
        self._given_up_at = -math.inf
        self._polled_at = self._clock()
        self._step_began_at = self._polled_at.monotonic
        self._lost_since = math.inf
        self._closes_with_seats = False
        self._watch = LeaderWatch(self.calls.blocked, self._log)

    @property
    def has_working_link(self) -> bool:
        return self._link is not None and self._given_up is None

    @property
    def may_fail_early(self) -> bool:
        """Whether a call may have a reason to end before its timeout. See `RouteState.early_failure`."""
        return bool(self.calls.awaited) and not self.has_working_link

    @property
    def needs_longer_to_close(self) -> bool:
        """Whether the goodbye is about to give up a silent connection, or waits for the one that replaces it."""
        if not (self._closes_with_seats and self.calls.awaited):
            return False
        if self.has_working_link and self._silence.is_in_doubt:
            return True
        is_refused = self._servers.all_failed_at >= self._given_up_at
        return self._clock().monotonic < self._given_up_at + REPLACEMENT_WAIT_S and not is_refused

    @property
    def outage(self) -> LicenseError | None:
        """The error of a recent call that found no trusted server, unless one has answered since."""
        return self._outage if self._clock().monotonic < self._outage_until else None

    def note_outage(self, error: LicenseError) -> None:
        self._outage, self._outage_until = error, self._clock().monotonic + OUTAGE_S

    def failure_since(self, time: float) -> LicenseError | None:
        """The error, if every server has failed at that time or later."""
        return self._servers.failure() if time <= self._servers.all_failed_at else None

    def features(self) -> list[Feature]:
        if (issuer := self.calls.issuer) is None:
            return []
        license = issuer.license if isinstance(issuer.license, License) else issuer.licenses[0]
        return features_of(license.entitlements, SERVER)

    def health(self) -> Health:
        """Any thread may call it."""
        return self._watch.health

    def watch(self) -> None:
        """From here on, the client looks for a leader even while it is idle."""
        self._watch.start(self._clock().monotonic)

    def add(self, call: Call) -> None:
        if call.body["t"] == "connect":
            self.watch()
        if self._given_up is not None:
            self._servers.reset_backoff()
        self._cancel_swallowed_dials()
        self.calls.add(call)

    def release(self, holding: Holding, call: Call) -> None:
        self._cancel_swallowed_dials()
        self.calls.release(holding, call)

    def poll(self, now: float) -> None:
        """Gives the calls their results."""
        self._notice_sleep()
        self._notice_block(now)
        is_lost = self.calls.holdings.lost or self.calls.awaited.retakes
        self._lost_since = min(self._lost_since, now) if is_lost else math.inf
        self._servers.poll(now, self.calls.blocked)
        if self._servers.has_failed_permanently(now):
            self.calls.fail_all(self._servers.failure)
        self._review_given_up()
        self._give_up_if_silent(now)
        self._choose_link(now)
        self._review_leader(now)
        servers = self._servers
        self.calls.poll(now, self._failure, self._session.is_bound, servers.welcomed_at, servers.resolved_at)

    @property
    def owes_exit(self) -> bool:
        """Whether the exit of the process should wait for a server to confirm it."""
        return self._session.owes_exit and self._session.needs_server

    def send(self, now: float, is_exiting: bool = False) -> None:
        """Sends and dials what is due."""
        self._session.is_exiting = is_exiting
        if self._link is not None:
            self._session.has_holder_fields = self._link.view.get("holderFields") is True
            if messages := self._session.outgoing():
                self._link.send(*messages)
        if self._session.needs_new_link:
            self._drop(lambda link: link is self._link)
        self._servers.fetch_licenses(now)
        self._search(now)

    def say_goodbye(self, goodbye: Call) -> None:
        """No server is dialled for a session that holds nothing."""
        self._watch.stop()
        self._closes_with_seats = self._session.needs_server
        if self._session.is_bound or self._session.needs_server:
            self._silence.note_close()
            self._servers.reset_backoff()
            self._cancel_swallowed_dials()
            self.calls.add(goodbye)
        else:
            self.calls.finish(goodbye, {})

    def disconnect(self) -> None:
        """Resets the connections. The next step connects again."""
        self._drop(lambda _: True)

    def move_to(self, addresses: list[Address], dialler: Dialler) -> None:
        """The session resumes at these addresses, and the others are forgotten."""
        self.disconnect()
        self._servers = Servers(addresses, dialler, self._receive)
        self._outage = None
        self._has_had_server = False
        self._storm = ReconnectStorm()
        self._search_from = None

    def stop(self) -> None:
        """Closes the connections in order."""
        if self._link is not None:
            self._link.has_carried_session = False
        self.disconnect()

    def _cancel_swallowed_dials(self) -> None:
        """Only the first of several calls does this, so that a slow network can complete a dial."""
        if not self.has_working_link and not self.calls.awaited:
            self._servers.cancel_swallowed_dials(self._clock().monotonic)

    def _failure(self, waited_s: float) -> LicenseError:
        error = self._servers.failure(silent=self._link if self._silence.is_silent else None, waited_s=waited_s)
        answer = self._session.busy_message_since(self._step_began_at - waited_s)
        if answer is not None and self._link is not None:
            # The code stays, because it decides whether a call goes on to its other sources.
            message = f"The license server responded: {answer} Try again later."
            return type(error)(error.code, message, {**error.details, "reason": "BUSY"})
        advice = self.calls.blocked.advice(self._step_began_at - waited_s, self._step_began_at)
        return type(error)(error.code, advice + error.message, error.details)

    def _receive(self, link: Link, message: Message) -> None:
        self._outage = None
        if link is not self._link:
            return
        self._silence.note_message(self._clock().monotonic)
        self._session.receive(message)
        if message["t"] == "heartbeatAnswer":
            self._storm = storm_in(message)
        if self._session.waiting_since == math.inf:
            self._silence.note_all_answered()

    def _drop(self, is_dropped: Callable[[Link], bool]) -> None:
        self._servers.drop(is_dropped)
        if self._given_up is not None and is_dropped(self._given_up.link):
            self._close_given_up()

    def _close_given_up(self) -> None:
        if self._given_up is not None:
            self._given_up.link.close()
        self._given_up = None

    def _notice_sleep(self) -> None:
        """The machine may have woken in another network, where earlier dials and their failures mean nothing."""
        before, self._polled_at = self._polled_at, self._clock()
        if self._polled_at.is_skewed_from(before):
            self._silence.note_sleep()
            self._servers.drop(lambda link: link is not self._link)
            self._servers.reset_backoff()

    def _notice_block(self, now: float) -> None:
        self._step_began_at = now
        if (blocked_s := self.calls.blocked.note_step(now)) >= NOTABLE_S_MIN:
            self._log(INFO, f"the client's thread was blocked or suspended for at least {int(blocked_s)} s")

    def _review_given_up(self) -> None:
        if (given_up := self._given_up) is None:
            return
        is_probe_answered = given_up.was_probed and given_up.link.probed_at == math.inf
        has_answered = is_probe_answered or self._session.waiting_since > given_up.waiting_since
        if given_up.link.failure is None and has_answered:
            self._servers.attach(given_up.link)
            self._given_up = None
        elif given_up.link.failure is not None or not self._needs_server:
            self._close_given_up()

    def _give_up_if_silent(self, now: float) -> None:
        link = self._link
        if link is not None and now >= self._give_up_at() and link in self._servers.links:
            self._silence.note_given_up()
            self._give_up(link, now)
        for link in self._watch.probe(now, self._servers.links) if self._watch.is_started else ():
            self._give_up(link, now)

    def _give_up(self, link: Link, now: float) -> None:
        self._log(DEBUG, f"the connection to {link.address} is silent")
        self._servers.detach(link)
        self._servers.reset_backoff()
        if link is self._link:
            self._given_up = _GivenUp(link, self._session.waiting_since, was_probed=link.probed_at < math.inf)
            self._given_up_at = now
        else:
            link.close()

    def _review_leader(self, now: float) -> None:
        if self._link is None or self._given_up is not None:
            self._watch.note_no_leader(now, self._servers.has_failed_permanently(now), self._failure)
            return
        self._watch.note_leader(self._link.leader_name)
        for call in list(self.calls.awaited.connects):
            self.calls.finish(call, {})

    def _choose_link(self, now: float) -> None:
        may_relay = self._search_from is not None and now > self._search_from + RELAY_AFTER_S
        link = self._servers.best(self._link, may_relay)
        if link is None and self._given_up is not None:
            link = self._given_up.link
        else:
            self._close_given_up()
        term = 0 if link is None else link.view["term"]
        if (link, term) == (self._link, self._term):
            return
        self._link, self._term = link, term
        if link is None:
            self._log(DEBUG, "no license server is in use")
            self._session.unbind()
        else:
            self._log(DEBUG, f"using the license server {link.welcome['server']['name']}")
            link.has_carried_session = True
            self._silence.note_message(now)
            self._storm = storm_in(link.welcome["settings"])
            self._session.connected(link.welcome, link.issuer)
            self._session.round_trip_s = min(link.welcomed_at - link.dialled_at, FIRST_RESPONSE_S_MAX)

    def _search(self, now: float) -> None:
        """Dials other servers while the leader is unknown or its answer is overdue."""
        link = self._link if self.has_working_link else None
        leader = link if link is not None and link.is_in_control else None
        is_served = leader is not None and now < self._answer_due_at()
        if is_served or not self._needs_server:
            if is_served or self._link is None:
                self._search_from = None
            self._has_had_server |= self._link is not None
            self._servers.drop(lambda other: other is not self._link)
            return
        # A checkout in the queue is awaited too.
        is_urgent = bool(self.calls.awaited) or self._watch.is_urgent
        if self._search_from is None:
            self._search_from = now + self._storm.delay_s(self._session.lease_span)
        if is_urgent or self._lost_since <= now or self._watch.is_searching:
            self._search_from = min(self._search_from, now)
        # Any survivor may win the election. A reconnect storm keeps its stagger (guarantee B4 Gradual reconnects).
        if self.calls.awaited and self._has_had_server and self._storm.return_over_s == 0:
            self._servers.dial_in_parallel(now)
        if now >= self._search_from and not (leader is not None and self._servers.is_confirmed(leader)):
            calm_s = self._storm.welcome_wait_s(self._session.lease_span, searched_s=now - self._search_from)
            self._servers.search(now, is_urgent, min(HANDSHAKE_WAIT_S_URGENT, calm_s) if is_urgent else calm_s)
            # The first redial is due when the last tries begin, unless the search has only just begun.
            since = max(self._search_from, now + last_tries_in_s(self._session.lease_span) - LOST_REDIAL_S)
            self._servers.redial(now, min(since, self._lost_since), [] if link is None else [link])
            if self._watch.health.state == "unavailable":
                # The probes test the open connections.
                self._servers.redial(now, self._watch.searching_since, self._servers.links)

    @property
    def _needs_server(self) -> bool:
        return self._session.needs_server or self._watch.is_searching

    def _answer_due_at(self) -> float:
        """Infinite while the server owes no answer."""
        repeat_after_ms: float = 0 if self._link is None else self._link.welcome["settings"]["repeatAfterMs"]
        return self._session.waiting_since + max(repeat_after_ms / 1000, 2 * self._session.round_trip_s)

    def _give_up_at(self) -> float:
        return self._silence.give_up_at(self._answer_due_at(), is_lost=self._lost_since < math.inf)

    def pause_s(self, now: float) -> float:
        """How long the thread sleeps if nothing arrives. An idle client sleeps until its next heartbeat."""
        link = self._link
        probe_s = math.inf if link is None else max(TICK_S, self._watch.due_at(link) - now)
        awaits_answer = self.calls.awaited.timed or (link is not None and link.probed_at < math.inf)
        pause_s = min(self._due_in_s(now), probe_s, CHECK_EVERY_S if awaits_answer else math.inf)
        # The pause counts from the start of the step, since each system call in it may have lost the GIL.
        self.calls.blocked.plan_step(self._step_began_at + pause_s)
        return pause_s

    def _due_in_s(self, now: float) -> float:
        if self._servers.is_busy or self._watch.is_searching:
            return TICK_S
        if not self._session.needs_server:
            return math.inf
        is_unanswered = self._link is None or self._silence.is_silent
        if is_unanswered and self._search_from is not None and now < self._search_from:
            return self._pause_before_search_s(now, self._search_from)
        if self._link is None or self._given_up is not None or not self._session.is_bound:
            return TICK_S
        search_s = math.inf if self._link.is_in_control else RELAY_TICK_S
        silence_s = min(self._answer_due_at(), self._give_up_at()) - now
        return max(TICK_S, min(search_s, silence_s, self._session.due_in_s()))

    def _pause_before_search_s(self, now: float, search_from: float) -> float:
        """The clocks are read as often as in an idle client, so that a sleep of the machine is noticed as soon."""
        give_up_at = self._give_up_at() if self.has_working_link else math.inf
        due_in_s = min(give_up_at - now, self._session.heartbeat_s, self.calls.holdings.due_in_s())
        return max(TICK_S, min(search_from - now, due_in_s))
