package lic.client.internal.sources;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import lic.client.LicenseException;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/** Runs automatic refreshes in the background, one at a time for each key. */
final class Flights {
  /** How often the attempt of another process is looked at. */
  static final long POLL_MS = 100;

  private record Flight(double awaitedUntilMs, CountDownLatch done) {}

  private final Clocks clocks;
  private final Threads threads;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Map<String, Flight> running = new ConcurrentHashMap<>();

  Flights(Clocks clocks, Threads threads) {
    this.clocks = clocks;
    this.threads = threads;
  }

  /**
   * Returns false, and does nothing, if the key has a running flight.
   *
   * @param waitMs how long calls that were not denied wait for the flight
   */
  boolean begin(String key, long waitMs, Runnable body) {
    var flight = new Flight(clocks.now().monotonicMs() + waitMs, new CountDownLatch(1));
    var task =
        new FutureTask<>(body, null) {
          @Override
          protected void done() {
            running.remove(key);
            flight.done.countDown();
          }
        };
    if (running.putIfAbsent(key, flight) != null) {
      return false;
    } else if (!start(task)) {
      task.cancel(false);
    }
    return true;
  }

  boolean isRunning(String key) {
    return running.containsKey(key);
  }

  /** Waits for each flight as long as it has asked for. */
  void awaitAll() {
    running.forEach((key, flight) -> await(key, flight.awaitedUntilMs));
  }

  /** Waits for the key's flight as long as it has asked for, but at most until a monotonic time. */
  void awaitBriefly(String key, double untilMs) {
    Flight flight = running.get(key);
    if (flight != null) {
      await(key, Math.min(untilMs, flight.awaitedUntilMs));
    }
  }

  /**
   * Waits for the key's flight until a monotonic time. Throws {@code CANCELLED} or {@code CLOSED}.
   */
  void await(String key, double untilMs) {
    Flight flight = running.get(key);
    try {
      if (flight != null) {
        double leftMs = untilMs - clocks.now().monotonicMs();
        flight.done.await((long) Math.ceil(leftMs), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
    if (closed.getCount() == 0) {
      throw Engine.closed();
    }
  }

  /** An interrupt only shortens the pause. */
  boolean isOpenAfter(long ms) {
    try {
      return !closed.await(ms, TimeUnit.MILLISECONDS);
    } catch (InterruptedException ignored) {
      return closed.getCount() > 0;
    }
  }

  /** Without a thread a call goes on with the files that it has, and the next one tries again. */
  boolean start(Runnable body) {
    try {
      threads.start("lic-refresh", body);
      return true;
    } catch (LicenseException noThread) {
      return false;
    }
  }

  /** Returns the waits until the flights have written their attempts. */
  List<Runnable> beginClose() {
    closed.countDown();
    return running.values().stream().map(flight -> threads.disk().begin(flight.done)).toList();
  }
}
