package lic.client.internal.borrow;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.Verdict;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;

/** Borrowed seats in use, without a server (guarantee L7 Borrowed seats). */
public final class BorrowedSeat extends LicensedSeat {
  /**
   * How often the latest time is saved. A clock that is set back after a crash gains at most this.
   */
  private static final double MARK_EVERY_MS = 60_000;

  private static final End EXPIRED = new End("expired", "The borrow has expired.");
  static final End RETURNED = new End("checkedIn", "The borrow was returned.");

  private final BorrowFile file;
  private final BorrowToken token;
  private final Verdict.Covered terms;
  private final Clocks clocks;

  /**
   * Added to the monotonic clock, this gives the stored mark plus the time since the borrow was
   * opened.
   */
  private final double markOffsetMs;

  private final CompletableFuture<End> end = new CompletableFuture<>();
  private final CountDownLatch isOver = new CountDownLatch(1);
  private final Executor listeners = Threads.forListeners();

  private BorrowedSeat(
      BorrowFile file, BorrowToken token, Verdict.Covered terms, Clocks clocks, double markMs) {
    super(token.seats());
    this.file = file;
    this.token = token;
    this.terms = terms;
    this.clocks = clocks;
    markOffsetMs = Math.max(markMs, token.seats().sinceMs()) - clocks.now().monotonicMs();
  }

  /** Verifies the borrow in a file, which must have at least the wanted seats. */
  public static Seat open(
      Path path, Claim.Wanted wanted, Vendor vendor, String host, Clocks clocks) {
    BorrowFile file = BorrowFile.at(path);
    if (!(file.load() instanceof StoredBorrow.Usable stored)) {
      throw unknown(path);
    }
    BorrowToken token = BorrowToken.verify(stored.token(), vendor);
    int countMax = Math.max(wanted.count(), token.seats().count());
    var atLeast =
        new Claim.Wanted(
            wanted.feature(),
            wanted.version(),
            wanted.releasedAt(),
            null,
            null,
            countMax,
            wanted.countMin());
    // A borrow never outlasts its license, so it is checked as of its start.
    Verdict.Covered terms = token.check(vendor, host, atLeast, token.seats().sinceMs());
    var seat = new BorrowedSeat(file, token, terms, clocks, stored.markMs());
    seat.start(path);
    return seat;
  }

  @Override
  protected Verdict.Covered terms() {
    return terms;
  }

  @Override
  public State state() {
    return end().isPresent() ? State.ENDED : State.HOLDING;
  }

  @Override
  public Optional<End> end() {
    // The expiry is final, even if the wall clock is set back afterwards.
    if (nowMs() >= token.seats().untilMs()) {
      end(EXPIRED);
    }
    return Optional.ofNullable(end.getNow(null));
  }

  void end(End why) {
    end.complete(why);
    isOver.countDown();
    file.users.remove(this);
  }

  @Override
  public boolean inGrace() {
    return nowMs() >= terms.expiresAtMs();
  }

  @Override
  public boolean isOverdraft() {
    return false;
  }

  @Override
  public Optional<Instant> borrowedUntil() {
    return Optional.of(token.until());
  }

  @Override
  public void onChange(Consumer<State> listener) {
    Objects.requireNonNull(listener);
    end.thenRun(() -> listeners.execute(() -> listener.accept(State.ENDED)));
  }

  @Override
  public void active() {
    // No server watches a borrow, so it is never idle.
  }

  @Override
  public void close() {
    end(End.CHECKED_IN);
    markIfPossible();
  }

  private void start(Path path) {
    boolean hasExpired = !holds();
    synchronized (file) {
      if (!mark()) {
        throw unknown(path);
      } else if (hasExpired) {
        throw token.error(
            "BORROW_OVER",
            "The borrow of \"%s\" expired at %s. Borrow again while a license server can be"
                + " reached.");
      }
      file.users.add(this);
    }
    Threads.start("lic-borrow", this::watch);
  }

  /** Saves the time now and then, and so also notices a return by another process. */
  private void watch() {
    while (holds()) {
      try {
        isOver.await(
            (long) Math.ceil(Math.min(MARK_EVERY_MS, token.seats().untilMs() - nowMs())),
            TimeUnit.MILLISECONDS);
      } catch (InterruptedException cause) {
        continue;
      }
      // Whoever closes or returns the borrow writes the file last.
      if (end().orElse(EXPIRED) == EXPIRED) {
        markIfPossible();
      }
    }
  }

  /** A file that fails is tried again at the next time. */
  private void markIfPossible() {
    try {
      if (!mark()) {
        end(RETURNED);
      }
    } catch (LicenseException failed) {
      return;
    }
  }

  private boolean mark() {
    return file.mark(
        token.text(), end.getNow(null) == EXPIRED ? token.seats().untilMs() : Math.floor(nowMs()));
  }

  /** Setting the wall clock back does not extend a borrow. */
  private double nowMs() {
    Moment now = clocks.now();
    return Math.max(now.wallMs(), now.monotonicMs() + markOffsetMs);
  }

  private static LicenseException unknown(Path path) {
    return new LicenseException(
        "BORROW_UNKNOWN",
        path + " has no usable borrow. Borrow while a license server can be reached.");
  }
}
