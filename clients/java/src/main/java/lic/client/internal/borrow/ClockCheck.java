package lic.client.internal.borrow;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import lic.client.ClockDifference;
import lic.client.LicenseException;

/**
 * How far this machine's clock is ahead of the servers' (guarantee C1 Covered grants). Their time
 * is not signed, so it never moves the end of a borrow.
 */
record ClockCheck(Duration ahead) {
  private static final Duration TOLERANCE = Duration.ofMinutes(10);

  /** Throws {@code CLOCK_AHEAD} if the difference would cost more than a tenth of a borrow. */
  void admit(Duration borrow) {
    if (ahead.compareTo(TOLERANCE) > 0 && ahead.compareTo(borrow.dividedBy(10)) > 0) {
      long minutes = Math.round(ahead.toSeconds() / 60.0);
      throw new LicenseException(
          "CLOCK_AHEAD",
          "This machine's clock is "
              + minutes / 60
              + " h "
              + minutes % 60
              + " min ahead of the license servers, so the borrow would expire early."
              + " Correct the clock and borrow again. If the clock is right, retry in ten minutes:"
              + " the servers may have just restarted after a long outage.",
          Map.of("aheadMs", ahead.toMillis()));
    }
  }

  /** What the user of a new borrow should know. */
  Optional<ClockDifference> report(BorrowToken token, double wallMs) {
    double leftMs = token.seats().untilMs() - Math.max(wallMs, token.seats().sinceMs());
    return ahead.abs().compareTo(TOLERANCE) > 0
        ? Optional.of(new ClockDifference(ahead, Duration.ofMillis((long) Math.max(0, leftMs))))
        : Optional.empty();
  }
}
