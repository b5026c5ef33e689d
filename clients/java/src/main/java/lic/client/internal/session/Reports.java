package lic.client.internal.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import lic.client.Seat;
import lic.client.internal.time.Step;

/**
 * Tells the watchers of a session's grants about new states. The grants share the start of their
 * leases, so most passes need to look at none of them.
 */
final class Reports {
  /** Grants that have ended since the last report. */
  private final List<Holding> ended = new ArrayList<>();

  private final Set<Holding> lost = new HashSet<>();

  /** Whether the product knows that it holds every grant. Its threads may clear this. */
  private volatile boolean isSettled = true;

  /** While a grant is not held: the start of the leases at the last look, and the next look. */
  private double lookedAtStartMs;

  private double nextLookMs = Double.NEGATIVE_INFINITY;

  /** Whether the product has been told of a loss that still lasts. */
  boolean isAnyLost() {
    return !lost.isEmpty();
  }

  /** Is told, by any thread, that the product has seen a loss. */
  void lossSeen() {
    isSettled = false;
  }

  /** Is told that a grant was added, or has another lease or license. */
  void termsChanged() {
    nextLookMs = Double.NEGATIVE_INFINITY;
  }

  void ended(Holding holding) {
    ended.add(holding);
    lost.remove(holding);
  }

  void reportEnded(Step step) {
    for (Holding holding : ended) {
      holding.report(step);
    }
    ended.clear();
  }

  /** For a pass in which the clocks show that every grant is held. */
  void reportAllHeld(Collection<Holding> grants, Step step) {
    if (!isSettled) {
      reportEach(grants, step);
    }
    nextLookMs = Double.NEGATIVE_INFINITY;
  }

  /** For all other passes. {@code startMs} is the start of the leases. */
  void reportSomeLost(Collection<Holding> grants, double startMs, Step step) {
    if (startMs != lookedAtStartMs || step.nowMs() >= nextLookMs) {
      Step look = step.apart();
      reportEach(grants, look);
      lookedAtStartMs = startMs;
      nextLookMs = look.nextMs();
    }
    step.reached(nextLookMs);
  }

  private void reportEach(Collection<Holding> grants, Step step) {
    isSettled = true;
    lost.clear();
    for (Holding holding : grants) {
      holding.report(step);
      if (holding.reported() == Seat.State.LOST) {
        lost.add(holding);
      }
      if (holding.reported() == Seat.State.LOST || holding.isSeenLost()) {
        isSettled = false;
      }
    }
  }
}
