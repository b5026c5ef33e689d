package lic.client.internal.sources;

import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import lic.client.LicenseException;
import lic.client.internal.runtime.ProxyFallbackDialer;
import lic.client.internal.session.Call;

/** One call of the product at the seats of one hosted key. */
final class HostedVisit extends ServerSource {
  /** Also stands for a {@code NEEDS_CLERK} whose pause is over. */
  private static final String UNANSWERED = "The service has not responded yet.";

  /** An attempt that has ended with {@code NO_SERVER}. */
  private record Miss(
      HostedRecord record, ProxyFallbackDialer dialer, boolean wasSent, LicenseException cause) {}

  private final HostedSource source;
  private final HostedKey key;
  private final Flights flights;
  private final double beganMs;

  /** Null unless the last attempt has missed the servers. */
  private Miss miss;

  private boolean mayRefresh = true;

  HostedVisit(HostedSource source, HostedSources all) {
    super(all.options, source.outage);
    this.source = source;
    key = source.key;
    flights = all.flights;
    beganMs = all.clocks.now().monotonicMs();
  }

  @Override
  Answer ask(Supplier<Call> calls, IntConsumer onQueued) {
    miss = null;
    awaitRecord();
    HostedRecord record = source.record();
    FixedServers servers = source.servers();
    Call call = calls.get();
    try {
      return source.ask(servers.engine(), call, onQueued);
    } catch (LicenseException cause) {
      throw failureAt(servers, record, call.wasSent(), cause);
    }
  }

  @Override
  FixedServers watch() {
    miss = null;
    awaitRecord();
    return source.servers().watch();
  }

  @Override
  void requireNoOutage() {
    HostedRecord record = source.record();
    FixedServers servers = source.servers();
    try {
      servers.requireNoOutage();
    } catch (LicenseException cause) {
      throw failureAt(servers, record, false, cause);
    }
  }

  @Override
  TrialUse trialUse(LicenseException cause) {
    // As with a desktop's key, the seats of one product don't rule out the trial of another.
    if (FailedSource.isNotLicensed(cause)) {
      return TrialUse.MAY_START;
    }
    boolean isUnusable = FailedSource.isKeyFailure(cause) || cause.code().equals("ADDRESS_INVALID");
    return isUnusable ? TrialUse.IF_BEGUN : super.trialUse(cause);
  }

  /** A call that is repeated, as when a checkout polls, refreshes no record. */
  void forbidRefresh() {
    mayRefresh = false;
  }

  /**
   * Waits until a monotonic time for the refresh that a miss has begun. Returns whether the call is
   * to be repeated.
   */
  boolean awaitNewRecord(double untilMs) {
    if (miss == null) {
      return false;
    }
    source.awaitRefresh(untilMs);
    // A server that has got the call may have carried it out.
    return !miss.wasSent && !source.record().leadsLike(miss.record);
  }

  /** After a miss, returns its error with what the service has said since. */
  Optional<LicenseException> conclusion() {
    if (miss == null) {
      return Optional.empty();
    }
    return source.verdict().or(() -> Optional.of(outageError()));
  }

  /** Takes note of a miss, and returns the error for the product. */
  private LicenseException failureAt(
      FixedServers servers, HostedRecord record, boolean wasSent, LicenseException cause) {
    if (!cause.code().equals("NO_SERVER")) {
      return servers.explained(cause);
    }
    miss = new Miss(record, servers.dialer(), wasSent, servers.explained(cause));
    if (mayRefresh) {
      source.refreshAfterMiss();
    }
    // A final refusal may be outdated, so it counts only once the refresh has ended.
    return source
        .verdict()
        .filter(verdict -> !Attempt.isFinalRefusal(verdict))
        .orElseGet(this::outageError);
  }

  private LicenseException outageError() {
    boolean isAsking = flights.isRunning(key.name());
    Optional<String> silence =
        source
            .problem()
            .map(
                problem -> problem.code().equals("NEEDS_CLERK") ? UNANSWERED : problem.getMessage())
            .or(() -> Optional.of(UNANSWERED).filter(text -> isAsking));
    return HostedErrors.outage(key, miss.record, miss.cause, miss.dialer, silence);
  }

  private void awaitRecord() {
    if (source.record() == null) {
      if (mayRefresh) {
        source.refreshIfFree();
      }
      flights.await(key.name(), Double.POSITIVE_INFINITY);
    } else if (mayRefresh && source.refreshIfDue()) {
      flights.awaitBriefly(key.name(), beganMs + HostedSource.DUE_WAIT_MS);
    }
    if (source.record() == null) {
      throw HostedErrors.missingRecord(key, source.problem());
    }
  }
}
