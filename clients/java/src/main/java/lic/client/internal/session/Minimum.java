package lic.client.internal.session;

import java.util.TreeMap;

/** The smallest of a changing collection of numbers. */
final class Minimum {
  private final TreeMap<Double, Integer> counts = new TreeMap<>();

  /** Infinite without numbers. */
  double get() {
    return counts.isEmpty() ? Double.POSITIVE_INFINITY : counts.firstKey();
  }

  void add(double value) {
    counts.merge(value, 1, Integer::sum);
  }

  void remove(double value) {
    counts.computeIfPresent(value, (key, count) -> count == 1 ? null : count - 1);
  }
}
