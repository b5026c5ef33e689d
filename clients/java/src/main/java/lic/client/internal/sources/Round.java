package lic.client.internal.sources;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.local.LocalSource;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.time.Clocks;

/** One call on its way through the sources (docs/reference/local-licenses.md). */
abstract class Round<T> {
  /** The result of each source that has served the call. */
  final List<T> results = new ArrayList<>();

  /** The failure of each source, in the order tried. */
  private final Map<SeatSource, FailedSource> failures = new LinkedHashMap<>();

  private List<SeatSource> lastSources = List.of();
  private boolean haveServersAnswered;
  private boolean haveServersServed;

  /** Makes the call at one source. */
  abstract T call(SeatSource source);

  /** Whether no further source is needed. */
  boolean isDone() {
    return !results.isEmpty();
  }

  /** Whether servers with a recent outage would delay the call. */
  boolean waitsForServers() {
    return true;
  }

  /** Is told of each failure, and may throw to end the call. */
  void failed(FailedSource failure) {}

  /**
   * Tries the sources. Servers with a recent outage come last, and only with {@code
   * retriesOutages}.
   */
  final void run(SourceList.Plan plan, boolean retriesOutages) {
    var postponed = new ArrayDeque<SeatSource>();
    lastSources = plan.last();
    for (SeatSource source : plan.first()) {
      if (!retriesOutages && source instanceof HostedVisit hosted) {
        hosted.forbidRefresh();
      }
      tryOrPostpone(source, postponed);
    }
    tryLast(plan.last(), postponed);
    while (retriesOutages && results.isEmpty() && !postponed.isEmpty()) {
      SeatSource source = postponed.remove();
      if (source instanceof HostedVisit || !haveServersAnswered) {
        attempt(source);
      }
      // Servers that were unreachable may have turned out to be another vendor's.
      tryLast(plan.last(), postponed);
    }
  }

  /**
   * If all sources have failed, waits for the refreshes of hosted seats that were unreachable, and
   * tries those again whose record has changed.
   */
  final void awaitHosted(Clocks clocks) {
    double untilMs = clocks.now().monotonicMs() + Attempt.WAIT_MS;
    for (SeatSource source : List.copyOf(failures.keySet())) {
      if (results.isEmpty() && source instanceof HostedVisit hosted) {
        if (hosted.awaitNewRecord(untilMs)) {
          attempt(hosted);
          // The license at the new addresses may lack the feature, so that the trial may start.
          tryLast(lastSources, new ArrayDeque<>());
        }
        hosted.conclusion().ifPresent(error -> failures.put(hosted, hosted.failed(error)));
      }
    }
  }

  final List<FailedSource> failures() {
    return List.copyOf(failures.values());
  }

  /** Whether no server of this vendor can decide, so that a borrow may stand in. */
  final boolean isUndecided() {
    var codes = new HashSet<String>();
    failures.forEach(
        (source, failure) -> {
          if (source instanceof ServerSource && !failure.isForeign()) {
            codes.add(
                FailedSource.isKeyFailure(failure.error()) ? "NO_SERVER" : failure.error().code());
          }
        });
    boolean areAllRefused = codes.remove("SERVER_NOT_TRUSTED") && codes.isEmpty();
    return !areAllRefused && Set.of("NO_SERVER", "NO_QUORUM").containsAll(codes);
  }

  private void tryLast(List<SeatSource> last, Deque<SeatSource> postponed) {
    if (isDone() || haveServersServed) {
      return;
    }
    TrialUse use =
        failures.values().stream()
            .map(FailedSource::trialUse)
            .max(Comparator.naturalOrder())
            .orElse(TrialUse.MAY_START);
    for (SeatSource source : last) {
      boolean isAllowed =
          switch (use) {
            case MAY_START -> true;
            case IF_BEGUN ->
                source.name().kind() != Source.Kind.TRIAL
                    || source instanceof LocalSource trial && trial.hasBegun();
            case NEVER -> false;
          };
      if (isAllowed) {
        tryOrPostpone(source, postponed);
      }
    }
  }

  private void tryOrPostpone(SeatSource source, Deque<SeatSource> postponed) {
    if (isDone() || failures.containsKey(source)) {
      return;
    }
    FailedSource outage =
        waitsForServers() && source instanceof ServerSource servers ? servers.outage() : null;
    if (outage == null) {
      attempt(source);
    } else {
      failures.put(source, outage);
      postponed.add(source);
    }
  }

  private void attempt(SeatSource source) {
    try {
      results.add(call(source));
      if (source instanceof ServerSource servers) {
        servers.succeeded();
        haveServersServed |= source instanceof FixedServers;
      }
    } catch (LicenseException cause) {
      if (Set.of("CANCELLED", "CLOSED").contains(cause.code())) {
        throw cause;
      }
      FailedSource failure = failureOf(source, cause);
      haveServersAnswered |= source instanceof ServerSource && !failure.isOutage();
      failures.put(source, failure);
      failed(failure);
    }
  }

  private static FailedSource failureOf(SeatSource source, LicenseException cause) {
    if (source instanceof ServerSource servers) {
      return servers.failed(cause);
    }
    return source instanceof FailedSource known ? known : new FailedSource(source.name(), cause);
  }
}
