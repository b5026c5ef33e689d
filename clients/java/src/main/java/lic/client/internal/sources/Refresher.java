package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import lic.client.LicenseException;
import lic.client.internal.runtime.Retries;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/**
 * Decides when activations are refreshed, and which calls wait for that
 * (docs/reference/activation.md, Refreshing).
 */
final class Refresher {
  static final long CHECK_MS = 600_000;
  private static final long RETRY_MS = 10_000;

  /** How long a denied call waits for a purchase to show. */
  private static final long PURCHASE_WAIT_MS = 1000;

  final Activations activations;
  private final ActivationRecords records;
  private final Attempts attempts;
  private final Clocks clocks;
  private final long checkMs;
  private final AtomicBoolean isChecking = new AtomicBoolean();

  /** The keys are license ids. */
  private final Flights flights;

  /** When a request was last seen to end, monotonic, by license id. */
  private final Map<String, Double> endedAtMs = new ConcurrentHashMap<>();

  Refresher(Activations activations, Clocks clocks, Threads threads, long checkMs) {
    this.activations = activations;
    this.clocks = clocks;
    flights = new Flights(clocks, threads);
    this.checkMs = checkMs;
    records = activations.records;
    attempts = activations.attempts;
  }

  /**
   * Refreshes what is due, and waits briefly for this client's own requests. Returns the ids whose
   * refresh this call has begun.
   */
  Set<String> beforeCall() {
    if (isChecking.compareAndSet(false, true)) {
      isChecking.set(flights.start(() -> Threads.despiteFullHeap(this::keepChecking)));
    }
    Set<String> begun = beginDue();
    flights.awaitAll();
    return begun;
  }

  /** Waits for the refresh of records that have denied a call. Returns whether one was replaced. */
  boolean revive(List<ActivationRecord> expired) {
    double recentMs = clocks.now().monotonicMs() - RETRY_MS;
    awaitWhole(expired);
    for (ActivationRecord record : expired) {
      if (endedAtMs.getOrDefault(record.id(), recentMs) <= recentMs) {
        flights.begin(record.id(), 0, () -> followOrRequest(record));
      }
    }
    awaitWhole(expired);
    return isAnyReplaced(expired);
  }

  /**
   * Refreshes records that lack what a call wants, since the user may just have bought it. Returns
   * whether one was replaced.
   *
   * @param refreshed the ids for which the call has made a request already
   */
  boolean lookForPurchase(List<ActivationRecord> lacking, Set<String> refreshed) {
    double untilMs = clocks.now().monotonicMs() + PURCHASE_WAIT_MS;
    Predicate<Attempt> isFree = last -> last.isFree(wallMs());
    var begun = new ArrayList<String>();
    for (ActivationRecord record : lacking) {
      Runnable request = () -> requestIf(record, isFree, last -> last.pausedForDenial(wallMs()));
      if (!refreshed.contains(record.id())
          && isFree.test(attempts.read(record))
          && flights.begin(record.id(), 0, request)) {
        begun.add(record.id());
      }
    }
    begun.forEach(id -> flights.await(id, untilMs));
    return !lacking.isEmpty() && isAnyReplaced(lacking);
  }

  /** Cuts all requests short. Returns the waits until their attempts say so. */
  List<Runnable> beginClose() {
    List<Runnable> waits = flights.beginClose();
    activations.service.close();
    return waits;
  }

  private boolean isAnyReplaced(List<ActivationRecord> old) {
    List<String> texts = records.read().stream().map(ActivationRecord::text).toList();
    return old.stream().anyMatch(one -> !texts.contains(one.text()));
  }

  private Set<String> beginDue() {
    Predicate<Attempt> isFree = last -> !last.takesHour(wallMs());
    var begun = new HashSet<String>();
    for (ActivationRecord record : records.read()) {
      if (record.isDue(wallMs()) && isFree.test(attempts.read(record))) {
        Runnable request = () -> requestIf(record, isFree, UnaryOperator.identity());
        if (flights.begin(record.id(), Attempt.WAIT_MS, request)) {
          begun.add(record.id());
        }
      }
    }
    return begun;
  }

  /** Waits for the request of another process, or else makes one despite the hour. */
  private void followOrRequest(ActivationRecord record) {
    Attempt first = attempts.read(record);
    do {
      Attempt seen = attempts.read(record);
      // The record is read second, because a process saves it before it ends its attempt.
      var expired = records.find(record.id()).filter(one -> one.isExpired(wallMs()));
      if (seen.fields().has("code") && !seen.isSame(first)) {
        endedAtMs.put(record.id(), clocks.now().monotonicMs());
        return;
      } else if (expired.isEmpty()
          || !seen.isRunning(wallMs())
              && requestIf(
                  expired.get(),
                  last -> last.atMs() <= seen.atMs() && !last.isRunning(wallMs()),
                  UnaryOperator.identity())) {
        return;
      }
    } while (flights.isOpenAfter(Flights.POLL_MS));
  }

  private boolean requestIf(
      ActivationRecord old, Predicate<Attempt> isFree, UnaryOperator<Attempt> pause) {
    boolean isMade = activations.requestIf(old, isFree, pause, Retries.NONE);
    if (isMade) {
      endedAtMs.put(old.id(), clocks.now().monotonicMs());
    }
    return isMade;
  }

  private void awaitWhole(List<ActivationRecord> expired) {
    expired.forEach(one -> flights.await(one.id(), Double.POSITIVE_INFINITY));
  }

  private void keepChecking() {
    while (flights.isOpenAfter(checkMs)) {
      try {
        beginDue();
      } catch (LicenseException interrupted) {
        continue;
      }
    }
  }

  private double wallMs() {
    return clocks.now().wallMs();
  }
}
