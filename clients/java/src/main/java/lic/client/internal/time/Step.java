package lic.client.internal.time;

/**
 * One pass of the client's logic at one moment. The logic compares every deadline through it, so
 * afterwards it knows when the next pass is due, and the client needs no periodic timer.
 */
public final class Step {
  private final Moment now;
  private final BlockedTime blocked;
  private double nextMs = Double.POSITIVE_INFINITY;

  /** A pass at this moment. */
  public Step(Moment now, BlockedTime blocked) {
    this.now = now;
    this.blocked = blocked;
  }

  /** The same pass, which collects deadlines of its own. */
  public Step apart() {
    return new Step(now, blocked);
  }

  /** The moment of this pass. */
  public Moment now() {
    return now;
  }

  /** The monotonic time of this pass. */
  public double nowMs() {
    return now.monotonicMs();
  }

  /** Whether a monotonic time has come. If not, the next pass is no later than that. */
  public boolean reached(double atMs) {
    if (nowMs() < atMs) {
      nextMs = Math.min(nextMs, atMs);
    }
    return nowMs() >= atMs;
  }

  /** Like {@link #reached}, for the end of a wait for an answer, which leaves blocks out. */
  public boolean waited(double sinceMs, double forMs) {
    return reached(sinceMs + forMs + blocked.extensionMs(sinceMs));
  }

  /** Like {@link #reached}, for a time of the wall clock. */
  public boolean reachedWall(double atMs) {
    return reached(nowMs() + (atMs - now.wallMs()));
  }

  /**
   * Asks for another pass immediately, because something has changed that earlier parts of this
   * pass depend on.
   */
  public void again() {
    nextMs = nowMs();
  }

  /** When the next pass is due, monotonic. Infinite if only an event can change anything. */
  public double nextMs() {
    return nextMs;
  }
}
