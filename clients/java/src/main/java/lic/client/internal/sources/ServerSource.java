package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Source;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.session.Call;
import lic.client.internal.session.Holding;
import lic.client.internal.time.Clocks;

/** The servers of one setting. */
final class ServerSource implements SeatSource {
  /** For this long, servers that could not be used don't delay the sources after them again. */
  private static final double OUTAGE_MS = 60_000;

  private record Outage(FailedSource failure, double untilMs) {}

  private final List<Address> addresses;
  private final String origin;
  private final Options options;
  private final Threads threads;
  private final Clocks clocks;
  private volatile Outage outage;
  private Engine engine;
  private boolean isClosed;

  /** {@code origin} names the variables and files that the addresses are from. */
  ServerSource(
      List<Address> addresses, String origin, Options options, Clocks clocks, Threads threads) {
    this.addresses = addresses;
    this.options = options;
    this.threads = threads;
    this.origin = origin;
    this.clocks = clocks;
  }

  @Override
  public Source name() {
    return new Source(Source.Kind.SERVER);
  }

  /** An order with a borrow fails as soon as every address has failed. */
  @Override
  public List<LicensedSeat> checkout(Order order) {
    Call call = Call.checkout(order.wanted(), options.controlWaitMs(), order.waitMs());
    Engine started = engine();
    var seats = new ArrayList<LicensedSeat>();
    for (Holding holding :
        started
            .ask(order.orBorrowed() == null ? call : call.failingFast(), order.onQueued())
            .holdings()) {
      seats.add(started.seatOf(holding));
    }
    return seats;
  }

  @Override
  public List<LicensedFeature> features() {
    Call status = Call.status(options.controlWaitMs());
    engine().ask(status, null);
    return status.license().entitlements().features(name());
  }

  @Override
  public synchronized List<Runnable> beginClose() {
    isClosed = true;
    return engine == null ? List.of() : List.of(engine.beginClose());
  }

  /** The failure that the servers count as having, or null. */
  FailedSource outage() {
    Outage last = outage;
    return last != null && clocks.now().monotonicMs() < last.untilMs ? last.failure : null;
  }

  void succeeded() {
    outage = null;
  }

  /** Explains the error of a call, and remembers it if it is an outage. */
  FailedSource failed(LicenseException cause) {
    var failure = new FailedSource(name(), withOrigin(cause), trialUse(cause));
    outage =
        failure.isOutage() ? new Outage(failure, clocks.now().monotonicMs() + OUTAGE_MS) : null;
    return failure;
  }

  private TrialUse trialUse(LicenseException cause) {
    if (!(cause.details().get("vendors") instanceof List<?> vendors)) {
      return Set.of("NO_SERVER", "SYSTEM").contains(cause.code())
          ? TrialUse.IF_BEGUN
          : TrialUse.NEVER;
    } else if (vendors.contains(options.vendorName())) {
      return TrialUse.NEVER;
    }
    return vendors.contains("") ? TrialUse.IF_BEGUN : TrialUse.MAY_START;
  }

  private LicenseException withOrigin(LicenseException cause) {
    if (!Set.of("NO_SERVER", "NO_QUORUM", "SERVER_NOT_TRUSTED").contains(cause.code())) {
      return cause;
    }
    var message = new StringBuilder(cause.getMessage().replaceFirst("\\.$", ""));
    message.append(". The addresses are from ").append(origin).append('.');
    for (Address address : addresses) {
      if (cause.code().equals("NO_SERVER") && address.host().matches("(?i).*\\.lic")) {
        message
            .append(' ')
            .append(address.host())
            .append(" was taken for a host: no such file exists.");
      }
    }
    return new LicenseException(
        cause.code(), message.toString(), cause.details(), cause.getCause());
  }

  /** Starts an engine at the first call, and after a failure. */
  synchronized Engine engine() {
    if (isClosed) {
      throw Engine.closed();
    } else if (engine == null || engine.hasFailed()) {
      engine = Engine.start(addresses, options, threads);
    }
    return engine;
  }
}
