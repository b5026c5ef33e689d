package lic.client.internal.license;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;

/**
 * Decides the checkouts of a local license, as packages/core/vectors/local-decisions.json defines
 * it. Not thread-safe.
 */
public final class LocalCount {
  /** Seats that are granted. Their {@code takes} always names the pool. */
  public record Taken(Claim.Given seats, Verdict.Covered terms, boolean inGrace, boolean hasDays) {}

  private final Entitlements licensed;
  private final double nowMs;
  private final List<Use> uses = new ArrayList<>();

  /** Begins with all seats free. */
  public LocalCount(Entitlements licensed, double nowMs) {
    this.licensed = licensed;
    this.nowMs = nowMs;
  }

  /** Counts seats that are held. {@code who} has a user and a host. */
  public void count(JsonObject who, Claim.Takes seats) {
    poolOf(seats).ifPresent(pool -> uses.add(use(pool, who, seats.count())));
  }

  /** Whether the pool of these seats has room for them. */
  public boolean fits(JsonObject who, Claim.Takes seats) {
    return poolOf(seats).filter(pool -> available(pool, who) >= seats.count()).isPresent();
  }

  /**
   * The same seats under this edition of the license. If it lacks their pool, they keep their
   * terms.
   */
  public Taken continued(JsonObject who, Taken before) {
    return poolOf(before.seats().takes())
        .map(pool -> taken(pool, who, before.seats()))
        .orElse(before);
  }

  /** Takes seats of all features, or throws the denial and takes none. */
  public List<Taken> take(JsonObject who, List<Claim.Wanted> requests) {
    int before = uses.size();
    try {
      var taken = new ArrayList<Taken>();
      for (Claim.Wanted wanted : requests) {
        taken.add(takeOne(who, wanted));
      }
      return taken;
    } catch (LicenseException denial) {
      uses.subList(before, uses.size()).clear();
      throw denial;
    }
  }

  private Taken takeOne(JsonObject who, Claim.Wanted wanted) {
    List<Entitlements.Source> left = eligible(wanted);
    left.removeIf(one -> available(one.pool(), who) < wanted.countMin());
    denyIfNone(
        left,
        wanted,
        "NO_SEATS",
        "has too few free seats on this machine. Close a program that uses it");
    Entitlements.Source best =
        left.stream()
            .filter(one -> shared(one.pool(), who) >= wanted.count())
            .findFirst()
            .or(
                () ->
                    left.stream()
                        .filter(one -> available(one.pool(), who) >= wanted.count())
                        .findFirst())
            .orElse(left.get(0));
    Pool pool = best.pool();
    int count = (int) Math.min(wanted.count(), available(pool, who));
    uses.add(use(pool, who, count));
    var takes = new Claim.Takes(pool.name(), pool.terms().text("version"), count);
    return taken(
        pool, who, new Claim.Given(wanted.feature(), best.version(), count, takes, 0, 0, 0));
  }

  private Optional<Pool> poolOf(Claim.Takes seats) {
    return licensed.candidates(seats.feature()).stream()
        .filter(one -> one.isOwn() && Versions.isAtLeast(one.version(), seats.version()))
        .findFirst()
        .map(Entitlements.Source::pool);
  }

  private Taken taken(Pool pool, JsonObject who, Claim.Given seats) {
    Pool.Part part = pool.lastPart();
    return new Taken(
        seats,
        new Verdict.Covered(
            part.file().text("id"),
            part.file().text("licensee"),
            pool.terms().text("vendorData", null),
            part.expiresAtMs(),
            part.endsAtMs(),
            seats.takes(),
            use(pool, who, seats.count())),
        nowMs >= part.expiresAtMs(),
        pool.terms().has("days"));
  }

  /** The candidates that could serve the request if all their seats were free. */
  private List<Entitlements.Source> eligible(Claim.Wanted wanted) {
    List<Entitlements.Source> left = licensed.candidates(wanted.feature());
    denyIfNone(left, wanted, "UNKNOWN_FEATURE", "is not licensed");
    left.removeIf(
        one -> wanted.version() != null && !Versions.isAtLeast(one.version(), wanted.version()));
    denyIfNone(
        left, wanted, "VERSION_NOT_LICENSED", "is not licensed in version " + wanted.version());
    double releaseMs =
        wanted.releasedAt() == null ? Double.MAX_VALUE : Dates.startMs(wanted.releasedAt());
    left.removeIf(one -> releaseMs >= Dates.endMs(one.pool().terms().text("supportedUntil", null)));
    denyIfNone(
        left,
        wanted,
        "RELEASE_NOT_COVERED",
        "is not licensed for this release. Renew its maintenance");
    keepCurrent(left, wanted);
    left.removeIf(one -> one.pool().lastPart().seats() < wanted.countMin());
    denyIfNone(
        left, wanted, "COUNT_TOO_HIGH", "has fewer than " + wanted.countMin() + " licensed seats");
    return left;
  }

  private void keepCurrent(List<Entitlements.Source> left, Claim.Wanted wanted) {
    List<Pool.Part> parts = left.stream().map(one -> one.pool().lastPart()).toList();
    left.removeIf(
        one ->
            nowMs < one.pool().lastPart().startsAtMs()
                || nowMs >= one.pool().lastPart().endsAtMs());
    if (left.isEmpty()) {
      OptionalDouble startMs =
          parts.stream().mapToDouble(Pool.Part::startsAtMs).filter(ms -> ms > nowMs).min();
      double expiryMs = parts.stream().mapToDouble(Pool.Part::expiresAtMs).max().orElseThrow();
      throw startMs.isPresent()
          ? denial(
              wanted, "NOT_STARTED", "is licensed from " + Dates.startText(startMs.getAsDouble()))
          : denial(wanted, "EXPIRED", "expired on " + Dates.endText(expiryMs));
    }
  }

  private double available(Pool pool, JsonObject who) {
    var taken = new PoolSeats();
    usesOf(pool).forEach(use -> taken.count(use, 1));
    return Math.max(0, pool.lastPart().seats() - taken.seats()) + shared(pool, who);
  }

  private long shared(Pool pool, JsonObject who) {
    String share = use(pool, who, 0).share();
    return usesOf(pool)
        .filter(use -> share != null && share.equals(use.share()))
        .mapToLong(Use::amount)
        .max()
        .orElse(0);
  }

  private Stream<Use> usesOf(Pool pool) {
    return uses.stream().filter(use -> use.pool().equals(pool.key()));
  }

  private static Use use(Pool pool, JsonObject who, long count) {
    String share =
        pool.terms().has("suite")
            ? JsonWriter.text(List.of(who.text("user"), who.text("host")))
            : null;
    return new Use(pool.key(), count, share, Integer.MAX_VALUE, "");
  }

  private static void denyIfNone(List<?> left, Claim.Wanted wanted, String code, String why) {
    if (left.isEmpty()) {
      throw denial(wanted, code, why);
    }
  }

  private static LicenseException denial(Claim.Wanted wanted, String code, String why) {
    return new LicenseException(
        code, "\"" + wanted.feature() + "\" " + why + ".", Map.of("feature", wanted.feature()));
  }
}
