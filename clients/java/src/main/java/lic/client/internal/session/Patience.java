package lic.client.internal.session;

import lic.client.internal.servers.Link;
import lic.client.internal.time.Moment;

/** How long the session's server may be silent (guarantee F4 Finding control). */
final class Patience {
  static final double SILENCE_MS_MAX = 20_000;

  /** A client whose seats are lost dials each address at least this often. */
  static final double LOST_REDIAL_MS = 10_000;

  /** The silence after which a client that quits, or has slept, suspects another network. */
  static final double URGENT_MS = 1000;

  /** After a sleep, this leaves time for a new connection before the loss is reported. */
  private static final double SLEPT_MS_MAX = 2000;

  /** A link is given up if its server is silent for this many times its usual answer time. */
  private static final int SILENCE_FACTOR = 4;

  private final Session session;
  private final double controlWaitMs;

  /** Grows with each link that was given up, since the server may just be slow. */
  private double silenceMsMin;

  Patience(Session session, double controlWaitMs) {
    this.session = session;
    this.controlWaitMs = controlWaitMs;
  }

  /**
   * After this time without an answer another server is asked. A slow server gets twice its last
   * answer time.
   */
  double askOthersAfterMs(Link link) {
    return Math.max(
        link.welcome().repeatAfterMs(), Math.min(2 * session.roundTripMs(), SILENCE_MS_MAX / 2));
  }

  /** After this time without an answer the link's own server is dialled again. */
  double giveUpAfterMs(Link link, Moment now) {
    double slowMs = SILENCE_FACTOR * session.roundTripMs();
    double usualMs =
        Math.max(
            SILENCE_FACTOR * link.welcome().repeatAfterMs(),
            Math.min(Math.max(silenceMsMin, slowMs), SILENCE_MS_MAX));
    // At a slow server, each hurried resume would overtake the last, and none would succeed.
    return session.needsResume() ? usualMs : Math.min(usualMs, limitMs(slowMs, now));
  }

  void gaveUpAfter(double silenceMs) {
    silenceMsMin = 2 * silenceMs;
  }

  /** Is told that the server owes no answer any more. */
  void reset() {
    silenceMsMin = 0;
  }

  private double limitMs(double slowMs, Moment now) {
    Calls calls = session.calls;
    double urgentMs = Math.max(URGENT_MS, slowMs);
    double limitMs = calls.holdings.isAnyLost() ? LOST_REDIAL_MS : Double.POSITIVE_INFINITY;
    if (calls.isAwaited()) {
      limitMs = Math.min(limitMs, controlWaitMs / 2);
    }
    if (calls.isGivingBack()) {
      limitMs = Math.min(limitMs, calls.releaseWait.isClosing() ? URGENT_MS : urgentMs);
    }
    if (calls.holdings.lease.isSkewed(now)) {
      limitMs = Math.min(limitMs, Math.min(urgentMs, SLEPT_MS_MAX));
    }
    return limitMs;
  }
}
