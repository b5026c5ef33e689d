package lic.client.internal.local;

import java.security.SecureRandom;
import java.util.List;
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
import lic.client.internal.license.Dates;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;

/**
 * A client's seats of one local license. A thread renews them in the store, and writes their
 * checkins, so that a slow disk does not hold up closing.
 */
public final class LocalSource implements SeatSource {
  private static final double LEASE_MS = 60_000;
  private static final double RENEWAL_MS = 15_000;

  /** The last transaction that was written, with the moments of its decision and of its end. */
  private record Written(
      LocalLicense edition, LicenseClock.Reading reading, Moment at, Moment end) {}

  private final Stores stores;
  private final Machine machine;
  private final JsonObject who;
  private final Clocks clocks;
  private final Threads threads;
  private final Runnable beforeRenewal;
  private final String holderKey = Encodings.randomId(new SecureRandom(), 16);
  private final Lock lock = new ReentrantLock(true);
  private final Semaphore wakeUps = new Semaphore(0);

  /** The seats that the store has, so also those whose checkin is not written yet. */
  private final List<LocalSeat> seats = new CopyOnWriteArrayList<>();

  private volatile LocalLicense license;
  private volatile Source name;

  /** Null before the first one. */
  private volatile Written written;

  private volatile boolean isClosed;
  private Thread renewer;

  /** Touches no file yet. {@code beforeRenewal} may {@link #replace} the edition. */
  public LocalSource(
      LocalLicense license,
      Source name,
      Options options,
      Clocks clocks,
      Threads threads,
      Runnable beforeRenewal) {
    this.beforeRenewal = beforeRenewal;
    this.license = license;
    this.name = name;
    this.clocks = clocks;
    this.threads = threads;
    stores = new Stores(license, options, clocks);
    machine = new Machine(options.site());
    who = options.identity().opening();
  }

  /** Continues with another edition or path of the license. Seats that are held stay. */
  public void replace(LocalLicense edition, Source from) {
    name = from;
    if (license != edition) {
      license = edition;
      wake();
    }
  }

  /** Whether a seat of the license was ever granted. */
  public boolean hasBegun() {
    return written != null || stores.read().exist();
  }

  @Override
  public Source name() {
    return name;
  }

  @Override
  public List<LicensedSeat> checkout(Order order) {
    try {
      List<LicensedSeat> granted = transact(order.wanted());
      if (isClosed) {
        // The thread may have ended already.
        seats.forEach(seat -> seat.end(Seat.End.CHECKED_IN));
        transact(List.of());
        throw Engine.closed();
      }
      return granted;
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    } catch (LicenseException cause) {
      throw cause.code().equals("EXPIRED") ? withAdvice(cause) : cause;
    } finally {
      wake();
    }
  }

  @Override
  public void connect() {
    LocalLicense edition = license;
    LicenseClock.Reading time = timeOf(edition);
    if (edition.from(time.firstUseMs()).endsMs().noneMatch(endMs -> time.atMs() < endMs)) {
      throw withAdvice(
          new LicenseException("EXPIRED", "All features of the license have expired."));
    }
  }

  @Override
  public List<LicensedFeature> features() {
    LocalLicense edition = license;
    return edition.from(timeOf(edition).firstUseMs()).features(name);
  }

  @Override
  public List<Runnable> beginClose() {
    isClosed = true;
    // All seats end before the thread wakes, so that one transaction frees them.
    seats.forEach(seat -> seat.end(Seat.End.CHECKED_IN));
    wake();
    return seats.stream().map(LocalSeat::beginClose).toList();
  }

  /** How long a seat is held without another transaction. */
  double leftMs(LocalSeat seat) {
    Written last = written;
    return Math.min(LEASE_MS, seat.terms().validUntilMs() - last.reading.atMs())
        - elapsedMs(last.at);
  }

  /** Makes the thread look at the seats and the clocks. */
  void wake() {
    wakeUps.release();
  }

