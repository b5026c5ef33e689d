package lic.client.internal.session;

import java.util.Random;
import lic.client.internal.servers.Servers;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.ReconnectStorm;

/**
 * When a client looks for a leader, and how long it waits for each server (guarantee B4 Gradual
 * reconnects).
 */
final class SearchTiming {
  private static final double STAGGER_MS_MIN = 50;

  /** TCP repeats a lost SYN after one second and after three. */
  private static final double HOLDER_STAGGER_MS_MAX = 4000;

  private static final double HANDSHAKE_WAIT_MS_MIN = 3000;

  /** However little of the lease is left, it shortens no wait for a server below this. */
  private static final double LATE_WAIT_MS = 1000;

  /** While a call waits, no address is paused for longer. */
  private static final double PAUSE_MS_MAX_URGENT = 1000;

  /** For this long before a lease ends, a client dials as often as a lost one. */
  private static final double LAST_TRIES_MS_MAX = 15_000;

  private final Session session;
  private final Holdings holdings;
  private final LeaderWatch watch;
  private final Random random;
  private ReconnectStorm storm = ReconnectStorm.NONE;
  private double fromMs = Double.POSITIVE_INFINITY;

  SearchTiming(Session session, LeaderWatch watch, Random random) {
    this.watch = watch;
    this.session = session;
    holdings = session.calls.holdings;
    this.random = random;
  }

  /** Is told what the session's server has announced. */
  void announce(ReconnectStorm announced) {
    storm = announced;
  }

  /** When the search begins or has begun, monotonic. Infinite while none is needed. */
  double fromMs() {
    return fromMs;
  }

  /** The next search gets a delay of its own. */
  void endSearch() {
    fromMs = Double.POSITIVE_INFINITY;
  }

  /**
   * Whether a search that is needed may run. A random delay spreads out the clients that lose their
   * server together, so that they leave the next server time for new checkouts.
   */
  boolean isDue(Step step) {
    if (fromMs == Double.POSITIVE_INFINITY) {
      double withinMs = Math.min(storm.spreadOverMs(), holdings.extendedLeaseMs() / 4);
      fromMs = step.nowMs() + random.nextDouble() * withinMs;
      step.again();
    }
    if (fromMs > step.nowMs() && !canWait(step)) {
      fromMs = step.nowMs();
      step.again();
    }
    return step.reached(fromMs);
  }

  /**
   * A client that only holds seats can do without a server for a while, and waits longer for a busy
   * one.
   */
  Servers.SearchDelays delays(Moment now) {
    double returnOverMs = isUnconfirmed(now) ? 0 : storm.returnOverMs();
    if (session.calls.isAwaited() || watch.isInGrace()) {
      return new Servers.SearchDelays(
          Math.max(STAGGER_MS_MIN, returnOverMs / 100),
          Math.max(HANDSHAKE_WAIT_MS_MIN, returnOverMs / 10),
          PAUSE_MS_MAX_URGENT);
    }
    double leaseMs = holdings.extendedLeaseMs();
    double staggerMs = Math.min(Math.max(STAGGER_MS_MIN, returnOverMs / 10), HOLDER_STAGGER_MS_MAX);
    double spareMs =
        Math.min(
            Math.max(leaseMs / 6, Math.min(returnOverMs, leaseMs / 2)),
            Patience.SILENCE_MS_MAX + returnOverMs);
    // The server that is tried first may be frozen or dead too, so the next one gets as much time.
    double leftMs = Math.min(leaseMs, holdings.heldUntilMs(now) - fromMs);
    double waitMsMax = Math.max(LATE_WAIT_MS, leftMs / 2);
    return new Servers.SearchDelays(
        Math.min(staggerMs, waitMsMax),
        Math.min(Math.max(HANDSHAKE_WAIT_MS_MIN, spareMs), waitMsMax),
        Math.max(PAUSE_MS_MAX_URGENT, leaseMs / 6));
  }

  /**
   * Whether to dial all servers simultaneously, since any survivor may win the election. A
   * reconnect storm keeps its stagger.
   */
  boolean isParallel() {
    return session.calls.isAwaited() && storm.returnOverMs() == 0;
  }

  /** Whether a seat is lost, or is about to be although the search has had time for its dials. */
  boolean isLostSoon(Step step) {
    double lastTriesMs = Math.min(holdings.extendedLeaseMs() / 4, LAST_TRIES_MS_MAX);
    double lastTriesFromMs = holdings.heldUntilMs(step.now()) - lastTriesMs;
    return holdings.isAnyLost()
        || step.reached(Math.max(lastTriesFromMs, fromMs + Patience.LOST_REDIAL_MS));
  }

  /** Whether the client only holds seats, and has at least half of their lease left. */
  private boolean canWait(Step step) {
    boolean hasCalls = session.calls.isAwaited() || session.hasPendingCalls();
    if (hasCalls || watch.isStarted() || isUnconfirmed(step.now())) {
      return false;
    }
    return !step.reached(holdings.heldUntilMs(step.now()) - holdings.extendedLeaseMs() / 2);
  }

  /** Whether the client has slept or is lost. */
  private boolean isUnconfirmed(Moment now) {
    return holdings.isAnyLost() || holdings.lease.isSkewed(now);
  }
}
