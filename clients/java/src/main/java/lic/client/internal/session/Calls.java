package lic.client.internal.session;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import java.util.function.Supplier;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.license.Issuer;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;
import lic.client.internal.wire.Grant;
import lic.client.internal.wire.ServerMessage;

/**
 * The product's pending calls and its grants. Whatever is not covered or not wanted any more is
 * given back. {@link Session} sends the requests.
 */
final class Calls {
  /** The client ends a wait later than the servers, since their denial says more. */
  private static final double WAIT_GRACE_MS = 1000;

  /** The minimum pause before a waiting checkout asks again whether checkouts are open. */
  private static final double OPENING_PAUSE_MS_MIN = 1000;

  final Holdings holdings = new Holdings();
  final ReleaseWait releaseWait = new ReleaseWait();
  final Set<Call> unsent = new LinkedHashSet<>();
  final Releases releases = new Releases(holdings, unsent::add);

  /** Entries in the servers' queues, by the sequence number of the checkout. */
  final Map<Long, Call> queued = new TreeMap<>();

  private final AwaitedCalls awaited = new AwaitedCalls();

  /** Checkouts that wait for the servers to open. Each is repeated at its deadline. */
  private final Set<Call> postponed = new HashSet<>();

  /** When a server last decided a call. */
  private double answeredMs = Double.NEGATIVE_INFINITY;

  /** How often an abandoned checkout has got seats, ahead of the requests that were pending. */
  private long displacements;

  boolean isAwaited() {
    return awaited.size() > postponed.size();
  }

  /** Whether the product waits for a checkin or a goodbye, or has waited in vain. */
  boolean isGivingBack() {
    return releaseWait.isStalled() || awaited.isAnyGivingBack();
  }

  boolean isAnyPending() {
    return !unsent.isEmpty() || !queued.isEmpty();
  }

  /** Begins a call of the product. */
  void begin(Call call, Moment now) {
    call.startedMs = now.monotonicMs();
    awaited.add(call);
    ask(call, now);
  }

  /** Makes a new request for a call, unless it is abandoned. */
  void ask(Call call, Moment now) {
    if (!call.isAbandoned) {
      call.displacementsBefore = displacements;
      call.deadlineMs = Math.min(call.deadlineMs, now.monotonicMs() + call.timeoutMs);
      awaited.wake(call);
      if (call.type != Call.Type.CONNECT) {
        unsent.add(call);
      }
    }
  }

  /** Replaces a request that has ended, unless it only gave back what has ended with it. */
  void askAgain(Call call, Moment now) {
    if (call.type.givesBack()) {
      finish(call, new Body.Empty());
    } else {
      ask(call, now);
    }
  }

  /** Sends these calls before all others, in their order. */
  void putBack(List<Call> calls) {
    List<Call> others = List.copyOf(unsent);
    unsent.clear();
    unsent.addAll(calls);
    unsent.addAll(others);
  }

  void sent(Call call) {
    call.othersAnswered(answeredMs);
    call.wasSent = true;
  }

  /** Is told that the client has a leader. */
  void connected() {
    awaited.connecting().forEach(call -> finish(call, new Body.Empty()));
  }

  void finish(Call call, Body answer) {
    if (awaited.remove(call)) {
      call.updates().add(new Call.Done(answer, call.holdings));
    }
  }

  /** Ends a call that has left nothing to give back. */
  void refuse(Call call, LicenseException error) {
    if (awaited.remove(call)) {
      call.updates().add(new Call.Failed(error));
    }
  }

  /**
   * The caller has stopped waiting. A request in flight is completed, since no number may be
   * skipped.
   */
  void abandon(Call call) {
    if (call.isAbandoned) {
      return;
    }
    call.isAbandoned = true;
    awaited.remove(call);
    postponed.remove(call);
    unsent.remove(call);
    call.holdings.forEach(releases::giveBack);
    if (call.units != null) {
      holdings.tally.remove(call.units);
    }
    if (call.wasSent && (call.type == Call.Type.CONSUME || call.type == Call.Type.BORROW)) {
      unsent.add(Call.giveBack(call.returnId(), 0));
    }
    if (isQueued(call)) {
      unsent.add(Call.cancel(call.queuedSeq));
    }
  }

