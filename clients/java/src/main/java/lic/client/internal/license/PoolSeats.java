package lic.client.internal.license;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The seats that some uses take of one pool. Shared seats count as their best packing, so the sum
 * never exceeds that of the servers.
 */
final class PoolSeats {
  /** The uses of one share. */
  private static final class Sharers {
    final int sharersMax;

    /** The number of uses with each amount, the largest amount first. */
    final Map<Long, Long> byAmount = new TreeMap<>(Comparator.reverseOrder());

    /** The number of uses with each spelling of the user. */
    final Map<String, Long> byUser = new HashMap<>();

    Sharers(int sharersMax) {
      this.sharersMax = sharersMax;
    }

    /** Each group of {@code sharersMax} uses takes the seats of its largest. */
    long seats() {
      long seats = 0;
      long packed = 0;
      for (var uses : byAmount.entrySet()) {
        seats += uses.getKey() * (groupsOf(packed + uses.getValue()) - groupsOf(packed));
        packed += uses.getValue();
      }
      return seats;
    }

    private long groupsOf(long uses) {
      return (uses + sharersMax - 1) / sharersMax;
    }
  }

  private final Map<String, Sharers> shares = new HashMap<>();
  private long unsharedSeats;
  private long sharedSeats;

  long seats() {
    return unsharedSeats + sharedSeats;
  }

  /** How many uses have the share of this one, and spell the user as it does. */
  long sharersOf(Use use) {
    Sharers sharers = shares.get(use.share());
    return sharers == null ? 0 : sharers.byUser.getOrDefault(use.user(), 0L);
  }

  /** Adds a use, or removes it with a sign of -1. */
  void count(Use use, int sign) {
    if (use.share() == null) {
      unsharedSeats += sign * use.amount();
      return;
    }
    Sharers sharers = shares.computeIfAbsent(use.share(), key -> new Sharers(use.sharersMax()));
    sharedSeats -= sharers.seats();
    addTo(sharers.byAmount, use.amount(), sign);
    addTo(sharers.byUser, use.user(), sign);
    sharedSeats += sharers.seats();
    if (sharers.byAmount.isEmpty()) {
      shares.remove(use.share());
    }
  }

  /** Adds all uses of another pool. */
  void addAll(PoolSeats other) {
    unsharedSeats += other.unsharedSeats;
    other.shares.forEach(
        (share, added) -> {
          Sharers sharers = shares.computeIfAbsent(share, key -> new Sharers(added.sharersMax));
          sharedSeats -= sharers.seats();
          added.byAmount.forEach((amount, uses) -> addTo(sharers.byAmount, amount, uses));
          added.byUser.forEach((user, uses) -> addTo(sharers.byUser, user, uses));
          sharedSeats += sharers.seats();
        });
  }

  private static <K> void addTo(Map<K, Long> counts, K key, long change) {
    if (counts.merge(key, change, Long::sum) == 0) {
      counts.remove(key);
    }
  }
}
