package lic.client.internal.time;

/** A reading of both clocks, in milliseconds. */
public record Moment(double monotonicMs, double wallMs) {
  /** If the two clocks diverge by more, the machine slept or a clock was set. */
  private static final double SKEW_MS_MAX = 1000;

  /** Whether the clocks have diverged between the two readings. */
  public boolean isSkewedFrom(Moment other) {
    return Math.abs((wallMs - monotonicMs) - (other.wallMs - other.monotonicMs)) > SKEW_MS_MAX;
  }
}
