package lic.client;

import java.time.Duration;
import java.util.Map;
import lic.client.internal.license.Claim;

/**
 * Checks arguments against the limits of the protocol. All methods throw {@code INVALID_ARGUMENT}.
 */
final class Arguments {
  static final int NAME_CHARS_MAX = 128;
  static final int LABEL_CHARS_MAX = 256;
  static final int FEATURES_MAX = 32;
  static final Duration WAIT_MAX = Duration.ofDays(1);
  static final Duration BORROW_MAX = Duration.ofDays(366);

  private Arguments() {}

  static void check(boolean isValid, String argument, String expected) {
    if (!isValid) {
      throw invalid(argument, expected);
    }
  }

  static LicenseException invalid(String argument, String expected) {
    return new LicenseException(
        "INVALID_ARGUMENT",
        "\"" + argument + "\" must be " + expected + ".",
        Map.of("argument", argument));
  }

  static <T> T given(String argument, T value) {
    check(value != null, argument, "given, not null");
    return value;
  }

  static String name(String argument, String value) {
    check(
        value != null && !value.isEmpty() && value.length() <= NAME_CHARS_MAX,
        argument,
        "a text of 1 to " + NAME_CHARS_MAX + " characters");
    return value;
  }

  static int count(String argument, int value) {
    check(value >= 1 && value <= Claim.COUNT_MAX, argument, "from 1 to " + Claim.COUNT_MAX);
    return value;
  }

  static Duration duration(String argument, Duration value, long minMs, Duration max) {
    boolean isValid =
        value != null
            && value.compareTo(Duration.ofMillis(minMs)) >= 0
            && value.compareTo(max) <= 0;
    check(isValid, argument, "from " + minMs + " ms to " + max.toHours() + " hours");
    return value;
  }
}
