package lic.client.internal.borrow;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.Verdict;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/** The seats that a client has from borrows. */
public final class OpenBorrows {
  private final Vendor vendor;
  private final String host;
  private final Clocks clocks;
  private final Threads threads;

  private final Set<BorrowedSeat> open = ConcurrentHashMap.newKeySet();

  /**
   * The seats of checkouts that no server could decide. Together they are at most the borrowed
   * seats.
   */
  private final List<BorrowedSeat> taken = new ArrayList<>();

  private volatile boolean isClosed;

  /** For borrows of this vendor and host. */
  public OpenBorrows(Vendor vendor, String host, Clocks clocks, Threads threads) {
    this.vendor = vendor;
    this.host = host;
    this.clocks = clocks;
    this.threads = threads;
  }

  /** All seats of the borrow in a file. */
  public Seat open(Path path, Claim.Wanted wanted) {
    return keep(BorrowedSeat.open(path, wanted, vendor, host, clocks, threads));
  }

  /**
   * Whether the file has a borrow with enough seats left. Records an expiry, whatever the feature.
   */
  public synchronized boolean canServe(Path path, Claim.Wanted wanted) {
    return prepare(path, wanted) != null;
  }

  /** Empty if the borrow can't serve the request. */
  public synchronized Optional<LicensedSeat> take(Path path, Claim.Wanted wanted) {
    BorrowedSeat seat = prepare(path, wanted);
    try {
      if (seat != null) {
        seat.start(path);
        taken.add(seat);
      }
    } catch (LicenseException unusable) {
      return Optional.empty();
    }
    return Optional.ofNullable(seat).map(this::keep);
  }

  /** Ends all seats, and returns the waits for their last writes. The borrows stay. */
  public List<Runnable> beginClose() {
    isClosed = true;
    return open.stream().map(BorrowedSeat::beginClose).toList();
  }

  private BorrowedSeat keep(BorrowedSeat seat) {
    open.add(seat);
    seat.watch(ended -> open.remove(seat));
    if (isClosed) {
      seat.close();
      throw Engine.closed();
    }
    return seat;
  }

  /** A seat that is not started, or null. */
  private BorrowedSeat prepare(Path path, Claim.Wanted wanted) {
    BorrowFile file = BorrowFile.at(path);
    try {
      if (!(file.load() instanceof StoredBorrow.Usable stored)
          || stored.markMs() >= BorrowToken.claimedUntilMs(stored.token())) {
        return null;
      }
      BorrowToken token = BorrowToken.verify(stored.token(), vendor);
      double wallMs = clocks.now().wallMs();
      if (wallMs >= token.seats().untilMs()) {
        file.mark(token.text(), token.advance(stored.markMs(), wallMs));
        return null;
      }
      Verdict.Covered terms = token.checkAtLeast(vendor, host, wanted);
      int count = Math.min(wanted.count(), freeOf(token));
      return count < wanted.countMin()
          ? null
          : new BorrowedSeat(file, token, terms, clocks, threads, stored.markMs(), count);
    } catch (LicenseException unusable) {
      return null;
    }
  }

  private int freeOf(BorrowToken token) {
    taken.removeIf(seat -> !seat.holds());
    return token.seats().count()
        - taken.stream()
            .filter(seat -> seat.borrowId().equals(token.id()))
            .mapToInt(Seat::count)
            .sum();
  }
}
