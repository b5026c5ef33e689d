package lic.client.internal.sources;

import java.util.Optional;
import lic.client.LicenseException;
import lic.client.internal.runtime.HostedWays;
import lic.client.internal.servers.Address;

/**
 * Says why hosted seats can't be used. A {@code problem} is the error of the key's last request.
 */
final class HostedErrors {
  private HostedErrors() {}

  /** The error for the service's final refusal of a key. It is empty for any other problem. */
  static Optional<LicenseException> refusal(HostedKey key, LicenseException problem) {
    String message =
        switch (problem.code()) {
          case "LICENSE_KEY_UNKNOWN" ->
              "The vendor no longer knows %s: the license key has been replaced. Ask your administrator for the new key, and enter it."
                  .formatted(key.name());
          case "SALE_ENDED" ->
              "The hosted seats of " + key.name() + " have ended. " + problem.getMessage();
          default -> null;
        };
    return Optional.ofNullable(message).map(text -> new LicenseException(problem.code(), text));
  }

  /** The error for a key that has never had a record. */
  static LicenseException missingRecord(HostedKey key, Optional<LicenseException> problem) {
    return new LicenseException(
        problem.map(LicenseException::code).orElse("ACTIVATION_UNAVAILABLE"),
        "No hosted seats were found for "
            + key.name()
            + ". "
            + problem.map(LicenseException::getMessage).orElse("No request could be made."));
  }

  /**
   * Explains {@code NO_SERVER}.
   *
   * @param ways null for the customer's own servers
   * @param silence why the service has sent no record; empty if it has sent one
   */
  static LicenseException outage(
      HostedKey key, LicenseException cause, HostedWays ways, Optional<String> silence) {
    String message = "The hosted seats are out of reach. " + cause.getMessage();
    if (ways != null) {
      Optional<Address> refusing = ways.find(HostedWays.Outcome.REFUSED);
      if (refusing.isPresent()) {
        message = "The hosted server has refused " + key.name() + ", " + verdict(silence);
      }
      Optional<Address> inspected =
          ways.find(HostedWays.Outcome.SILENT).or(() -> refusing.filter(any -> silence.isEmpty()));
      message += inspected.map(HostedErrors::onInspection).orElse("") + ways.adviceOnProxies();
    }
    return new LicenseException(cause.code(), message, cause.details());
  }

  private static String verdict(Optional<String> silence) {
    return silence
        .map(why -> "and the vendor's service could not say why. " + why)
        .orElse(
            "although the vendor's service has not refused it. Try again in a minute, and tell the"
                + " vendor if this lasts.");
  }

  private static String onInspection(Address address) {
    return " A proxy that inspects TLS can't carry hosted seats: ask your administrator to exempt "
        + address.host().replaceFirst("^[A-Za-z\\d]{20}\\.", "")
        + " from inspection.";
  }
}
