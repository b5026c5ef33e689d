package lic.client.internal.runtime;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits for the last writes of one client's seats. A slow disk delays closing only once, however
 * many seats there are.
 */
public final class DiskWait {
  /** Leaves some of the 2 s of closing for the threads and the log. */
  private static final long WAIT_MS = 1500;

  private volatile CountDownLatch overdue = new CountDownLatch(0);

  /**
   * Returns a wait for a write that begins now. It ignores interrupts, because a cancelled task
   * still has to give its seats back.
   */
  public Runnable begin(CountDownLatch written) {
    long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
    return () -> {
      boolean isInterrupted = false;
      while (written.getCount() > 0 && !isStalled()) {
        try {
          if (!written.await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            overdue = written;
          }
        } catch (InterruptedException cause) {
          isInterrupted = true;
        }
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    };
  }

  /** Whether a write that was waited for in vain is still in flight. */
  public boolean isStalled() {
    return overdue.getCount() > 0;
  }
}
