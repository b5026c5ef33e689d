package lic.client.internal.borrow;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import lic.client.LicenseException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.Verdict;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Threads;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;

/** Borrowed seats in use, without a server (guarantee L7 Borrowed seats). */
public final class BorrowedSeat extends LicensedSeat {
  /** How often the latest time is saved. A crash loses at most this much of the time in use. */
  private static final double MARK_EVERY_MS = 60_000;

  private static final End EXPIRED = new End("expired", "The borrow has expired.");
  private static final End FAR_FUTURE =
      new End("expired", "Either the borrow has expired, or the clock is wrong.");
  static final End RETURNED = new End("checkedIn", "The borrow was returned.");

  private final BorrowFile file;
  private final BorrowToken token;
  private final Verdict.Covered terms;
  private final Clocks clocks;
  private final int count;

  /**
   * Added to the monotonic clock, this gives the stored mark plus the time since the borrow was
   * opened.
   */
  private final double markOffsetMs;

  private final CompletableFuture<End> end = new CompletableFuture<>();
  private final CountDownLatch isOver = new CountDownLatch(1);
  private final CountDownLatch isMarked = new CountDownLatch(1);

  BorrowedSeat(
      BorrowFile file,
      BorrowToken token,
      Verdict.Covered terms,
      Clocks clocks,
      Threads threads,
      double markMs,
      int count) {
    super(threads);
    this.file = file;
    this.token = token;
    this.terms = terms;
    this.clocks = clocks;
    this.count = count;
    Moment now = clocks.now();
    markOffsetMs =
        token.advance(Math.max(markMs, token.seats().sinceMs()), now.wallMs()) - now.monotonicMs();
  }

  /** Verifies the borrow in a file, which must have at least the wanted seats. */
  public static BorrowedSeat open(
      Path path, Claim.Wanted wanted, Vendor vendor, String host, Clocks clocks, Threads threads) {
    BorrowFile file = BorrowFile.at(path);
    if (!(file.load() instanceof StoredBorrow.Usable stored)) {
      throw unknown(path);
    }
    BorrowToken token = BorrowToken.verify(stored.token(), vendor);
    Verdict.Covered terms = token.checkAtLeast(vendor, host, wanted);
    var seat =
        new BorrowedSeat(
            file, token, terms, clocks, threads, stored.markMs(), token.seats().count());
    seat.start(path);
    return seat;
  }

  @Override
  protected Claim.Given seats() {
    return token.seats();
  }

  @Override
  public int count() {
    return count;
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
    Moment now = clocks.now();
    if (!end.isDone() && markMs(now) >= token.seats().untilMs()) {
      end(EXPIRED);
      // Immediately, since the product may exit next.
      mark();
    } else if (now.wallMs() >= token.seats().untilMs()) {
      end(FAR_FUTURE);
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
    return markMs(clocks.now()) >= terms.expiresAtMs();
  }

  @Override
  public Optional<Instant> borrowedUntil() {
    return Optional.of(token.until());
  }

  @Override
  public void watch(Consumer<State> watcher) {
    end.thenRun(() -> watcher.accept(State.ENDED));
  }

  @Override
  public void close() {
    beginClose().run();
  }

  /** Ends the seat. Returns the wait for its thread to save the latest time. */
  Runnable beginClose() {
    end(End.CHECKED_IN);
    return threads.disk().begin(isMarked);
  }

  String borrowId() {
    return token.id();
  }

  void start(Path path) {
    synchronized (file) {
      End why = end().orElse(null);
      if (why != null) {
        throw over(why);
      }
      mark();
      if (end.isDone()) {
        throw unknown(path);
      }
      threads.start("lic-borrow", () -> Threads.despiteFullHeap(this::keepMarking));
      file.users.add(this);
    }
  }

  /** Saves the time now and then, and so also notices a return by another process. */
  private void keepMarking() {
    while (holds()) {
      try {
        double leftMs = token.seats().untilMs() - markMs(clocks.now());
        if (!isOver.await(
            (long) Math.ceil(Math.min(MARK_EVERY_MS, leftMs)), TimeUnit.MILLISECONDS)) {
          mark();
        }
      } catch (InterruptedException cause) {
        continue;
      }
    }
    if (end.getNow(null) == End.CHECKED_IN || end.getNow(null) == FAR_FUTURE) {
      mark();
    }
    isMarked.countDown();
  }

  /** A disk that fails must not cost the borrow. The next mark tries again. */
  private void mark() {
    // The expiry is final, even if the wall clock is set back afterwards.
    double markMs =
        end.getNow(null) == EXPIRED ? token.seats().untilMs() : Math.floor(markMs(clocks.now()));
    try {
      if (!file.mark(token.text(), markMs)) {
        end(RETURNED);
      }
    } catch (LicenseException failed) {
      return;
    }
  }

  private double markMs(Moment now) {
    return token.advance(now.monotonicMs() + markOffsetMs, now.wallMs());
  }

  private LicenseException over(End why) {
    String cause =
        why == EXPIRED
            ? "expired at %s. Borrow"
            : "expires at %s, and this machine's date is "
                + Dates.dayText(clocks.now().wallMs())
                + ". "
                + why.note()
                + " Correct the clock, or borrow";
    return token.error(
        "BORROW_OVER",
        "The borrow of \"%s\" " + cause + " again while a license server is reachable.");
  }

  private static LicenseException unknown(Path path) {
    return new LicenseException(
        "BORROW_UNKNOWN",
        FileNames.text(path)
            + " has no usable borrow. Borrow while a license server is reachable.");
  }
}
