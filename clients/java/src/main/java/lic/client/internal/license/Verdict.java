package lic.client.internal.license;

import java.util.Map;
import lic.client.LicenseException;

/** Whether a license covers a claim. */
public sealed interface Verdict {
  /** The checks, in their order. */
  enum Reason {
    REQUEST,
    FEATURE,
    VERSION,
    RELEASE,
    EXPIRED,
    BORROW,
    COUNT
  }

  /**
   * All values are those of the license. {@code vendorData} and {@code takes} may be null, and
   * times infinite.
   *
   * @param validUntilMs from this time on, by the client's clock, nothing is held
   */
  record Covered(
      String licenseId,
      String licensee,
      String vendorData,
      double expiresAtMs,
      double validUntilMs,
      Claim.Takes takes,
      Use use)
      implements Verdict {}

  /** The first check that fails. */
  record NotCovered(Reason reason, String message) implements Verdict {
    /** The error for the product. */
    public LicenseException toException(String feature) {
      return new LicenseException(
          "NOT_COVERED",
          "The license does not cover what the server has granted. " + message,
          Map.of("reason", reason.name(), "feature", feature));
    }
  }
}
