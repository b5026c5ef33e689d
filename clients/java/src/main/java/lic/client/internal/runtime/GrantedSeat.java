package lic.client.internal.runtime;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Verdict;
import lic.client.internal.session.Holding;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;

/** Seats that a server has granted. */
public final class GrantedSeat extends LicensedSeat {
  /** Runs the logic that has the grant. */
  public interface Owner {
    /** Gives the grant back. */
    void checkin(Holding holding);

    /** Makes the logic look at the clocks. */
    void wake();
  }

  private final Holding holding;
  private final Owner owner;
  private final Clocks clocks;

  /** When a reading of the state has last woken the logic. */
  private volatile Moment woken;

  /** The product's view of this grant. */
  public GrantedSeat(Holding holding, Owner owner, Clocks clocks, Threads threads) {
    super(threads);
    this.holding = holding;
    this.owner = owner;
    this.clocks = clocks;
    woken = clocks.now();
    setWaited(Duration.ofMillis(holding.waitedMs()));
  }

  @Override
  protected Claim.Given seats() {
    return holding.grant().seats();
  }

  @Override
  protected Verdict.Covered terms() {
    return holding.terms();
  }

  @Override
  public State state() {
    Moment now = clocks.now();
    State state = holding.state(now);
    // After a sleep of the machine, the logic would notice only at its next heartbeat.
    if (state == State.LOST && (holding.reported() == State.HOLDING || now.isSkewedFrom(woken))) {
      woken = now;
      holding.seenLost(now);
      owner.wake();
    }
    return state;
  }

  boolean hasOutlivedLease() {
    return holding.hasOutlivedLease(clocks.now());
  }

  @Override
  public Optional<End> end() {
    return Optional.ofNullable(holding.end());
  }

  @Override
  public boolean inGrace() {
    return holding.grant().inGrace();
  }

  @Override
  public boolean isOverdraft() {
    return holding.grant().overdraft();
  }

  @Override
  public void watch(Consumer<State> watcher) {
    holding.watch(watcher);
  }

  @Override
  public void active() {
    holding.active(clocks.now());
  }

  @Override
  public void close() {
    holding.end(End.CHECKED_IN);
    owner.checkin(holding);
  }
}
