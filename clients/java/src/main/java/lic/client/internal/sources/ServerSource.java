package lic.client.internal.sources;

import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Source;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.session.Call;
import lic.client.internal.time.Clocks;

/** A source of the kind {@code server}: the servers of a setting, or hosted seats. */
abstract class ServerSource implements SeatSource {
  /** A call that has succeeded, and the engine that has its grants. */
  record Answer(Engine engine, Call call, Call.Done done) {}

  /** The last outage of a source. For a minute, the source does not delay those after it again. */
  static final class Outage {
    private static final double OUTAGE_MS = 60_000;

    private final Clocks clocks;
    private FailedSource failure;
    private double untilMs;

    Outage(Clocks clocks) {
      this.clocks = clocks;
    }

    synchronized void forget() {
      failure = null;
    }

    private synchronized void note(FailedSource last) {
      failure = last.isOutage() ? last : null;
      untilMs = clocks.now().monotonicMs() + OUTAGE_MS;
    }

    private synchronized FailedSource current() {
      return clocks.now().monotonicMs() < untilMs ? failure : null;
    }
  }

  final Options options;
  private final Outage outage;

  ServerSource(Options options, Outage outage) {
    this.options = options;
    this.outage = outage;
  }

  /** Makes a call. It takes another from {@code calls} only if no server has got the first. */
  abstract Answer ask(Supplier<Call> calls, IntConsumer onQueued);

  /** Makes the client watch the servers of this source, and returns them. */
  abstract FixedServers watch();

  /** After {@link #watch}: throws what a call would get if the servers are unavailable. */
  abstract void requireNoOutage();

  @Override
  public Source name() {
    return new Source(Source.Kind.SERVER);
  }

  /** An order with a borrow fails as soon as every address has failed. */
  @Override
  public List<LicensedSeat> checkout(Order order) {
    Supplier<Call> calls =
        () -> {
          Call call = Call.checkout(order.wanted(), options.controlWaitMs(), order.waitMs());
          return order.orBorrowed() == null ? call : call.failingFast();
        };
    Answer answer = ask(calls, order.onQueued());
    return answer.done.holdings().stream().map(answer.engine::seatOf).toList();
  }

  @Override
  public void connect() {
    ask(() -> Call.connect(options.controlWaitMs()), null);
  }

  @Override
  public List<LicensedFeature> features() {
    Call status = ask(() -> Call.status(options.controlWaitMs()), null).call;
    return status.license().entitlements().features(name());
  }

  /** The failure that the servers count as having, or null. */
  FailedSource outage() {
    return outage.current();
  }

  void succeeded() {
    outage.forget();
  }

  /** Explains the error of a call, and remembers it if it is an outage. */
  FailedSource failed(LicenseException cause) {
    var failure = new FailedSource(name(), explained(cause), trialUse(cause));
    outage.note(failure);
    return failure;
  }

  /** Adds what only this source knows to the error of a call. */
  LicenseException explained(LicenseException cause) {
    return cause;
  }

  TrialUse trialUse(LicenseException cause) {
    if (!(cause.details().get("vendors") instanceof List<?> vendors)) {
      return Set.of("NO_SERVER", "SYSTEM").contains(cause.code())
          ? TrialUse.IF_BEGUN
          : TrialUse.NEVER;
    } else if (vendors.contains(options.vendorName())) {
      return TrialUse.NEVER;
    }
    return vendors.contains("") ? TrialUse.IF_BEGUN : TrialUse.MAY_START;
  }
}