  /** Fails all calls but those that give something back. */
  void failAll(Supplier<LicenseException> error) {
    for (Call call : awaited.all()) {
      if (!call.type.givesBack()) {
        fail(call, error.get());
      }
    }
  }

  /** Fails a call, unless it has ended or not begun. */
  void failIfAwaited(Call call, LicenseException error) {
    if (awaited.contains(call)) {
      fail(call, error);
    }
  }

  /** Fails the calls that try each address only once, if they began by this time. */
  void failFast(double beganByMs, Supplier<LicenseException> error) {
    awaited.failingFast(beganByMs).forEach(call -> fail(call, error.get()));
  }

  /** Hands out the grants that have a confirmed lease, and ends the calls that are overdue. */
  void poll(
      Step step, boolean isBound, Progress progress, DoubleFunction<LicenseException> unavailable) {
    for (Call call : awaited.due(step)) {
      boolean waitsForSeats = postponed.contains(call) || isQueued(call);
      call.othersAnswered(answeredMs);
      if (call.endedGrant() != null) {
        endedEarly(call, call.endedGrant(), step.now());
        step.again();
      } else if (call.isConfirmed(step.now())) {
        finish(call, new Body.Empty());
      } else if (isOverdue(call, waitsForSeats, progress, step)) {
        overdue(call, isBound, unavailable, step.now());
        step.again();
      } else {
        awaited.rest(call, waitsForSeats, step);
      }
    }
  }

  void answered(Call call, ServerMessage answer, Issuer issuer, Moment now) {
    call.othersAnswered(answeredMs);
    awaited.wake(call);
    answeredMs = now.monotonicMs();
    call.wasAnswered = true;
    call.license = issuer.license();
    releaseWait.serverAnswered();
    Body body = answer.body();
    if (call.type == Call.Type.CANCEL) {
      Call checkout = queued.remove(call.fields.whole("checkoutSeq"));
      if (checkout != null && body instanceof Body.Granted granted) {
        granted(checkout, granted.grants(), issuer, now);
      }
    } else if (body instanceof Body.Granted granted) {
      granted(call, granted.grants(), issuer, now);
    } else if (body instanceof Body.Queued place) {
      queued(call, answer.seq(), place.position(), now);
    } else if (body instanceof Body.Denied denial) {
      denied(call, denial, now);
    } else if (body instanceof Body.Consumed consumed) {
      consumed(call, consumed, issuer, now);
    } else {
      finish(call, body);
    }
  }

  /** Whether the client has the queue entry or all grants that a notice is about. */
  boolean knowsSubjectOf(ServerMessage notice) {
    return notice.body() instanceof Body.Ends ends
        ? ends.grants().keySet().stream().allMatch(id -> holdings.get(id) != null)
        : queued.containsKey(notice.seq());
  }

  /** Handles a message that answers no request. Idempotent. */
  void notice(ServerMessage message, Issuer issuer, Moment now) {
    if (message.body() instanceof Body.Ends ends) {
      releases.end(ends);
    } else if ((message.body() instanceof Body.Granted || message.body() instanceof Body.Denied)
        && queued.containsKey(message.seq())) {
      answered(queued.remove(message.seq()), message, issuer, now);
    }
  }

  /** The answer lists everything that still exists. */
  void resumed(Body.Resumed answer, Issuer issuer, Moment now) {
    releaseWait.serverAnswered();
    holdings.endStayingLost(answer, now).forEach(releases::giveBack);
    holdings.keepListed(answer);
    releases.recheck(issuer, now);
    for (Grant grant : answer.grants()) {
      if (queued.containsKey(grant.checkoutSeq())) {
        granted(queued.remove(grant.checkoutSeq()), List.of(grant), issuer, now);
      }
    }
    releases.endIfEnding(answer.grants());
    for (Long seq : List.copyOf(queued.keySet())) {
      if (answer.queue().containsKey(seq)) {
        queued.get(seq).waitsAt(answer.queue().get(seq), now);
      } else {
        ask(queued.remove(seq), now);
      }
    }
  }

  void sessionEnded(String reason, Moment now) {
    holdings.removeAll(new Seat.End(reason, ""));
    for (Call call : List.copyOf(unsent)) {
      if (call.type.givesBack()) {
        unsent.remove(call);
        finish(call, new Body.Empty());
      }
    }
    for (Call call : queued.values()) {
      ask(call, now);
    }
    queued.clear();
  }

