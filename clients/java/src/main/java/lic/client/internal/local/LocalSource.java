package lic.client.internal.local;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Seat;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;

/** A client's seats of one local license. A thread renews them in the store. */
public final class LocalSource implements SeatSource {
  private static final double LEASE_MS = 60_000;
  private static final double RENEWAL_MS = 15_000;
  private static final double RETRY_MS = 1000;
  private static final double LOCK_WAIT_MS = 60_000;

  /** The last transaction that was written. */
  private record Written(LicenseTime time, Moment at) {
    LicenseTime timeAt(Moment now) {
      return time.after(now.monotonicMs() - at.monotonicMs());
    }
  }

  private final LocalLicense license;
  private final Source name;
  private final StoreFile store;
  private final JsonObject who;
  private final Clocks clocks;
  private final Threads threads;
  private final String holderKey = Encodings.randomId(new SecureRandom(), 16);
  private final Lock lock = new ReentrantLock();
  private final Semaphore wakeUps = new Semaphore(0);

  /** The seats that the store has, so also those whose checkin is not written yet. */
  private final List<LocalSeat> seats = new CopyOnWriteArrayList<>();

  private volatile Written written;
  private volatile boolean isClosed;
  private volatile Thread renewer;

  /** {@code who} has the user and the host. */
  public LocalSource(
      LocalLicense license,
      Source name,
      Path store,
      JsonObject who,
      Clocks clocks,
      Threads threads) {
    this.license = license;
    this.name = name;
    this.store = new StoreFile(store, license.key(), clocks);
    this.who = who;
    this.clocks = clocks;
    this.threads = threads;
    written =
        new Written(
            new LicenseTime(Double.POSITIVE_INFINITY, license.issuedAtMs(), license.issuedAtMs()),
            clocks.now());
  }

  @Override
  public Source name() {
    return name;
  }

  @Override
  public List<LicensedSeat> checkout(Order order) {
    try {
      List<LicensedSeat> granted = transact(order.wanted(), LOCK_WAIT_MS);
      if (isClosed) {
        granted.forEach(Seat::close);
        throw Engine.closed();
      }
      wake();
      return granted;
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
  }

  @Override
  public List<LicensedFeature> features() {
    StoreRecords records = store.read();
    Moment now = clocks.now();
    LicenseTime time =
        written.timeAt(now).read(license, records.shared(), records.ledger(), now.wallMs()).time();
    return license.from(time.firstUseMs()).features(name);
  }

  @Override
  public void close() {
    isClosed = true;
    if (renewer != null) {
      renewer.interrupt();
    }
    seats.forEach(seat -> seat.end(Seat.End.CHECKED_IN));
    release();
  }

  /** How long a seat is held without another transaction. */
  double leftMs(LocalSeat seat) {
    Written last = written;
    return Math.min(LEASE_MS, seat.terms().validUntilMs() - last.time.markMs()) - elapsedMs(last);
  }

  /** Makes the thread look at the clocks. */
  void wake() {
    wakeUps.release();
  }

  /**
   * Writes the checkins, also for an interrupted thread. If that fails, a later renewal does it.
   */
  void release() {
    boolean isInterrupted = Thread.interrupted();
    try {
      renew(Engine.RELEASE_WAIT_MS);
    } catch (InterruptedException cause) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void renew(double waitMs) throws InterruptedException {
    try {
      if (!seats.isEmpty()) {
        transact(List.of(), waitMs);
      }
    } catch (LicenseException failed) {
      seats.forEach(LocalSeat::state);
    }
  }

  private List<LicensedSeat> transact(List<Claim.Wanted> wanted, double waitMs)
      throws InterruptedException {
    double untilMs = clocks.now().monotonicMs() + waitMs;
    if (!lock.tryLock((long) waitMs, TimeUnit.MILLISECONDS)) {
      throw store.inUse();
    }
    try {
      if (renewer == null) {
        renewer = threads.start("lic-local", () -> Threads.despiteFullHeap(this::keepRenewing));
      }
      // A seat that is closed from here on needs the next transaction.
      List<LocalSeat> open = seats.stream().filter(seat -> seat.end().isEmpty()).toList();
      Transaction done = store.update(records -> decide(records, open, wanted), untilMs);
      seats.retainAll(Set.copyOf(open));
      return apply(done);
    } finally {
      lock.unlock();
    }
  }

  private Transaction decide(
      StoreRecords records, List<LocalSeat> open, List<Claim.Wanted> wanted) {
    Moment now = clocks.now();
    var transaction = new Transaction(license, records, written.timeAt(now), now, holderKey, who);
    open.forEach(transaction::renew);
    if (!wanted.isEmpty()) {
      transaction.checkout(wanted);
    }
    return transaction;
  }

  private List<LicensedSeat> apply(Transaction done) {
    done.ended.forEach(LocalSeat::end);
    seats.removeAll(done.ended.keySet());
    if (done.isWritten()) {
      written = new Written(done.time, done.now);
    }
    seats.forEach(LocalSeat::state);
    if (done.denial != null) {
      throw done.denial;
    }
    List<LocalSeat> granted =
        done.taken.stream().map(taken -> new LocalSeat(taken, this, threads)).toList();
    seats.addAll(granted);
    return List.copyOf(granted);
  }

  private void keepRenewing() {
    while (!isClosed) {
      try {
        if (dueInMs() <= 0) {
          renew(RENEWAL_MS);
        }
        // A renewal that is still due has failed.
        double dueInMs = dueInMs();
        wakeUps.tryAcquire(
            (long) Math.ceil(dueInMs > 0 ? dueInMs : RETRY_MS), TimeUnit.MILLISECONDS);
        wakeUps.drainPermits();
      } catch (InterruptedException closedOrIgnored) {
        continue;
      }
    }
  }

  /** Infinite without seats. */
  private double dueInMs() {
    double renewalMs = RENEWAL_MS - elapsedMs(written);
    return seats.stream()
        .mapToDouble(seat -> Math.min(renewalMs, leftMs(seat)))
        .min()
        .orElse(Double.POSITIVE_INFINITY);
  }

  /** The monotonic clock may miss a sleep, and the wall clock may be set back. */
  private double elapsedMs(Written since) {
    Moment now = clocks.now();
    return Math.max(now.monotonicMs() - since.at.monotonicMs(), now.wallMs() - since.at.wallMs());
  }
}
