package lic.client.internal.session;

import lic.client.internal.time.Step;

/** Limits how long the product waits for its checkins and its goodbye. Times are monotonic. */
final class ReleaseWait {
  /** A close that needs a new connection lasts at most 5 s, with the end of its threads. */
  private static final double RECONNECTING_MS_MAX = 4800;

  /**
   * When a checkin began that has waited in vain. Infinite if a server has answered since. Further
   * checkins don't wait meanwhile, or a program would take 2 s for each seat to quit.
   */
  private double stalledSinceMs = Double.POSITIVE_INFINITY;

  /** When the close began, or the stalled checkin before it. */
  private double quittingSinceMs = Double.POSITIVE_INFINITY;

  boolean isStalled() {
    return stalledSinceMs != Double.POSITIVE_INFINITY;
  }

  boolean isClosing() {
    return quittingSinceMs != Double.POSITIVE_INFINITY;
  }

  void beginClose(double nowMs) {
    quittingSinceMs = Math.min(stalledSinceMs, nowMs);
  }

  void waitedInVain(Call call) {
    stalledSinceMs = Math.min(stalledSinceMs, call.startedMs);
  }

  void serverAnswered() {
    stalledSinceMs = Double.POSITIVE_INFINITY;
  }

  boolean isOverdue(Call call, Progress progress, Step step) {
    if (call.type == Call.Type.GOODBYE && progress.redialledMs() >= quittingSinceMs) {
      return step.reached(quittingSinceMs + RECONNECTING_MS_MAX);
    }
    return isStalled() || step.reached(call.deadlineMs);
  }
}