  private void granted(Call call, List<Grant> grants, Issuer issuer, Moment now) {
    // The answer to a repeat has only the grants that still exist, and one may have been revoked
    // meanwhile.
    boolean isUnusable = false;
    for (Grant grant : grants) {
      isUnusable |= grant.ending() != null || grant.notOpen();
    }
    if (call.isAbandoned) {
      displacements++;
    }
    if (call.isAbandoned || isUnusable || grants.size() != call.wanted.size()) {
      releases.giveBackUnheld(grants);
      ask(call, now);
      return;
    }
    try {
      call.holdings = holdings.add(call, grants, issuer, now);
      awaited.wake(call);
      call.deadlineMs = now.monotonicMs() + call.timeoutMs;
    } catch (LicenseException notCovered) {
      releases.giveBackUnheld(grants);
      refuse(call, notCovered);
    }
  }

  private boolean isQueued(Call call) {
    return queued.get(call.queuedSeq) == call;
  }

  private void queued(Call call, long seq, int position, Moment now) {
    queued.put(seq, call);
    call.queuedSeq = seq;
    call.displacementsBefore = Long.MAX_VALUE;
    call.deadlineMs = Math.max(call.waitEndMs(), now.monotonicMs()) + WAIT_GRACE_MS;
    call.waitsAt(position, now);
    if (call.isAbandoned) {
      unsent.add(Call.cancel(seq));
    }
  }

  /**
   * The servers have no queue before checkouts open, so a checkout that may wait so long is
   * repeated. A displaced checkout is repeated behind the checkin of those seats.
   */
  private void denied(Call call, Body.Denied denial, Moment now) {
    double opensAtMs = now.monotonicMs() + Math.max(denial.leftMs(), OPENING_PAUSE_MS_MIN);
    if (call.isAbandoned) {
      return;
    }
    if (displacements > call.displacementsBefore) {
      ask(call, now);
    } else if (denial.code().equals("NOT_OPEN_YET") && opensAtMs < call.waitEndMs()) {
      call.deadlineMs = opensAtMs;
      postponed.add(call);
      call.waitsAt(1, now);
    } else {
      refuse(call, CallErrors.denied(denial));
    }
  }

  private void consumed(Call call, Body.Consumed answer, Issuer issuer, Moment now) {
    if (call.isAbandoned) {
      return;
    }
    try {
      call.units = holdings.addUnits(call.wanted.get(0), answer.units(), issuer, now);
      finish(call, answer);
    } catch (LicenseException notCovered) {
      fail(call, notCovered);
    }
  }

  private boolean isOverdue(Call call, boolean waitsForSeats, Progress progress, Step step) {
    if (call.type.givesBack()) {
      return releaseWait.isOverdue(call, progress, step);
    }
    return waitsForSeats ? step.reached(call.deadlineMs) : call.hasTimedOut(step, progress);
  }

  /** A grant has ended before the product got it, so another user may have its seats. */
  private void endedEarly(Call call, Holding ended, Moment now) {
    if (Holding.isAccident(ended.end()) && ++call.endedGrants < Call.GRANTS_MAX) {
      call.holdings.forEach(releases::giveBack);
      call.holdings = List.of();
      ask(call, now);
    } else {
      fail(call, CallErrors.grantEnded(ended));
    }
  }

  private void overdue(
      Call call, boolean isBound, DoubleFunction<LicenseException> unavailable, Moment now) {
    if (postponed.remove(call)) {
      call.deadlineMs = Double.POSITIVE_INFINITY;
      ask(call, now);
    } else if (call.type.givesBack()) {
      // The request continues in the background.
      if (!releaseWait.isStalled()) {
        awaited.wakeGivingBack();
      }
      releaseWait.waitedInVain(call);
      finish(call, new Body.Empty());
    } else if (isBound && isQueued(call)) {
      fail(call, CallErrors.waitOver(call));
    } else {
      fail(call, unavailable.apply(now.monotonicMs() - call.startedMs));
    }
  }

  private void fail(Call call, LicenseException error) {
    refuse(call, error);
    abandon(call);
  }
}
