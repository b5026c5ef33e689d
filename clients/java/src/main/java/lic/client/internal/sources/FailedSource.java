package lic.client.internal.sources;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.SeatSource;

/** A source with the reason why it can't be used. */
record FailedSource(Source name, LicenseException error) implements SeatSource {
  @Override
  public List<LicensedSeat> checkout(Order order) {
    throw error;
  }

  @Override
  public List<LicensedFeature> features() {
    throw error;
  }

  /** The most telling error, with the list of all sources. */
  static LicenseException summary(List<FailedSource> tried) {
    FailedSource best = tried.get(0);
    if (best.isServer()) {
      return best.error;
    }
    var list = new StringJoiner(", ", " Tried: ", ".");
    var sources = new ArrayList<Map<String, Object>>();
    for (FailedSource one : tried) {
      best = one.rank() > best.rank() || one.rank() == best.rank() && one.isServer() ? one : best;
      list.add(one.name + " (" + one.error.code() + ")");
      sources.add(
          JsonObject.EMPTY
              .with("kind", one.name.kind().toString())
              .with("path", one.name.path().map(Path::toString).orElse(null))
              .with("code", one.error.code())
              .with("message", one.error.getMessage())
              .toMap());
    }
    var details = new HashMap<>(best.error.details());
    details.put("sources", List.copyOf(sources));
    return new LicenseException(
        best.error.code(), best.error.getMessage() + list, details, best.error.getCause());
  }

  private boolean isServer() {
    return name.kind() == Source.Kind.SERVER;
  }

  private int rank() {
    return switch (error.code()) {
      case "NO_SEATS", "WAIT_OVER" -> 3;
      case "UNKNOWN_FEATURE" -> 1;
      case "LICENSE_SIGNATURE" -> 0;
      default -> 2;
    };
  }
}