  private List<LicensedSeat> transact(List<Claim.Wanted> wanted) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      if (wanted.isEmpty() && dueInMs() > 0) {
        // Another transaction has done the work meanwhile.
        return List.of();
      } else if (renewer == null) {
        renewer = threads.start("lic-local", () -> Threads.despiteFullHeap(this::keepRenewing));
      }
      LocalLicense edition = license;
      Transaction done =
          stores.update(
              (records, obstacle) -> {
                Moment now = clocks.now();
                var self = new Transaction.Holder(holderKey, who, !seats.isEmpty());
                var transaction = new Transaction(edition, records, remembered(now), now, self);
                transaction.renew(seats.stream().filter(seat -> seat.end().isEmpty()).toList());
                if (!wanted.isEmpty()) {
                  transaction.checkout(wanted, obstacle);
                }
                return transaction;
              });
      if (done.isWritten() && !done.isIdle()) {
        apply(done, edition);
      }
      if (done.denial != null) {
        throw done.denial;
      }
      List<LocalSeat> granted =
          done.taken.stream().map(taken -> new LocalSeat(taken, this, threads)).toList();
      seats.addAll(granted);
      return List.copyOf(granted);
    } finally {
      lock.unlock();
    }
  }

  private void apply(Transaction done, LocalLicense edition) {
    done.ended.forEach(LocalSeat::end);
    for (LocalSeat seat : seats) {
      if (done.kept.containsKey(seat)) {
        seat.taken = done.kept.get(seat);
      } else {
        seats.remove(seat);
        seat.released.countDown();
      }
    }
    written = new Written(edition, done.reading, done.now, clocks.now());
    seats.forEach(LocalSeat::state);
  }

  /** Writes nothing to the store. */
  private LicenseClock.Reading timeOf(LocalLicense edition) {
    LicenseTime stored = stores.read().time(edition.issuedAtMs());
    Moment now = clocks.now();
    return new LicenseClock(edition, now.wallMs()).read(remembered(now), stored);
  }

  private LicenseTime remembered(Moment now) {
    Written last = written;
    return last == null
        ? null
        : last.reading.next().after(now.monotonicMs() - last.at.monotonicMs());
  }

  private LicenseException withAdvice(LicenseException expired) {
    boolean isTrial = license.isTrial() || name.kind() == Source.Kind.TRIAL;
    String message =
        "%s This machine's date is %s. Ask the vendor for a new license."
            .formatted(expired.getMessage(), Dates.dayText(clocks.now().wallMs()));
    return new LicenseException(
        expired.code(), isTrial ? message + " " + machine.describe() : message, expired.details());
  }

  private void keepRenewing() {
    while (!isClosed || !seats.isEmpty()) {
      try {
        double dueInMs = dueInMs();
        if (dueInMs <= 0) {
          if (seats.stream().anyMatch(seat -> seat.end().isEmpty())) {
            beforeRenewal.run();
          }
          transact(List.of());
        } else if (wakeUps.tryAcquire((long) Math.ceil(dueInMs), TimeUnit.MILLISECONDS)) {
          wakeUps.drainPermits();
        }
      } catch (InterruptedException ignored) {
        continue;
      }
    }
  }

  /** Infinite without seats. */
  private double dueInMs() {
    double dueInMs = Double.POSITIVE_INFINITY;
    for (LocalSeat seat : seats) {
      if (seat.end().isPresent() || written.edition != license) {
        return 0;
      }
      dueInMs = Math.min(dueInMs, Math.min(RENEWAL_MS - elapsedMs(written.end), leftMs(seat)));
    }
    return dueInMs;
  }

  /** The monotonic clock may miss a sleep, and the wall clock may be set back. */
  private double elapsedMs(Moment since) {
    Moment now = clocks.now();
    return Math.max(now.monotonicMs() - since.monotonicMs(), now.wallMs() - since.wallMs());
  }
}
