package lic.client.internal.session;

import java.util.List;
import java.util.Random;
import lic.client.internal.json.JsonObject;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;

/** The heartbeats of a session on its bound connection. One is in flight at a time. */
final class Heartbeats {
  /** A server answers all heartbeats within this interval together. */
  private static final double ROUND_MS = 100;

  /** No lease that a server states makes the client spin. */
  private static final double INTERVAL_MS_MIN = 25;

  private final Calls calls;
  private final Random random;
  private long number;
  private Moment sent;
  private double soonerMs;

  /** The lease of a queue entry is known only from the answer to a heartbeat. Zero until then. */
  private double queueLeaseMs;

  private boolean isExiting;

  /** Whether the last server can be told that the process is exiting. */
  private boolean hasExits;

  /** Whether the heartbeat in flight announces the exit of the process. */
  private boolean isAnnouncingExit;

  private boolean hasAnnouncedExit;

  Heartbeats(Calls calls, Random random) {
    this.calls = calls;
    this.random = random;
  }

  /** When the unanswered heartbeat was sent, or null. */
  Moment sent() {
    return sent;
  }

  /** Ignores the answer to the heartbeat in flight. */
  void forget() {
    sent = null;
    hasAnnouncedExit = false;
  }

  void connect(Body.Welcome welcome) {
    hasExits = welcome.hasExits();
  }

  void announceExit() {
    isExiting = true;
  }

  /** Whether the server has yet to confirm under this binding that the process is exiting. */
  boolean owesExit() {
    return isExiting && hasExits && !hasAnnouncedExit;
  }

  void queueEntered() {
    queueLeaseMs = 0;
  }

  /** The shortest lease. Infinite without grants and queue entries. */
  private double leaseMs() {
    double grantsMs = calls.holdings.shortestLeaseMs();
    return calls.queued.isEmpty() ? grantsMs : Math.min(grantsMs, queueLeaseMs);
  }

  /**
   * The heartbeat that is due, or null. The first one that announces an exit is due immediately.
   */
  JsonObject next(Step step) {
    if (sent != null || !(owesExit() || isRenewalDue(step))) {
      return null;
    }
    sent = step.now();
    isAnnouncingExit = isExiting && hasExits;
    List<JsonObject> idle = calls.holdings.activity.idle(step.nowMs());
    JsonObject heartbeat =
        JsonObject.EMPTY.with("t", "heartbeat").with("number", ++number).with("idle", idle);
    return isAnnouncingExit ? heartbeat.with("exiting", true) : heartbeat;
  }

  private boolean isRenewalDue(Step step) {
    double intervalMs = Math.max(INTERVAL_MS_MIN, leaseMs() / 4);
    return intervalMs != Double.POSITIVE_INFINITY
        && step.reached(
            calls.holdings.lease.confirmedMs(step.now())
                + intervalMs
                - Math.min(soonerMs, intervalMs / 10));
  }

  /** Whether this is the number of the heartbeat in flight. */
  boolean awaits(long answered) {
    return sent != null && answered == number;
  }

  void answered(Body.HeartbeatAnswer answer, Moment now) {
    queueLeaseMs = answer.leaseMs();
    hasAnnouncedExit = isAnnouncingExit;
    // Clients that were answered together send their next heartbeats together, which wakes the
    // server less often.
    soonerMs =
        Math.max(0, (1 + random.nextInt(2)) * ROUND_MS - (now.monotonicMs() - sent.monotonicMs()));
    sent = null;
  }
}
