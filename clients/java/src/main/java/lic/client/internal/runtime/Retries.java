package lic.client.internal.runtime;

import java.util.Set;

/** When a request to the vendor's service is retried (docs/reference/activation.md, Requests). */
public final class Retries {
  /** For a refresh, which has its own pauses. */
  public static final Retries NONE = new Retries(Set.of(), 0);

  /** For a hosted refresh in the background. It has less time, since a network may swallow it. */
  public static final Retries HURRIED = new Retries(Set.of(), 0);

  /** For such a refresh while a seat is lost. Without an answer, it leaves a short pause. */
  public static final Retries FOR_LOST_SEAT = new Retries(Set.of(), 0);

  private static final double BACKOFF_MS_MIN = 250;
  private static final double BACKOFF_MS_MAX = 2000;

  /** The jitter makes a backoff longer by up to this fraction. */
  private static final double JITTER = 0.25;

  private final Set<Breakdown> causes;
  private final double withinMs;

  private Retries(Set<Breakdown> causes, double withinMs) {
    this.causes = causes;
    this.withinMs = withinMs;
  }

  /**
   * For an activation or a deactivation, whose user is told immediately that the connection was
   * refused.
   */
  public static Retries forUser(double withinMs) {
    return new Retries(Set.of(Breakdown.OVERLOADED, Breakdown.BROKEN), withinMs);
  }

  /** For the first record of the key in the variable, which a job needs like a license server. */
  public static Retries forJob(double withinMs) {
    return new Retries(Set.of(Breakdown.OVERLOADED, Breakdown.BROKEN, Breakdown.REFUSED), withinMs);
  }

  /** The backoff after so many earlier retries. {@code random} is from 0 to 1. */
  static double backoffMs(int retries, double random) {
    return Math.min(Math.scalb(BACKOFF_MS_MIN, retries), BACKOFF_MS_MAX) * (1 + JITTER * random);
  }

  /** Whether the request has less time. */
  public boolean isHurried() {
    return this == HURRIED || this == FOR_LOST_SEAT;
  }

  /** Whether a retry may begin so long after the first request. */
  boolean allows(Breakdown cause, double afterMs) {
    return causes.contains(cause) && afterMs <= withinMs;
  }
}
