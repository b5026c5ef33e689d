package lic.client.internal.local;

import java.util.Objects;
import lic.client.internal.license.Dates;
import lic.client.internal.license.LocalLicense;

/**
 * Determines the time of a transaction (clients/README.md, packages/core/vectors/local-time.json).
 */
record LicenseClock(LocalLicense license, double wallMs) {
  /** {@code next} is what the transaction stores if it writes. */
  record Reading(double atMs, double firstUseMs, boolean isSetBack, LicenseTime next) {}

  /** A corrected clock may be this far behind an earlier correct reading. */
  private static final double DRIFT_MS_MAX = 3_600_000;

  /** {@code own} is the record that the client wrote last, advanced to now. Both may be null. */
  Reading read(LicenseTime own, LicenseTime stored) {
    LicenseTime last = latest(own, stored);
    LicenseTime next = advance(last);
    double atMs = next.markMs();
    double endMs = endMs(next);
    if (atMs < endMs) {
      boolean isSetBack = Double.isFinite(endMs) && atMs - wallMs > Dates.DAY_MS;
      return new Reading(atMs, next.firstUseMs(), isSetBack, next.withUsed(atMs));
    }
    // The clock may be wrong, so a later time is recorded only if seats can still be granted.
    boolean hasPermanent = license.from(next.firstUseMs()).endsMs().anyMatch(Double::isInfinite);
    LicenseTime kept = hasPermanent ? next : Objects.requireNonNullElse(stored, last);
    return new Reading(
        atMs,
        next.firstUseMs(),
        false,
        kept.withUsed(last.usedMs()).withEnded(Math.max(next.endedMs(), endMs)).withJump(0));
  }

  /** The record to begin from, with its last use. */
  private LicenseTime latest(LicenseTime own, LicenseTime stored) {
    if (own != null && stored == null) {
      return withLastUse(own);
    } else if (own != null
        && own.firstUseMs() == stored.firstUseMs()
        && own.markMs() > stored.markMs()) {
      return withLastUse(own.withEnded(Math.max(own.endedMs(), stored.endedMs())));
    }
    double startMs = Math.max(wallMs, license.issuedAtMs());
    LicenseTime last =
        stored != null
            ? stored
            : new LicenseTime(
                startMs, startMs, license.issuedAtMs(), license.issuedAtMs(), LicenseTime.NEVER, 0);
    return last.markMs() < endMs(last) ? last.withUsed(last.markMs()) : withLastUse(last);
  }

  /** Clients up to 0.4.0 don't record the last use, so it is estimated in the user's favour. */
  private LicenseTime withLastUse(LicenseTime time) {
    double estimateMs =
        license.isTrial() ? Math.max(time.floorMs(), time.firstUseMs()) : time.firstUseMs();
    return time.usedMs() == LicenseTime.NEVER ? time.withUsed(estimateMs) : time;
  }

  /** Forgets an end that was seen if the clock is back before it, but not behind the last use. */
  private LicenseTime advance(LicenseTime last) {
    double endMs = endMs(last);
    if (wallMs >= endMs || Math.max(last.markMs(), last.endedMs()) < endMs) {
      return follow(last);
    } else if (wallMs < last.usedMs() - DRIFT_MS_MAX) {
      return last.at(last.firstUseMs(), Math.max(last.markMs(), endMs), last.floorMs());
    }
    return follow(
        last.at(last.firstUseMs(), last.usedMs(), Math.min(last.floorMs(), last.usedMs()))
            .withEnded(LicenseTime.NEVER)
            .withJump(0));
  }

  private LicenseTime follow(LicenseTime last) {
    double stepMs = wallMs - last.markMs();
    LicenseTime next;
    if (Math.abs(stepMs) <= Dates.DAY_MS) {
      next = last.after(Math.max(stepMs, 0));
    } else if (license.isTrial()) {
      next = wallMs < license.issuedAtMs() - Dates.DAY_MS ? last : trialAfterJump(last, stepMs);
    } else {
      double markMs = Math.max(wallMs, last.floorMs());
      next = last.at(Math.min(last.firstUseMs(), markMs), markMs, last.floorMs());
    }
    return license.isTrial() ? next.at(next.firstUseMs(), next.markMs(), next.markMs()) : next;
  }

  /**
   * A jump back moves the first use, so that the trial keeps the days that have passed. A clock
   * that returns from its last jump undoes that jump instead.
   */
  private LicenseTime trialAfterJump(LicenseTime last, double stepMs) {
    double netMs = stepMs + last.jumpMs();
    return netMs >= -DRIFT_MS_MAX && netMs < Math.abs(last.jumpMs()) / 2
        ? last.at(last.firstUseMs() - Math.min(last.jumpMs(), 0), wallMs, wallMs).withJump(0)
        : last.at(last.firstUseMs() + Math.min(stepMs, 0), wallMs, wallMs).withJump(stepMs);
  }

  private double endMs(LicenseTime time) {
    return license
        .from(time.firstUseMs())
        .endsMs()
        .filter(Double::isFinite)
        .max()
        .orElse(Double.POSITIVE_INFINITY);
  }
}
