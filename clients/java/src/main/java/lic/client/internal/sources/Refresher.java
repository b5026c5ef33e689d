package lic.client.internal.sources;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/**
 * Decides when activations are refreshed, and which calls wait for that
 * (docs/reference/activation.md, Refreshing).
 */
final class Refresher {
  static final long CHECK_MS = 600_000;
  private static final long RETRY_MS = 10_000;
  private static final long POLL_MS = 100;

  /** An automatic refresh. Calls that were not denied wait for it until a monotonic time. */
  private record Flight(double awaitedUntilMs, CountDownLatch done) {}

  final Activations activations;
  private final ActivationRecords records;
  private final Attempts attempts;
  private final Clocks clocks;
  private final Threads threads;
  private final long checkMs;
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  /** The running flights, by license id. */
  private final Map<String, Flight> flights = new ConcurrentHashMap<>();

  /** When a request was last seen to end, monotonic, by license id. */
  private final Map<String, Double> endedAtMs = new ConcurrentHashMap<>();

  Refresher(Activations activations, Clocks clocks, Threads threads, long checkMs) {
    this.activations = activations;
    this.clocks = clocks;
    this.threads = threads;
    this.checkMs = checkMs;
    records = activations.records;
    attempts = activations.attempts;
  }

  /** Refreshes what is due, and waits briefly for this client's own requests. */
  void beforeCall() {
    if (isChecking.compareAndSet(false, true)) {
      isChecking.set(start(() -> Threads.despiteFullHeap(this::keepChecking)));
    }
    beginDue();
    for (Flight flight : flights.values()) {
      await(flight, flight.awaitedUntilMs - clocks.now().monotonicMs());
    }
  }

  /** Waits for the refresh of records that have denied a call. Returns whether one was replaced. */
  boolean revive(List<ActivationRecord> spent) {
    double recentMs = clocks.now().monotonicMs() - RETRY_MS;
    awaitWhole(spent);
    for (ActivationRecord record : spent) {
      if (endedAtMs.getOrDefault(record.id(), recentMs) <= recentMs) {
        begin(record, 0, () -> followOrRequest(record));
      }
    }
    awaitWhole(spent);
    List<String> texts = records.read().stream().map(ActivationRecord::text).toList();
    return spent.stream().anyMatch(one -> !texts.contains(one.text()));
  }

  /** Cuts all requests short. Returns the waits until their attempts say so. */
  List<Runnable> beginClose() {
    closed.countDown();
    activations.service.close();
    return flights.values().stream().map(flight -> threads.disk().begin(flight.done)).toList();
  }

  private void beginDue() {
    Predicate<Attempt> isFree = last -> !last.takesHour(wallMs());
    for (ActivationRecord record : records.read()) {
      double atMs = wallMs();
      if (record.isDue(atMs) && isFree.test(attempts.read(record))) {
        begin(record, Attempt.WAIT_MS, () -> requestIf(isFree, record, atMs));
      }
    }
  }

  /** Does nothing if the activation has a running flight. */
  private void begin(ActivationRecord record, long waitMs, Runnable body) {
    var flight = new Flight(clocks.now().monotonicMs() + waitMs, new CountDownLatch(1));
    var task =
        new FutureTask<>(body, null) {
          @Override
          protected void done() {
            flights.remove(record.id());
            flight.done.countDown();
          }
        };
    if (flights.putIfAbsent(record.id(), flight) == null && !start(task)) {
      task.cancel(false);
    }
  }

  /** Waits for the request of another process, or else makes one despite the hour. */
  private void followOrRequest(ActivationRecord record) {
    Attempt first = attempts.read(record);
    do {
      Attempt seen = attempts.read(record);
      // The record is read second, because a process saves it before it ends its attempt.
      var spent = records.find(record.id()).filter(one -> one.isSpent(wallMs()));
      if (seen.fields().has("code") && !seen.isSame(first)) {
        endedAtMs.put(record.id(), clocks.now().monotonicMs());
        return;
      } else if (spent.isEmpty()
          || !seen.isRunning(wallMs())
              && requestIf(
                  last -> last.atMs() <= seen.atMs() && !last.isRunning(wallMs()),
                  spent.get(),
                  wallMs())) {
        return;
      }
    } while (isOpenAfter(POLL_MS));
  }

  /** Makes the request if the last attempt allows that under its lock. */
  private boolean requestIf(Predicate<Attempt> isFree, ActivationRecord old, double atMs) {
    if (!attempts.update(
        old, last -> isFree.test(last) ? last.next(old, atMs, Attempt.running()) : null)) {
      return false;
    }
    try {
      activations.refreshOne(old, atMs);
    } catch (LicenseException cause) {
      if (Activations.isCutShort(cause)) {
        attempts.update(
            old,
            last -> last.atMs() == (long) atMs ? last.next(old, atMs, JsonObject.EMPTY) : null);
      }
    }
    endedAtMs.put(old.id(), clocks.now().monotonicMs());
    return true;
  }

  private void awaitWhole(List<ActivationRecord> spent) {
    spent.stream()
        .map(one -> flights.get(one.id()))
        .filter(Objects::nonNull)
        .forEach(flight -> await(flight, Double.POSITIVE_INFINITY));
  }

  private void await(Flight flight, double ms) {
    try {
      flight.done.await((long) Math.ceil(ms), TimeUnit.MILLISECONDS);
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
    if (closed.getCount() == 0) {
      throw Engine.closed();
    }
  }

  private void keepChecking() {
    while (isOpenAfter(checkMs)) {
      try {
        beginDue();
      } catch (LicenseException interrupted) {
        continue;
      }
    }
  }

  /** An interrupt only shortens the pause. */
  private boolean isOpenAfter(long ms) {
    try {
      return !closed.await(ms, TimeUnit.MILLISECONDS);
    } catch (InterruptedException ignored) {
      return closed.getCount() > 0;
    }
  }

  /** Without a thread a call goes on with the files that it has, and the next one tries again. */
  private boolean start(Runnable body) {
    try {
      threads.start("lic-refresh", body);
      return true;
    } catch (LicenseException noThread) {
      return false;
    }
  }

  private double wallMs() {
    return clocks.now().wallMs();
  }
}
