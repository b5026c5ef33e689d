package lic.client.internal.session;

import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;

/**
 * The moment from which the leases of a session count (guarantees L1 Lease and L4 Lost). Any thread
 * may read it.
 */
final class Lease {
  /** Servers extend a lease by at most this much. */
  private static final double EXTENSION_MS_MAX = 600_000;

  /** After a step of the clock, the servers get this long to answer before a loss is reported. */
  private static final double SKEW_GRACE_MS = 5000;

  private record Start(Moment sent, double extendedMs) {}

  private volatile Start start;

  /** When the clocks were first seen skewed from the start, monotonic. */
  private double skewedSinceMs = Double.POSITIVE_INFINITY;

  /**
   * A quorum has answered a message that was sent at {@code sent}.
   *
   * @param isNewServer the extensions of another server must not lengthen the leases of this one
   */
  void confirm(Moment sent, double extensionMs, boolean isNewServer) {
    double extendedMs = sent.monotonicMs() + Math.min(extensionMs, EXTENSION_MS_MAX);
    Start old = start;
    if (old == null || isNewServer || sent.isSkewedFrom(old.sent)) {
      start = new Start(sent, extendedMs);
      skewedSinceMs = Double.POSITIVE_INFINITY;
    } else {
      Moment newest = sent.monotonicMs() > old.sent.monotonicMs() ? sent : old.sent;
      start = new Start(newest, Math.max(extendedMs, old.extendedMs));
    }
  }

  /**
   * When the newest answered message was sent, monotonic. Infinitely long ago after a sleep, which
   * the monotonic clock may have missed.
   */
  double confirmedMs(Moment now) {
    Start read = start;
    return read == null || now.isSkewedFrom(read.sent)
        ? Double.NEGATIVE_INFINITY
        : read.sent.monotonicMs();
  }

  /** Whether the machine has slept, or its clock was set, since the last confirmation. */
  boolean isSkewed(Moment now) {
    Start read = start;
    return read != null && now.isSkewedFrom(read.sent);
  }

  /** Only in the thread of the logic. Whether skewed clocks are too recent to report a loss. */
  boolean defersLoss(Step step, double leaseMs) {
    if (!isSkewed(step.now())) {
      skewedSinceMs = Double.POSITIVE_INFINITY;
      return false;
    }
    skewedSinceMs = Math.min(skewedSinceMs, step.nowMs());
    return !step.reached(Math.min(skewedSinceMs + SKEW_GRACE_MS, start.extendedMs + leaseMs));
  }

  /** By how much the servers have lengthened the leases that are running. */
  double extensionMs() {
    Start read = start;
    return read == null ? 0 : read.extendedMs - read.sent.monotonicMs();
  }

  /** Like {@link #confirmedMs}, with the extension. */
  double startMs(Moment now) {
    Start read = start;
    return read == null || now.isSkewedFrom(read.sent) ? Double.NEGATIVE_INFINITY : read.extendedMs;
  }
}
