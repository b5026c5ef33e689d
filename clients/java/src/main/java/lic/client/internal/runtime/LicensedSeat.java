package lic.client.internal.runtime;

import java.time.Instant;
import java.util.Optional;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Verdict;

/** What the seats from a server and from a borrow have in common: the values of their license. */
public abstract class LicensedSeat implements Seat {
  private final Claim.Given seats;

  /** For these seats. */
  protected LicensedSeat(Claim.Given seats) {
    this.seats = seats;
  }

  /** What the license says of the seats now. */
  protected abstract Verdict.Covered terms();

  @Override
  public String feature() {
    return seats.feature();
  }

  @Override
  public String version() {
    return seats.version();
  }

  @Override
  public int count() {
    return seats.count();
  }

  @Override
  public String licensee() {
    return terms().licensee();
  }

  @Override
  public String licenseId() {
    return terms().licenseId();
  }

  @Override
  public Optional<String> vendorData() {
    return Optional.ofNullable(terms().vendorData());
  }

  @Override
  public Optional<Instant> expiresAt() {
    return Dates.instantIfEver(terms().expiresAtMs());
  }

  @Override
  public String toString() {
    return "Seat[" + count() + " of " + feature() + " " + version() + ", " + state() + "]";
  }
}
