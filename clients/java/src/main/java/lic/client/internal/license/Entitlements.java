package lic.client.internal.license;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import lic.client.LicensedFeature;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;

/** What a set of license files allows, by feature. */
public final class Entitlements {
  /** A pool that can serve one version of a feature, for {@code price} of its seats each. */
  record Source(Pool pool, String version, long price, boolean isOwn) {}

  private final Map<String, Pool> pools = new LinkedHashMap<>();
  private final Map<String, List<Source>> sources = new HashMap<>();

  /**
   * Throws {@code LICENSE_SET} for entries that don't add up: the terms of one file would apply to
   * the seats of another.
   */
  Entitlements(List<JsonObject> files) {
    for (JsonObject file : activeFiles(files)) {
      for (JsonObject feature : file.objects("features")) {
        unpack(file, feature);
      }
    }
    for (Pool pool : pools.values()) {
      addSource(pool.name(), new Source(pool, pool.terms().text("version"), 1, true));
    }
    for (Pool pool : pools.values()) {
      for (JsonObject served :
          pool.terms().objectsIfAny(pool.terms().has("suite") ? "suite" : "tokens")) {
        long price = (long) served.number("tokens", 1);
        addSource(served.text("name"), new Source(pool, served.text("version"), price, false));
      }
    }
  }

  /** Whether every pool that may have lent these seats forbids their early return. */
  public boolean forbidsReturn(Claim.Given borrow) {
    boolean isLent = false;
    for (Source source : sourcesOf(borrow)) {
      JsonObject terms = source.pool.terms();
      if (terms.has("borrow")) {
        if (borrow.count() * source.price
            <= terms.object("borrow").number("returnsMax", Double.POSITIVE_INFINITY)) {
          return false;
        }
        isLent = true;
      }
    }
    return isLent;
  }

  /** All features, by name, version and expiry. */
  public List<LicensedFeature> features(lic.client.Source origin) {
    var features = new ArrayList<LicensedFeature>();
    for (String name : sources.keySet()) {
      for (Source source : sources.get(name)) {
        for (Pool.Part part : source.pool.parts()) {
          features.add(
              new LicensedFeature(
                  name,
                  source.version,
                  Dates.instantIfEver(part.expiresAtMs()),
                  Optional.ofNullable(source.pool.terms().text("vendorData", null)),
                  part.file().text("licensee"),
                  part.file().text("id"),
                  origin));
        }
      }
    }
    features.sort(
        Comparator.comparing(LicensedFeature::feature)
            .thenComparing(LicensedFeature::version, Versions::compare)
            .thenComparing(feature -> feature.expiresAt().orElse(Instant.MAX)));
    return features;
  }

  /** The end of each pool's grace period. */
  public DoubleStream endsMs() {
    return pools.values().stream().mapToDouble(pool -> pool.lastPart().endsAtMs());
  }

  /** A new list of the feature's own pools and then the others, each group by version. */
  List<Source> candidates(String feature) {
    var candidates = new ArrayList<>(sources.getOrDefault(feature, List.of()));
    candidates.sort(
        Comparator.comparing(Source::isOwn)
            .reversed()
            .thenComparing(Source::version, Versions::compare));
    return candidates;
  }

  /** The files that no other file supersedes. */
  static List<JsonObject> activeFiles(List<JsonObject> files) {
    var superseded = new HashSet<String>();
    for (JsonObject file : files) {
      superseded.addAll(file.textsIfAny("supersedes"));
    }
    var activeFiles = new ArrayList<JsonObject>();
    for (JsonObject file : files) {
      if (!superseded.contains(file.text("id"))) {
        activeFiles.add(file);
      }
    }
    return activeFiles;
  }

  boolean has(String feature) {
    return sources.containsKey(feature);
  }

  /**
   * The sources of the given version and of higher ones, the lowest version first. Within a
   * version, the source that the server names comes first.
   */
  List<Source> sourcesFrom(Claim.Given given) {
    Claim.Takes takes = given.takes();
    String named = takes == null ? null : Pool.keyOf(takes.feature(), takes.version());
    var serving = new ArrayList<Source>();
    for (Source source : sources.getOrDefault(given.feature(), List.of())) {
      if (Versions.isAtLeast(source.version, given.version())) {
        serving.add(source.pool.key().equals(named) ? 0 : serving.size(), source);
      }
    }
    serving.sort((a, b) -> Versions.compare(a.version, b.version));
    return serving;
  }

  /** The sources of the lowest version that serves the given one. */
  List<Source> sourcesOf(Claim.Given given) {
    List<Source> serving = sourcesFrom(given);
    return serving.stream()
        .filter(source -> Versions.compare(source.version, serving.get(0).version) == 0)
        .toList();
  }

  /**
   * Whether the license lacks the pool of seats with this key, and {@code pool} is the next higher
   * version of it.
   */
  boolean replaces(Pool pool, String key) {
    if (pools.containsKey(key) || !key.startsWith(pool.name() + " ")) {
      return false;
    }
    String version = key.substring(pool.name().length() + 1);
    return sources.get(pool.name()).stream()
        .filter(source -> source.isOwn && Versions.isAtLeast(source.version, version))
        .min((a, b) -> Versions.compare(a.version, b.version))
        .filter(source -> source.pool.key().equals(pool.key()))
        .isPresent();
  }

  /** A package stands for its features. An entry with {@code partOf} adds no seats. */
  private void unpack(JsonObject file, JsonObject feature) {
    if (feature.has("package")) {
      for (JsonObject one : feature.objects("package")) {
        addPart(
            file, feature.without("package").with(one.without("seats")), one.number("seats", 1));
      }
    } else if (!feature.has("partOf")) {
      addPart(file, feature, 1);
    }
  }

  private void addPart(JsonObject file, JsonObject terms, double factor) {
    String key = Pool.keyOf(terms.text("name"), terms.text("version"));
    Pool known = pools.putIfAbsent(key, new Pool(key, terms, new ArrayList<>()));
    if (known != null && !fixedTerms(known.terms()).equals(fixedTerms(terms))) {
      throw License.notCombinable("they differ in the terms of " + known.name());
    }
    double seats =
        terms.has("count", "uncounted") ? Double.POSITIVE_INFINITY : terms.number("count");
    double startsAtMs = terms.has("startsAt") ? Dates.startMs(terms.text("startsAt")) : 0;
    double expiresAtMs = Dates.endMs(terms.text("expiresAt", null));
    double endsAtMs = expiresAtMs + terms.number("graceDays", 0) * Dates.DAY_MS;
    double overdraft = terms.number("overdraft", 0);
    pools
        .get(key)
        .parts()
        .add(
            new Pool.Part(
                file, seats * factor, overdraft * factor, startsAtMs, expiresAtMs, endsAtMs));
  }

  private void addSource(String feature, Source source) {
    sources.putIfAbsent(feature, new ArrayList<>());
    sources.get(feature).add(source);
  }

  /**
   * The terms in which entries must agree to add up. Units that never reset are one stock, with one
   * period.
   */
  private static String fixedTerms(JsonObject terms) {
    JsonObject dated = terms.without("name", "version", "count", "overdraft");
    return JsonWriter.canonical(
        terms.has("metered", "once")
            ? dated
            : dated.without("startsAt", "expiresAt", "days", "graceDays"));
  }
}
