package lic.client.internal.local;

import lic.client.internal.json.JsonObject;

/**
 * What a store records of a license's time (clients/README.md).
 *
 * @param markMs the time of the last transaction
 * @param floorMs the mark without the jumps of the clock
 * @param usedMs the last time before the license's end at which a seat was held, or {@link #NEVER}
 * @param endedMs the license's end once a client has seen it pass, or {@link #NEVER}
 * @param jumpMs the clock's last jump during a trial, or 0
 */
record LicenseTime(
    double firstUseMs,
    double markMs,
    double floorMs,
    double usedMs,
    double endedMs,
    double jumpMs) {
  static final double NEVER = Double.NEGATIVE_INFINITY;

  /** Combines a store's two records, which may be empty. Null if both are. */
  static LicenseTime of(JsonObject shared, JsonObject ledger, double issuedAtMs) {
    if (!shared.has("markMs") && !ledger.has("markMs")) {
      return null;
    }
    return new LicenseTime(
        Math.min(
            shared.number("firstUseMs", Double.MAX_VALUE),
            ledger.number("firstUseMs", Double.MAX_VALUE)),
        Math.max(shared.number("markMs", NEVER), ledger.number("markMs", NEVER)),
        shared.number("floorMs", issuedAtMs),
        optional(shared, "usedMs", NEVER),
        optional(shared, "endedMs", NEVER),
        optional(shared, "jumpMs", 0));
  }

  LicenseTime after(double elapsedMs) {
    return at(firstUseMs, markMs + Math.floor(elapsedMs), floorMs + Math.floor(elapsedMs));
  }

  LicenseTime at(double firstUse, double mark, double floor) {
    return new LicenseTime(firstUse, mark, floor, usedMs, endedMs, jumpMs);
  }

  LicenseTime withUsed(double used) {
    return new LicenseTime(firstUseMs, markMs, floorMs, used, endedMs, jumpMs);
  }

  LicenseTime withEnded(double ended) {
    return new LicenseTime(firstUseMs, markMs, floorMs, usedMs, ended, jumpMs);
  }

  LicenseTime withJump(double jump) {
    return new LicenseTime(firstUseMs, markMs, floorMs, usedMs, endedMs, jump);
  }

  /** Writes these times into a shared record. */
  JsonObject into(JsonObject shared) {
    return shared
        .without("usedMs", "endedMs", "jumpMs")
        .with("firstUseMs", firstUseMs)
        .with("markMs", markMs)
        .with("floorMs", floorMs)
        .with("usedMs", usedMs == NEVER ? null : usedMs)
        .with("endedMs", endedMs == NEVER ? null : endedMs)
        .with("jumpMs", jumpMs == 0 ? null : jumpMs);
  }

  private static double optional(JsonObject json, String name, double otherwise) {
    return json.value(name) instanceof Number number ? number.doubleValue() : otherwise;
  }
}
