package lic.client.internal.sources;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.runtime.Options;

/** Tells the user what to do (docs/reference/activation.md, Advice in errors). */
final class Advice {
  private Advice() {}

  static String onKey(Options options) {
    return "If you have a license key, enter it in the product. If all its activation slots are in"
        + " use, release a machine on "
        + (options.activation() == null
            ? "the vendor's customer page."
            : "the customer page at " + options.activation() + ".");
  }

  /** Returns the error of a call without any source. */
  static LicenseException notConfigured(Options options) {
    LicenseException error = options.places().notConfigured(options.localLicenses());
    String advice = "This product is not activated. " + onKey(options) + " ";
    return options.activation() == null ? error : reworded(error, advice + error.getMessage());
  }

  /** Returns what a product with activation reports if the most telling error is EXPIRED. */
  static LicenseException onExpiry(
      FailedSource best, List<FailedSource> tried, Activations activations, Options options) {
    Optional<ActivationRecord> ended =
        activations.expired().stream()
            .filter(one -> one.isUsable() && one.denialIn(tried).isPresent())
            .min(Comparator.comparing(one -> activations.attempts.read(one).isRefused()));
    if (ended.isEmpty()) {
      return best.name().kind() == Source.Kind.TRIAL
          ? reworded(best.error(), best.error().getMessage() + " " + onKey(options))
          : best.error();
    }
    LicenseException error = ended.get().denialIn(tried).orElseThrow();
    JsonObject attempt = activations.attempts.read(ended.get()).fields();
    String message =
        "This machine's license file expired on %s, and could not be refreshed. %s%s"
            .formatted(
                Dates.dayText(ended.get().timeMs("fileEndsAtMs") - 1),
                attempt.has("code", "ACTIVATION_UNAVAILABLE") ? "Go online, and try again. " : "",
                attempt.text("message", ""));
    return attempt.has("code") ? reworded(error, message) : error;
  }

  private static LicenseException reworded(LicenseException error, String message) {
    return new LicenseException(error.code(), message, error.details());
  }
}
