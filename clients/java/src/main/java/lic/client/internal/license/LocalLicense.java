package lic.client.internal.license;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;

/** A verified license without servers (docs/reference/local-licenses.md). */
public record LocalLicense(JsonObject file) {
  private static final Set<String> TERMS =
      Set.of(
          "name",
          "version",
          "count",
          "suite",
          "partOf",
          "startsAt",
          "expiresAt",
          "days",
          "graceDays",
          "supportedUntil",
          "vendorData");

  /** Throws {@code LICENSE_TERM_UNSUPPORTED} for a term that needs the servers' ledger. */
  public void checkTerms() {
    for (JsonObject feature : file.objects("features")) {
      for (String term : feature.names()) {
        if (!TERMS.contains(term)) {
          throw new LicenseException(
              "LICENSE_TERM_UNSUPPORTED",
              "\"%s\" has the term \"%s\", which this product supports only with license servers. Ask the vendor for another license."
                  .formatted(feature.text("name"), term),
              Map.of("feature", feature.text("name"), "term", term));
        }
      }
    }
  }

  /** The vendor and the id, which a renewal keeps. */
  public String key() {
    return file.text("vendor") + " " + file.text("id");
  }

  /** When the vendor has signed it. */
  public double issuedAtMs() {
    return Dates.startMs(file.text("issuedAt"));
  }

  /** Whether an expiry depends on the first use. */
  public boolean isTrial() {
    return file.objects("features").stream().anyMatch(feature -> feature.has("days"));
  }

  /** What it allows if it was first used at this time. */
  public Entitlements from(double firstUseMs) {
    var dated = new ArrayList<JsonObject>();
    for (JsonObject feature : file.objects("features")) {
      double endMs = firstUseMs + feature.number("days", Double.POSITIVE_INFINITY) * Dates.DAY_MS;
      boolean isSooner = endMs < Dates.endMs(feature.text("expiresAt", null));
      dated.add(isSooner ? feature.with("expiresAt", Dates.instant(endMs).toString()) : feature);
    }
    return new Entitlements(List.of(file.with("features", dated)));
  }
}
