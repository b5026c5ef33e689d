package lic.client.internal.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import lic.client.Seat;

/**
 * Calls a product's listeners in order. Its thread exists while any seat has a listener, so the
 * product hears of a loss also when no thread can be started.
 */
final class Listeners {
  private record Change(Consumer<Seat.State> listener, Seat.State state) {}

  private final Threads threads;
  private final Deque<Change> changes = new ArrayDeque<>();

  /** The listeners that have not returned from {@code ENDED} yet. */
  private int openCount;

  Listeners(Threads threads) {
    this.threads = threads;
  }

  synchronized Consumer<Seat.State> add(Consumer<Seat.State> listener) {
    if (openCount == 0) {
      threads.start("lic-listeners", this::run);
    }
    openCount++;
    return state -> post(new Change(listener, state));
  }

  private synchronized void post(Change change) {
    changes.add(change);
    notifyAll();
  }

  private void run() {
    Change change;
    do {
      change = take();
      try {
        change.listener.accept(change.state);
      } catch (Throwable thrown) {
        report(thrown);
      }
    } while (change.state != Seat.State.ENDED || closeOne() > 0);
  }

  private synchronized int closeOne() {
    return --openCount;
  }

  private synchronized Change take() {
    while (changes.isEmpty()) {
      try {
        wait();
      } catch (InterruptedException ignored) {
        continue;
      }
    }
    // One listener's interrupt must not cancel the calls of the next.
    Thread.interrupted();
    return changes.remove();
  }

  /** As the JVM reports an uncaught exception, but the thread continues. */
  private static void report(Throwable thrown) {
    Thread thread = Thread.currentThread();
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    } catch (Throwable ignored) {
      return;
    }
  }
}
