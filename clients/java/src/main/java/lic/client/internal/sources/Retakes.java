package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.RetakenSeat;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;

/** A client's seats with the option {@code retake}. Each attempt has a thread. */
public final class Retakes {
  private final Set<RetakenSeat> open = ConcurrentHashMap.newKeySet();
  private final Threads threads;

  /** Starts no thread before a seat is reclaimed. */
  public Retakes(Threads threads) {
    this.threads = threads;
  }

  /** Checks out seats that are taken again, each on its own. */
  public List<LicensedSeat> checkout(Sources sources, SeatSource.Order order) {
    var seats = new ArrayList<LicensedSeat>();
    for (LicensedSeat first : sources.checkout(order)) {
      Claim.Wanted wanted =
          order.wanted().get(seats.size()).withCount(first.count(), first.count());
      var again = new SeatSource.Order(List.of(wanted), 0, null, order.orBorrowed());
      var seat = new RetakenSeat(first, attempts(sources, again), sources::isActivated, threads);
      open.add(seat);
      seat.watch(
          state -> {
            if (state == Seat.State.ENDED) {
              open.remove(seat);
            }
          });
      seats.add(seat);
    }
    return seats;
  }

  /** Ends all attempts. */
  public void close() {
    for (RetakenSeat seat : open) {
      seat.stop();
    }
  }

  private RetakenSeat.Attempts attempts(Sources sources, SeatSource.Order order) {
    return (afterMs, granted, failed) -> {
      Runnable attempt =
          () -> {
            try {
              Thread.sleep(afterMs);
              granted.accept(checkoutOnceRefreshed(sources, order));
            } catch (InterruptedException cause) {
              failed.accept(Engine.cancelled());
            } catch (LicenseException cause) {
              failed.accept(cause);
            }
          };
      return threads.start("lic-retake", () -> Threads.despiteFullHeap(attempt))::interrupt;
    };
  }

  /** {@code EXPIRED} is not final while the vendor may still refresh an expired activation. */
  private static LicensedSeat checkoutOnceRefreshed(Sources sources, SeatSource.Order order)
      throws InterruptedException {
    while (true) {
      // Another process may replace these records just after they have denied the checkout.
      List<ActivationRecord> expired = sources.expired();
      try {
        return sources.checkout(order).get(0);
      } catch (LicenseException cause) {
        if (!cause.code().equals("EXPIRED")
            || expired.stream().noneMatch(one -> sources.activations().mayBeRefreshed(one))) {
          throw cause;
        }
      }
      Thread.sleep(RetakenSeat.RETRY_MS);
    }
  }
}
