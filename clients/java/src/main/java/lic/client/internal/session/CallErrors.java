package lic.client.internal.session;

import java.util.Map;
import lic.client.LicenseException;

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
    return new LicenseException(
        "GRANT_ENDED",
        message.formatted(feature, reason),
        Map.of("feature", feature, "reason", reason));
  }

  /** The same error, whose message begins with the advice. */
  static LicenseException withAdvice(String advice, LicenseException error) {
    return new LicenseException(
        error.code(), advice + error.getMessage(), error.details(), error.getCause());
  }
}
