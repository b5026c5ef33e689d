package lic.client.internal.sources;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import lic.client.LicenseException;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/**
 * Decides when activations are refreshed, and which calls wait for that
 * (docs/reference/activation.md, Refreshing).
 */
final class Refresher {
  static final long CHECK_MS = 600_000;
  private static final long WAIT_MS = 5000;
  private static final long RETRY_MS = 10_000;

  /** An automatic refresh. Its time is monotonic, and {@code pending} has license ids. */
  private record Flight(double beganAtMs, Set<String> pending, CountDownLatch done) {}

  final Activations activations;
  private final ActivationRecords records;
  private final Clocks clocks;
  private final Threads threads;
  private final long checkMs;
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Flight last =
      new Flight(Double.NEGATIVE_INFINITY, Set.of(), new CountDownLatch(0));

  Refresher(Activations activations, Clocks clocks, Threads threads, long checkMs) {
    this.activations = activations;
    this.clocks = clocks;
    this.threads = threads;
    this.checkMs = checkMs;
    records = activations.records;
  }

  /** Waits for an urgent refresh. Returns the records that are spent after it. */
  List<ActivationRecord> beforeCall() {
    double nowMs = clocks.now().wallMs();
    List<ActivationRecord> found = records.read();
    boolean isFirst = isChecking.compareAndSet(false, true);
    if (isFirst) {
      isChecking.set(start(() -> Threads.despiteFullHeap(this::keepChecking)));
    }
    if (found.stream().anyMatch(one -> one.isUrgent(nowMs) && !records.isPaused(one.id()))) {
      await(begin(false));
      found = records.read();
    } else if (isFirst) {
      begin(false);
    }
    return found.stream().filter(one -> one.isSpent(nowMs)).toList();
  }

  /** Waits for spent records despite a pause. Returns whether one of them was replaced. */
  boolean revive(List<ActivationRecord> spent) {
    await(begin(true));
    List<String> texts = records.read().stream().map(ActivationRecord::text).toList();
    return spent.stream().anyMatch(one -> !texts.contains(one.text()));
  }

  /** Adds to {@code EXPIRED} why a spent activation was not refreshed. */
  LicenseException explained(LicenseException error, List<ActivationRecord> spent) {
    for (ActivationRecord record : spent) {
      LicenseException why = activations.problems.get(record.id());
      if (why != null && error.code().equals("EXPIRED")) {
        String note =
            Matcher.quoteReplacement(" The license could not be refreshed. " + why.getMessage());
        String message = error.getMessage().replaceFirst("(?= Tried: )|$", note);
        return new LicenseException(error.code(), message, error.details(), why);
      }
    }
    return error;
  }

  /** Ends all requests without waiting for them. */
  void close() {
    closed.countDown();
    activations.service.close();
  }

  /** Returns the last refresh, which is a new one if that is needed and allowed. */
  private synchronized Flight begin(boolean withSpent) {
    var now = clocks.now();
    if (last.done.getCount() > 0 || withSpent && now.monotonicMs() < last.beganAtMs + RETRY_MS) {
      return last;
    }
    List<ActivationRecord> due =
        records.read().stream()
            .filter(one -> one.isDue(now.wallMs()))
            .filter(one -> withSpent && one.isSpent(now.wallMs()) || !records.isPaused(one.id()))
            .toList();
    var flight =
        new Flight(now.monotonicMs(), ConcurrentHashMap.newKeySet(), new CountDownLatch(1));
    due.forEach(one -> flight.pending.add(one.id()));
    if (!due.isEmpty() && start(() -> refresh(flight, due))) {
      last = flight;
    }
    return last;
  }

  private void refresh(Flight flight, List<ActivationRecord> due) {
    try {
      for (ActivationRecord record : due) {
        try {
          activations.refreshOne(record);
        } catch (LicenseException alreadyNoted) {
          continue;
        } finally {
          flight.pending.remove(record.id());
        }
      }
    } finally {
      flight.done.countDown();
    }
  }

  private void await(Flight flight) {
    double leftMs = flight.beganAtMs + WAIT_MS - clocks.now().monotonicMs();
    try {
      if (flight.done.await((long) Math.ceil(leftMs), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
    var late = activations.service.unavailable("it did not answer within " + WAIT_MS / 1000 + " s");
    for (ActivationRecord record : records.read()) {
      String id = record.id();
      boolean isNoted = records.isPaused(id) && activations.problems.containsKey(id);
      if (flight.pending.contains(id) && record.isDue(clocks.now().wallMs()) && !isNoted) {
        activations.noteFailure(id, late);
      }
    }
  }

  private void keepChecking() {
    while (closed.getCount() > 0) {
      try {
        if (!closed.await(checkMs, TimeUnit.MILLISECONDS)) {
          begin(false);
        }
      } catch (InterruptedException | LicenseException interrupted) {
        continue;
      }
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
}
