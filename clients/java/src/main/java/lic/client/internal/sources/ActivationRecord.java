package lic.client.internal.sources;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.VendorService;
import lic.client.internal.site.FileNames;

/**
 * An answer of the vendor's service (docs/reference/activation.md, Records).
 *
 * @param directory null until it is saved
 */
record ActivationRecord(
    String text, JsonObject fields, LicenseChecks.Checked license, Path directory)
    implements Activated {
  private static final String ID = "[\\w.-]{1,128}";

  /** Whether an object has the fields of a record. The ids become parts of a file's name. */
  static boolean isWellFormed(JsonObject fields) {
    return hasCommonFields(fields)
        && Stream.of("license", "keyId", "hostId")
            .allMatch(name -> fields.value(name) instanceof String)
        && fields.text("keyId").matches(ID)
        && isWhole(fields.value("urgentAtMs"))
        && (!fields.has("fileEndsAtMs") || isWhole(fields.value("fileEndsAtMs")));
  }

  /** Whether an object has the fields that a hosted record has too. */
  static boolean hasCommonFields(JsonObject fields) {
    return Stream.of("licenseId", "licensee", "token")
            .allMatch(name -> fields.value(name) instanceof String)
        && fields.text("licenseId").matches(ID)
        && fields.text("token").matches("(?s).{1,1024}")
        && isWhole(fields.value("issuedAtMs"))
        && isWhole(fields.value("refreshAtMs"))
        && (!fields.has("paidUntilMs") || isWhole(fields.value("paidUntilMs")));
  }

  /** Whether a source has the name of a record's license. */
  static boolean isActivated(Source name) {
    return name.path()
        .filter(path -> FileNames.name(path).matches("activated-.*\\.lic"))
        .isPresent();
  }

  /** Returns the record as it is in a directory, where its license has a path. */
  ActivationRecord in(Path place) {
    var name = new Source(Source.Kind.FILE, Optional.of(place.resolve(fileName("lic"))));
    LicenseChecks.Checked named =
        license instanceof LicenseChecks.Usable one
            ? new LicenseChecks.Usable(name, one.text(), one.license(), one.addresses())
            : new FailedSource(name, ((FailedSource) license).error());
    return new ActivationRecord(text, fields, named, place);
  }

  String fileName(String extension) {
    return "activated-" + id() + "." + fields.text("keyId") + "." + extension;
  }

  /** The license is not verified here, since a rejected license still takes an activation slot. */
  @Override
  public List<String> features() {
    JsonObject file = VendorService.objectIn(fields.text("license"));
    return Activated.itemsIn(file, "features", JsonObject.class)
        .flatMap(entry -> Stream.concat(Stream.of(entry), membersOf(entry)))
        .filter(entry -> entry.value("name") instanceof String)
        .map(entry -> entry.text("name"))
        .distinct()
        .toList();
  }

  private static Stream<JsonObject> membersOf(JsonObject entry) {
    return Stream.of("suite", "tokens")
        .flatMap(field -> Activated.itemsIn(entry, field, JsonObject.class));
  }

  boolean isUsable() {
    return license instanceof LicenseChecks.Usable;
  }

  boolean isExpired(double nowMs) {
    return !isUsable() || nowMs >= timeMs("fileEndsAtMs");
  }

  boolean isDue(double nowMs) {
    return isExpired(nowMs) || nowMs >= timeMs("refreshAtMs");
  }

  /** Returns the error with which this record has failed a call as ended or unusable. */
  Optional<LicenseException> denialIn(List<FailedSource> tried) {
    return tried.stream()
        .filter(one -> one.name().equals(license.name()))
        .map(FailedSource::error)
        .filter(error -> !isUsable() || error.code().equals("EXPIRED"))
        .findFirst();
  }

  /** Whether this record has denied a call something that a purchase could add. */
  boolean lacksIn(List<FailedSource> tried) {
    return tried.stream()
        .filter(one -> one.name().equals(license.name()))
        .map(FailedSource::error)
        .anyMatch(
            error ->
                FailedSource.isNotLicensed(error)
                    || error.code().matches("NO_SEATS|COUNT_TOO_HIGH"));
  }

  /** Whether both licenses have the same features, apart from their dates. */
  boolean hasFeaturesOf(ActivationRecord other) {
    return undatedFeatures().equals(other.undatedFeatures());
  }

  private List<Map<String, Object>> undatedFeatures() {
    return license instanceof LicenseChecks.Usable usable
        ? usable.license().file().objectsIfAny("features").stream()
            .map(feature -> feature.without("startsAt", "expiresAt").toMap())
            .toList()
        : List.of();
  }

  private static boolean isWhole(Object value) {
    return value instanceof Number number
        && number.doubleValue() % 1 == 0
        && Math.abs(number.doubleValue()) <= JsonObject.WHOLE_MAX;
  }
}
