package lic.client.internal.license;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/**
 * The seats, tokens or units that a claim takes.
 *
 * @param pool for units, it also identifies the period
 * @param share uses of a pool with the same share use the same seats; null for none
 * @param sharersMax how many uses may share seats at a time
 */
public record Use(String pool, long amount, String share, int sharersMax) {
  /** Shared seats count as their best packing, so the sum never exceeds that of the servers. */
  static long seatsOf(List<Use> uses) {
    long seats = 0;
    var largestFirst = new ArrayList<Use>();
    for (Use use : uses) {
      if (use.share == null) {
        seats += use.amount;
      } else {
        largestFirst.add(use);
      }
    }
    if (largestFirst.size() > 1) {
      largestFirst.sort(Comparator.comparingLong(Use::amount).reversed());
    }
    // Each group of sharers takes the seats of its largest use.
    var sharers = new HashMap<String, Integer>();
    for (Use use : largestFirst) {
      int before = sharers.getOrDefault(use.share, 0);
      seats += before % use.sharersMax == 0 ? use.amount : 0;
      sharers.put(use.share, before + 1);
    }
    return seats;
  }
}
