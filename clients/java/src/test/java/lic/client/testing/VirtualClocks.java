package lic.client.testing;

import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;

/** Clocks that move only when a test says so. */
public final class VirtualClocks implements Clocks {
  private volatile Moment now;

  /** Begins at this time of the wall clock. */
  public VirtualClocks(double wallMs) {
    now = new Moment(0, wallMs);
  }

  @Override
  public Moment now() {
    return now;
  }

  /** Lets time pass. */
  public void advance(double ms) {
    jump(ms, ms);
  }

  /** Moves only the wall clock, as a sleep of the machine or a user does. */
  public void shiftWall(double ms) {
    jump(0, ms);
  }

  /** Moves both clocks in one step. */
  public void jump(double monotonicMs, double wallMs) {
    now = new Moment(now.monotonicMs() + monotonicMs, now.wallMs() + wallMs);
  }
}
