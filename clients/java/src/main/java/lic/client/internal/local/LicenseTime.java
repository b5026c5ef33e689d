package lic.client.internal.local;

import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Entitlements;
import lic.client.internal.license.LocalLicense;

/**
 * The time of a local license, as packages/core/vectors/local-time.json defines it.
 *
 * @param firstUseMs infinite before the first use
 * @param markMs the latest time that was seen
 * @param floorMs no correction of the clock lowers the mark below this
 */
record LicenseTime(double firstUseMs, double markMs, double floorMs) {
  /** The time of a transaction. */
  record Reading(LicenseTime time, boolean isRecorded, boolean isSetBack) {}

  private static final double MONTH_MS = 30 * Dates.DAY_MS;

  /** Absent fields have no effect on {@link #read}. */
  static LicenseTime of(JsonObject json) {
    return new LicenseTime(
        json.number("firstUseMs", Double.POSITIVE_INFINITY),
        json.number("markMs", 0),
        json.number("floorMs", 0));
  }

  LicenseTime after(double elapsedMs) {
    return new LicenseTime(
        firstUseMs, markMs + Math.floor(elapsedMs), floorMs + Math.floor(elapsedMs));
  }

  /** Combines the client's own time with the store's records and the wall clock. */
  Reading read(
      LocalLicense license, JsonObject sharedRecord, JsonObject ledgerRecord, double wallMs) {
    LicenseTime shared = of(sharedRecord);
    LicenseTime ledger = of(ledgerRecord.without("floorMs"));
    double first = Math.min(firstUseMs, Math.min(shared.firstUseMs, ledger.firstUseMs));
    first = Double.isFinite(first) ? first : Math.max(wallMs, markMs);
    double floor = Math.max(Math.max(floorMs, shared.floorMs), license.isTrial() ? first : 0);
    double mark = Math.max(Math.max(markMs, floor), Math.max(shared.markMs, ledger.markMs));
    Entitlements licensed = license.from(first);
    double lastEnd =
        licensed.endsMs().filter(Double::isFinite).max().orElse(Double.NEGATIVE_INFINITY);
    if (lastEnd <= mark && mark <= lastEnd + MONTH_MS) {
      floor = mark;
    }
    if (Math.abs(wallMs - mark) > (license.isTrial() ? MONTH_MS : Dates.DAY_MS)) {
      mark = Math.max(wallMs, floor);
    } else if (wallMs > mark) {
      floor += wallMs - mark;
      mark = wallMs;
    }
    return new Reading(
        new LicenseTime(Math.min(first, mark), mark, floor),
        mark <= lastEnd + MONTH_MS || licensed.endsMs().anyMatch(Double::isInfinite),
        mark > wallMs + Dates.DAY_MS && mark < lastEnd);
  }
}
