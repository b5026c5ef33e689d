package lic.client.internal.session;

import java.util.Map;
import lic.client.LicenseException;
import lic.client.SeatLostException;
import lic.client.internal.wire.Body;

/** The errors with which the client itself ends a call. */
final class CallErrors {
  private CallErrors() {}

  static LicenseException waitOver(Call call) {
    String feature = call.wanted.get(0).feature();
    String message = "No seat of \"" + feature + "\" became free in time.";
    return new LicenseException("WAIT_OVER", message, Map.of("feature", feature));
  }

  static LicenseException grantEnded(Holding ended) {
    String feature = ended.claim().wanted().feature();
    String reason = ended.end().code();
    String message = "The seat of \"%s\" ended before the checkout completed: %s.";
    return new SeatLostException(
        "GRANT_ENDED", message.formatted(feature, reason), feature, reason);
  }

  static LicenseException upgradeRequired() {
    return new LicenseException(
        "UPGRADE_REQUIRED",
        "The license servers do not support a user or project for each request. Ask the"
            + " administrator to upgrade the servers and finalize the upgrade.");
  }

  static LicenseException denied(Body.Denied denial) {
    return new LicenseException(denial.code(), denial.message(), denial.details().toMap());
  }

  /** The same error, whose message begins with the advice. */
  static LicenseException withAdvice(String advice, LicenseException error) {
    return new LicenseException(
        error.code(), advice + error.getMessage(), error.details(), error.getCause());
  }
}
