package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Source;
import lic.client.internal.borrow.BorrowFallback;
import lic.client.internal.license.Claim;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.session.Call;
import lic.client.internal.session.Holding;
import lic.client.internal.time.Clocks;

/** The servers, and the borrow that a checkout may fall back to. */
final class ServerSource implements SeatSource {
  private final List<Address> addresses;
  private final Options options;
  private final Threads threads;
  private final BorrowFallback borrows;
  private Engine engine;
  private boolean isClosed;

  ServerSource(List<Address> addresses, Options options, Threads threads) {
    this.addresses = addresses;
    this.options = options;
    this.threads = threads;
    borrows = new BorrowFallback(options.vendor(), options.host(), Clocks.SYSTEM, threads);
  }

  @Override
  public Source name() {
    return new Source(Source.Kind.SERVER);
  }

  @Override
  public List<LicensedSeat> checkout(Order order) {
    Claim.Wanted first = order.wanted().get(0);
    boolean hasBorrow = order.orBorrowed() != null && borrows.canServe(order.orBorrowed(), first);
    Call call = Call.checkout(order.wanted(), options.controlWaitMs(), order.waitMs());
    Engine started = engine();
    try {
      var seats = new ArrayList<LicensedSeat>();
      for (Holding holding :
          started.ask(hasBorrow ? call.failingFast() : call, order.onQueued()).holdings()) {
        seats.add(started.seatOf(holding));
      }
      return seats;
    } catch (LicenseException cause) {
      if (!hasBorrow || !Set.of("NO_SERVER", "NO_QUORUM").contains(cause.code())) {
        throw cause;
      }
      return List.of(borrows.take(order.orBorrowed(), first).orElseThrow(() -> cause));
    }
  }

  @Override
  public List<LicensedFeature> features() {
    Call status = Call.status(options.controlWaitMs());
    engine().ask(status, null);
    return status.license().entitlements().features(name());
  }

  @Override
  public void close() {
    Engine started;
    synchronized (this) {
      isClosed = true;
      started = engine;
    }
    borrows.close();
    if (started != null) {
      started.close();
    }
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
