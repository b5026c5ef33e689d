package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.SeatLostException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.site.FileNames;

/** A source with the reason why it can't be used. */
record FailedSource(Source name, LicenseException error, TrialUse trialUse)
    implements SeatSource, LicenseChecks.Checked {
  /** For a setting, a file or a local license. */
  FailedSource(Source name, LicenseException error) {
    this(
        name,
        error,
        switch (error.code()) {
          case "UNKNOWN_FEATURE", "VERSION_NOT_LICENSED", "RELEASE_NOT_COVERED" ->
              TrialUse.MAY_START;
          case "HOST_ID_MISMATCH", "LICENSE_SIGNATURE" ->
              ActivationRecord.isActivated(name) ? TrialUse.MAY_START : TrialUse.IF_BEGUN;
          case "NO_SEATS" -> TrialUse.NEVER;
          default -> TrialUse.IF_BEGUN;
        });
  }

  @Override
  public List<LicensedSeat> checkout(Order order) {
    throw error;
  }

  @Override
  public void connect() {
    throw error;
  }

  @Override
  public List<LicensedFeature> features() {
    throw error;
  }

  /**
   * The error that {@code report} gives for the most telling failure, with the list of all sources.
   */
  static LicenseException summary(
      List<FailedSource> tried, Function<FailedSource, LicenseException> report) {
    FailedSource best = tried.get(0);
    if (tried.size() == 1 && best.isServer()) {
      return best.error;
    }
    var list = new StringJoiner(", ", " Tried: ", ".");
    var sources = new ArrayList<Map<String, Object>>();
    for (FailedSource one : tried) {
      best =
          one.rank() > best.rank() || one.rank() == best.rank() && one.kindRank() > best.kindRank()
              ? one
              : best;
      list.add(one.name + " (" + one.error.code() + ")");
      sources.add(
          JsonObject.EMPTY
              .with("kind", one.name.kind().toString())
              .with("path", one.name.path().map(FileNames::text).orElse(null))
              .with("code", one.error.code())
              .with("message", one.error.getMessage())
              .toMap());
    }
    LicenseException error = report.apply(best);
    var details = new HashMap<>(error.details());
    details.put("sources", List.copyOf(sources));
    String message = error.getMessage() + list;
    return error instanceof SeatLostException
        ? new SeatLostException(error.code(), message, details)
        : new LicenseException(error.code(), message, details, error.getCause());
  }

  /** Whether no trusted server has answered. */
  boolean isOutage() {
    return error.code().equals("NO_SERVER")
        || error.code().equals("SERVER_NOT_TRUSTED")
        || error.code().equals("CRYPTO_UNSUPPORTED")
        || isKeyFailure(error);
  }

  /** Whether the vendor's service keeps the client from hosted seats. */
  static boolean isKeyFailure(LicenseException error) {
    return error.code().matches("LICENSE_KEY_.*|SALE_ENDED|ACTIVATION_UNAVAILABLE");
  }

  static boolean isNotLicensed(LicenseException error) {
    return error.code().matches("UNKNOWN_FEATURE|VERSION_NOT_LICENSED|RELEASE_NOT_COVERED");
  }

  /** Whether the servers are another vendor's. */
  boolean isForeign() {
    return isServer() && trialUse == TrialUse.MAY_START && !isNotLicensed(error);
  }

  boolean isServer() {
    return name.kind() == Source.Kind.SERVER;
  }

  private int kindRank() {
    return List.of(Source.Kind.SERVER, Source.Kind.TRIAL).indexOf(name.kind());
  }

  private int rank() {
    if (isForeign()) {
      return -1;
    }
    return switch (error.code()) {
      case "NO_SEATS", "WAIT_OVER" -> 3;
      case "UNKNOWN_FEATURE" -> 1;
      case "LICENSE_SIGNATURE" -> 0;
      default -> 2;
    };
  }
}
