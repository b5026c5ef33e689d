package lic.client.internal.runtime;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import lic.client.internal.license.Verdict;
import lic.client.internal.session.Holding;
import lic.client.internal.time.Clocks;

/** Seats that a server has granted. */
final class GrantedSeat extends LicensedSeat {
  private final Holding holding;
  private final Engine engine;

  GrantedSeat(Holding holding, Engine engine) {
    super(holding.grant().seats());
    this.holding = holding;
    this.engine = engine;
  }

  @Override
  protected Verdict.Covered terms() {
    return holding.terms();
  }

  @Override
  public State state() {
    State state = holding.state(Clocks.SYSTEM.now());
    // After a sleep of the machine, the logic would notice only at its next heartbeat.
    if (state == State.LOST && holding.reported() == State.HOLDING) {
      holding.seenLost(Clocks.SYSTEM.now());
      engine.wake();
    }
    return state;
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
  public Optional<Instant> borrowedUntil() {
    return Optional.empty();
  }

  @Override
  public void onChange(Consumer<State> listener) {
    engine.watch(holding, Objects.requireNonNull(listener));
  }

  @Override
  public void active() {
    holding.active(Clocks.SYSTEM.now());
  }

  @Override
  public void close() {
    holding.end(End.CHECKED_IN);
    engine.checkin(holding);
  }
}
