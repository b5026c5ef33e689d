package lic.client.internal.sources;

import java.util.function.Supplier;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.session.Call;
import lic.client.internal.wire.Body;

/** A call that only servers can answer, on its way through the sources. */
final class AtServers extends Round<Body> {
  private final Supplier<Call> calls;
  private final boolean passesDenials;

  /** Null if the last source has got no call, as with a broken setting. */
  private Call last;

  AtServers(Supplier<Call> calls, boolean passesDenials) {
    this.calls = calls;
    this.passesDenials = passesDenials;
  }

  @Override
  Body call(SeatSource source) {
    last = null;
    if (source instanceof FailedSource broken) {
      throw broken.error();
    }
    return ((ServerSource) source).ask(this::nextCall, null).done().answer();
  }

  /** Whether the last call has met a license that names this server, which may be null. */
  boolean hasReached(String server) {
    return server != null && last != null && last.license() != null && last.license().names(server);
  }

  private Call nextCall() {
    last = calls.get();
    return last;
  }

  /** Other servers know nothing of what these may have counted or lent. */
  @Override
  void failed(FailedSource failure) {
    // The next source may have what this license lacks.
    boolean mayGoOn =
        passesDenials || failure.isOutage() || FailedSource.isNotLicensed(failure.error());
    if (last != null && (last.isInDoubt() || !mayGoOn)) {
      throw failure.error();
    }
  }
}
