package lic.client.internal.borrow;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Coverage;
import lic.client.internal.license.Dates;
import lic.client.internal.license.License;
import lic.client.internal.license.Tally;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.Verdict;
import lic.client.internal.license.VerifyingKey;

/**
 * A verified proof of borrowed seats. A server has signed it with a key that the licenses in it
 * name.
 */
record BorrowToken(
    String text, String id, String host, Claim.Given seats, String server, License license) {
  /**
   * The first label of a name that has a domain. A number is part of an address, which has no
   * domain.
   */
  private static final Pattern FIRST_LABEL = Pattern.compile("(?!\\d+\\.)[^.:]+(?=\\.)");

  private static final Set<String> FIELDS =
      Set.of(
          "licBorrow",
          "borrow",
          "feature",
          "version",
          "count",
          "user",
          "host",
          "sinceMs",
          "untilMs",
          "vendorData",
          "instance",
          "licenses",
          "server",
          "signature");

  /** A clock that is further past the end may just be wrong. */
  private static final double PLAUSIBLE_MS_MAX = Duration.ofDays(30).toMillis();

  /**
   * Verifies the signatures. Throws {@code BORROW_INVALID}, {@code LICENSE_INVALID}, {@code
   * BORROW_SIGNATURE}, and the errors of {@link License#verify}.
   */
  static BorrowToken verify(String text, Vendor vendor) {
    try {
      JsonObject json = JsonParser.object(text);
      json.whole("licBorrow", 1, 1);
      if (!FIELDS.containsAll(json.names())) {
        throw new MalformedException(
            "it has terms that this version of the product does not support");
      }
      json.whole("sinceMs");
      json.whole("untilMs");
      License license = licenseOf(String.join("\n", json.textsIfAny("licenses")), vendor);
      String server = json.text("server");
      if (!license.names(server)) {
        throw refusal("BORROW_SIGNATURE", "its license does not list the server that signed it");
      } else if (!VerifyingKey.parse(server)
          .verifies(JsonWriter.canonical(json.without("signature")), json.text("signature"))) {
        throw refusal("BORROW_SIGNATURE", "it was modified after it was signed");
      }
      return new BorrowToken(
          text, json.text("borrow"), json.text("host"), Claim.Given.read(json), server, license);
    } catch (MalformedException cause) {
      throw refusal("BORROW_INVALID", cause.getMessage());
    }
  }

  /**
   * Checks that the product may use the borrow on this host. Throws {@code BORROW_OTHER_HOST},
   * {@code LICENSE_REVOKED} or {@code NOT_COVERED}.
   */
  Verdict.Covered check(Vendor vendor, String here, Claim.Wanted wanted, double nowMs) {
    Optional<String> revocation = vendor.revocation(license, server);
    if (!isFor(here)) {
      throw new LicenseException(
          "BORROW_OTHER_HOST",
          "The seat was borrowed for host "
              + host
              + ", not "
              + here
              + ". Use the original host, or return the seat and borrow again when a server is"
              + " reachable.");
    } else if (revocation.isPresent()) {
      throw new LicenseException(
          "LICENSE_REVOKED",
          "The borrow can't be used: " + revocation.get() + ". Ask the vendor for a new license.");
    }
    Verdict verdict =
        Coverage.check(
            license.entitlements(),
            new Claim(Claim.Kind.BORROW, wanted, seats),
            nowMs,
            new Tally());
    if (verdict instanceof Verdict.NotCovered refusal) {
      throw refusal.toException(seats.feature());
    }
    return (Verdict.Covered) verdict;
  }

  /** Like {@link #check}, for a product that needs at least the wanted seats. */
  Verdict.Covered checkAtLeast(Vendor vendor, String here, Claim.Wanted wanted) {
    int countMax = Math.max(wanted.count(), seats.count());
    // A borrow never outlasts its license, so it is checked as of its start.
    return check(vendor, here, wanted.withCount(wanted.countMin(), countMax), seats.sinceMs());
  }

  /** Case and domain are ignored, because macOS changes both with the network. */
  boolean isFor(String otherHost) {
    return withoutDomain(host).equalsIgnoreCase(withoutDomain(otherHost));
  }

  /** The next mark. It ignores an implausible clock, which would end the borrow permanently. */
  double advance(double markMs, double wallMs) {
    return wallMs > seats.untilMs() + PLAUSIBLE_MS_MAX ? markMs : Math.max(markMs, wallMs);
  }

  /** The end that a token claims, whoever has signed it. Infinite if it can't be read. */
  static double claimedUntilMs(String text) {
    try {
      return JsonParser.object(text).number("untilMs");
    } catch (MalformedException cause) {
      return Double.POSITIVE_INFINITY;
    }
  }

  Instant until() {
    return Dates.instant(seats.untilMs());
  }

  /** An error about this borrow. */
  LicenseException error(String code, String format) {
    Map<String, Object> details =
        Map.of("feature", seats.feature(), "host", host, "untilMs", (long) seats.untilMs());
    return new LicenseException(code, format.formatted(seats.feature(), until()), details);
  }

  private static License licenseOf(String text, Vendor vendor) {
    try {
      return License.verify(text, vendor.keys());
    } catch (MalformedException cause) {
      throw refusal("LICENSE_INVALID", "its license is invalid: " + cause.getMessage());
    }
  }

  private static String withoutDomain(String name) {
    Matcher label = FIRST_LABEL.matcher(name);
    return label.lookingAt() ? label.group() : name;
  }

  private static LicenseException refusal(String code, String why) {
    return new LicenseException(
        code, "The borrow can't be used: " + why + ". Borrow again when a server is reachable.");
  }
}
