package lic.client.internal.license;

import java.util.List;
import lic.client.internal.json.JsonObject;

/**
 * The seats or units of one version of a feature, from all license files.
 *
 * @param terms the entry of the first file; the others differ only in their counts and dates
 */
record Pool(String key, JsonObject terms, List<Part> parts) {
  /** What one license file adds to a pool. {@code endsAtMs} includes the grace period. */
  record Part(
      JsonObject file,
      double seats,
      double overdraft,
      double startsAtMs,
      double expiresAtMs,
      double endsAtMs) {}

  static String keyOf(String feature, String version) {
    return feature + " " + Versions.normalized(version);
  }

  String name() {
    return terms.text("name");
  }

  /** The first of the parts that last longest. */
  Part lastPart() {
    Part last = parts.get(0);
    for (Part part : parts) {
      last = part.endsAtMs > last.endsAtMs ? part : last;
    }
    return last;
  }

  double expiresAtMs() {
    double latestMs = Double.NEGATIVE_INFINITY;
    for (Part part : parts) {
      latestMs = Math.max(latestMs, part.expiresAtMs);
    }
    return latestMs;
  }

  /**
   * The highest count at any one time from {@code fromMs} on. A clock may be behind, so a later
   * start counts too.
   */
  double mostAtOnce(double fromMs, boolean withOverdraft) {
    double most = 0;
    for (Part start : parts) {
      double atMs = Math.max(fromMs, start.startsAtMs);
      double count = 0;
      for (Part part : parts) {
        if (part.startsAtMs <= atMs && atMs < part.endsAtMs) {
          count += part.seats + (withOverdraft ? part.overdraft : 0);
        }
      }
      most = Math.max(most, count);
    }
    return most;
  }
}
