package lic.client.internal.local;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import lic.client.Source;
import lic.client.internal.license.Claim;
import lic.client.internal.license.LocalCount;
import lic.client.internal.license.Verdict;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Threads;
import lic.client.internal.session.Watchers;

/** Seats of a license without servers. */
final class LocalSeat extends LicensedSeat {
  /** Opens when the store no longer has the seat. */
  final CountDownLatch released = new CountDownLatch(1);

  /** Each renewal updates the terms, since the edition and the first use may change. */
  volatile LocalCount.Taken taken;

  private final LocalSource owner;
  private final Watchers watchers = new Watchers();
  private final AtomicReference<End> end = new AtomicReference<>();

  LocalSeat(LocalCount.Taken taken, LocalSource owner, Threads threads) {
    super(threads);
    this.taken = taken;
    this.owner = owner;
  }

  @Override
  protected Claim.Given seats() {
    return taken.seats();
  }

  @Override
  protected Verdict.Covered terms() {
    return taken.terms();
  }

  @Override
  public Source source() {
    return owner.name();
  }

  /** Also tells the watchers of a change. */
  @Override
  public synchronized State state() {
    // A transaction ends seats before it extends the lease, so the lease is read first.
    State byLease = owner.leftMs(this) > 0 ? State.HOLDING : State.LOST;
    State state = end.get() == null ? byLease : State.ENDED;
    if (state != watchers.reported()) {
      watchers.tell(state);
      if (state == State.LOST) {
        owner.wake();
      }
    }
    return state;
  }

  @Override
  public Optional<End> end() {
    return Optional.ofNullable(end.get());
  }

  void end(End why) {
    end.compareAndSet(null, why);
    state();
  }

  @Override
  public boolean inGrace() {
    return taken.inGrace();
  }

  @Override
  public void watch(Consumer<State> watcher) {
    watchers.add(watcher);
  }

  @Override
  public void close() {
    beginClose().run();
  }

  /** Ends the seat. Returns the wait for its source's thread to write the checkin. */
  Runnable beginClose() {
    end(End.CHECKED_IN);
    owner.wake();
    return threads.disk().begin(released);
  }
}
