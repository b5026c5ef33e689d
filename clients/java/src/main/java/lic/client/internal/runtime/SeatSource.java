package lic.client.internal.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Source;
import lic.client.internal.license.Claim;

/** A local license, or the servers. The calls throw {@link LicenseException}. */
public interface SeatSource {
  /** A checkout. {@code onQueued} and the file {@code orBorrowed} may be null. */
  record Order(List<Claim.Wanted> wanted, double waitMs, IntConsumer onQueued, Path orBorrowed) {}

  /** What its seats report as their source. */
  Source name();

  /** Takes seats of all features, or of none. */
  List<LicensedSeat> checkout(Order order);

  /** Returns once the source could decide a checkout. Takes no seat, and starts no trial. */
  void connect();

  /** Takes no seat. */
  List<LicensedFeature> features();

  /**
   * Begins to give all seats back, so that all sources do that simultaneously. Returns the waits
   * for it, which end within 2 s from now, or 5 s after a silent connection. Idempotent; never
   * throws.
   */
  default List<Runnable> beginClose() {
    return List.of();
  }
}
