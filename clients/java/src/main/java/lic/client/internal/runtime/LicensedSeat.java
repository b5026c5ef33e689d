package lic.client.internal.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Verdict;

/** What the seats of all sources have in common: the values of their license. */
public abstract class LicensedSeat implements Seat {
  /** The threads of the seat's client. */
  protected final Threads threads;

  private volatile Duration waited = Duration.ZERO;

  /** For a client with these threads. */
  protected LicensedSeat(Threads threads) {
    this.threads = threads;
  }

  /** Like {@link #onChange}, but in the thread that notices the change. It must not block. */
  public abstract void watch(Consumer<State> watcher);

  /** What was granted. */
  protected abstract Claim.Given seats();

  /** What the license says of the seats now. */
  protected abstract Verdict.Covered terms();

  /** Records how long the checkout has waited, before the product gets the seat. */
  public final void setWaited(Duration duration) {
    waited = duration;
  }

  @Override
  public Duration waited() {
    return waited;
  }

  @Override
  public void onChange(Consumer<State> listener) {
    watch(threads.inBackground(Objects.requireNonNull(listener)));
  }

  @Override
  public void active() {
    // Only servers end idle seats.
  }

  @Override
  public boolean isOverdraft() {
    return false;
  }

  @Override
  public Optional<Instant> borrowedUntil() {
    return Optional.empty();
  }

  @Override
  public String feature() {
    return seats().feature();
  }

  @Override
  public String version() {
    return seats().version();
  }

  @Override
  public int count() {
    return seats().count();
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
