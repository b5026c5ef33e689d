package lic.client.internal.session;

import java.util.Random;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;

/** The pause before refused requests are repeated. It doubles with each refusal in a row. */
final class RepeatPause {
  private static final double LENGTH_MS_MIN = 20;
  private static final double LENGTH_MS_MAX = 1000;

  private double nextLengthMs = LENGTH_MS_MIN;
  private double untilMs = Double.NEGATIVE_INFINITY;

  void begin(Moment now, Random random) {
    untilMs = now.monotonicMs() + nextLengthMs * (1 - random.nextDouble() / 4);
    nextLengthMs = Math.min(2 * nextLengthMs, LENGTH_MS_MAX);
  }

  boolean isOver(Step step) {
    return step.reached(untilMs);
  }

  /** Ends the running pause. The next one keeps its length. */
  void end() {
    untilMs = Double.NEGATIVE_INFINITY;
  }

  /** Makes the next pause the shortest. The running one goes on. */
  void resetLength() {
    nextLengthMs = LENGTH_MS_MIN;
  }
}
