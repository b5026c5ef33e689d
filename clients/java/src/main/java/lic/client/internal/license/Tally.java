package lic.client.internal.license;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The seats and units that one client has. No operation depends on the number of its grants. */
public final class Tally {
  /**
   * A pool with one more use.
   *
   * @param seats what all uses take
   * @param added how many of these seats the new use adds
   * @param sharers the uses with its share and its spelling of the user, including itself
   */
  record Outcome(long seats, long added, long sharers) {}

  /**
   * Requests that name a user are counted apart. The servers may know the session under the name of
   * a personal key, and so let any of these users share its seats.
   */
  private record Account(String pool, boolean hasUser) {
    static Account of(Use use) {
      return new Account(use.pool(), !use.user().isEmpty());
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Account that && pool.equals(that.pool) && hasUser == that.hasUser;
    }

    @Override
    public int hashCode() {
      return pool.hashCode() ^ Boolean.hashCode(hasUser);
    }
  }

  private final Map<Account, PoolSeats> accounts = new LinkedHashMap<>();

  /**
   * The common seats of a pool, which is first in the key, and of those that it has replaced. They
   * are kept up to date, because adding them up takes time for each user.
   */
  private final Map<List<Account>, PoolSeats> merges = new HashMap<>();

  /** Counts a use. */
  public void add(Use use) {
    count(use, 1);
  }

  /** Takes back a use that was added. */
  public void remove(Use use) {
    count(use, -1);
  }

  /** Changes no count. {@code isReplaced} selects other pools whose uses count for this one. */
  Outcome with(Use use, Predicate<String> isReplaced) {
    Account own = Account.of(use);
    var counted = new ArrayList<>(List.of(own));
    for (Account other : accounts.keySet()) {
      if (other.hasUser == own.hasUser && !other.equals(own) && isReplaced.test(other.pool)) {
        counted.add(other);
      }
    }
    PoolSeats pool =
        counted.size() == 1 ? seatsOf(own) : merges.computeIfAbsent(counted, this::merged);
    long before = pool.seats();
    pool.count(use, 1);
    var outcome = new Outcome(pool.seats(), pool.seats() - before, pool.sharersOf(use));
    pool.count(use, -1);
    return outcome;
  }

  private PoolSeats seatsOf(Account account) {
    return accounts.getOrDefault(account, new PoolSeats());
  }

  private PoolSeats merged(List<Account> parts) {
    var merged = new PoolSeats();
    parts.forEach(part -> merged.addAll(seatsOf(part)));
    return merged;
  }

  private void count(Use use, int sign) {
    Account account = Account.of(use);
    PoolSeats pool = accounts.computeIfAbsent(account, absent -> new PoolSeats());
    pool.count(use, sign);
    merges.forEach(
        (parts, merged) -> {
          if (parts.contains(account)) {
            merged.count(use, sign);
          }
        });
    if (pool.seats() == 0) {
      accounts.remove(account);
      merges.keySet().removeIf(parts -> parts.indexOf(account) > 0);
    }
  }
}
