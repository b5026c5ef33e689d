package lic.client.internal.session;

import java.util.Optional;
import java.util.function.DoubleFunction;
import lic.client.Health;
import lic.client.Health.State;
import lic.client.LicenseException;
import lic.client.internal.Log;
import lic.client.internal.time.Step;

/** Tracks whether the client has a leader (clients/README.md, Watching the servers). */
final class LeaderWatch {
  /** The client is unavailable after this long without a leader. A failover takes less. */
  private static final double GRACE_MS = 10_000;

  private enum Phase {
    /** It only logs the loss and the return of a leader. */
    PASSIVE,
    STARTED,
    CLOSING
  }

  private final Log log;
  private Phase phase = Phase.PASSIVE;
  private volatile Health health = new Health(State.CONNECTING);

  /** When the client began to look for a leader, monotonic. */
  private double sinceMs;

  /** Whether the loss of a leader was logged, and no return since. */
  private boolean isLossLogged;

  LeaderWatch(Log log) {
    this.log = log;
  }

  /** As of the last pass. Any thread may read it. */
  Health health() {
    return health;
  }

  /** Whether the client wants a leader even while it is idle. */
  boolean isStarted() {
    return phase == Phase.STARTED;
  }

  /** Whether the client is to dial as if a call were waiting. */
  boolean isInGrace() {
    return isStarted()
        && (health.state() == State.CONNECTING || health.state() == State.RECONNECTING);
  }

  boolean isUnavailable() {
    return isStarted() && health.state() == State.UNAVAILABLE;
  }

  /** Idempotent. */
  void start(double nowMs) {
    if (phase == Phase.PASSIVE) {
      phase = Phase.STARTED;
      sinceMs = nowMs;
      health = health.state() == State.AVAILABLE ? health : new Health(State.CONNECTING);
    }
  }

  void close() {
    phase = Phase.CLOSING;
  }

  /** For a pass in which the client has a leader. */
  void found(String server) {
    if (phase == Phase.CLOSING) {
      return;
    }
    health = new Health(State.AVAILABLE, Optional.of(server), Optional.empty());
    if (isLossLogged) {
      log.inform("reconnected to a license server", "server", server);
    }
    isLossLogged = false;
  }

  /**
   * For a pass in which it has none.
   *
   * @param isPermanent whether waiting can't help
   * @param failure the error of a call that has waited so long
   */
  void missing(Step step, boolean isPermanent, DoubleFunction<LicenseException> failure) {
    if (phase != Phase.CLOSING && health.state() == State.AVAILABLE) {
      log.inform(
          "lost the connection to the license server", "server", health.server().orElseThrow());
      isLossLogged = true;
      sinceMs = step.nowMs();
      health = new Health(State.RECONNECTING);
    }
    if (isUnavailable() || isStarted() && (isPermanent || step.waited(sinceMs, GRACE_MS))) {
      health = new Health(failure.apply(step.nowMs() - sinceMs));
    }
  }
}
