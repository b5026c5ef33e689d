package lic.client.internal.license;

import lic.client.internal.json.JsonObject;

/**
 * What a server has given, with the product's request.
 *
 * @param wanted null for a renewal
 */
public record Claim(Kind kind, Wanted wanted, Given given) {
  /** The most seats or units of one request. */
  public static final int COUNT_MAX = 1_000_000;

  /** A renewal concerns a held grant, and may exceed the licensed count. */
  public enum Kind {
    GRANT,
    CONSUMPTION,
    BORROW,
    RENEWAL
  }

  /** The request for one feature. Texts other than the feature may be null. */
  public record Wanted(
      String feature,
      String version,
      String releasedAt,
      String display,
      String shareKey,
      int count,
      int countMin,
      Holder holder) {
    /** A request for the client itself. */
    public Wanted(
        String feature,
        String version,
        String releasedAt,
        String display,
        String shareKey,
        int count,
        int countMin) {
      this(feature, version, releasedAt, display, shareKey, count, countMin, Holder.NONE);
    }

    /** The same request for somebody else. */
    public Wanted withHolder(Holder other) {
      return new Wanted(feature, version, releasedAt, display, shareKey, count, countMin, other);
    }

    /** The same request for another range of seats. */
    public Wanted withCount(int min, int max) {
      return new Wanted(feature, version, releasedAt, display, shareKey, max, min, holder);
    }

    /** The fields of one feature in a checkout. */
    public JsonObject toJson() {
      return JsonObject.EMPTY
          .with("feature", feature)
          .with("version", version)
          .with("releasedAt", releasedAt)
          .with("display", display)
          .with("shareKey", shareKey)
          .with("count", count)
          .with("countMin", countMin < count ? countMin : null);
    }
  }

  /** The seats of a suite, or the tokens, that a grant of another feature takes. */
  public record Takes(String feature, String version, long count) {}

  /**
   * The seats or units of an answer.
   *
   * @param takes null if they are of the feature itself
   * @param resetsAtMs of units; infinite if their counter is never reset
   * @param sinceMs of a borrow, as is {@code untilMs}
   */
  public record Given(
      String feature,
      String version,
      int count,
      Takes takes,
      double resetsAtMs,
      double sinceMs,
      double untilMs) {
    /** Reads a grant, a consumption or a borrow token. Throws {@link MalformedException}. */
    public static Given read(JsonObject json) {
      JsonObject takes = json.has("takes") ? json.object("takes") : null;
      return new Given(
          json.text("feature"),
          json.text("version"),
          (int) json.whole("count", 1, COUNT_MAX),
          takes == null
              ? null
              : new Takes(
                  takes.text("feature"), takes.text("version"), (long) takes.number("count", 0)),
          json.number("resetsAtMs", Double.POSITIVE_INFINITY),
          json.number("sinceMs", 0),
          json.number("untilMs", 0));
    }

    /** Whether both have the same feature, version and count. */
    public boolean hasSeatsOf(Given other) {
      return count == other.count
          && Pool.keyOf(feature, version).equals(Pool.keyOf(other.feature, other.version));
    }
  }

  /** The claim to keep this grant, from the pool that it has taken its seats from. */
  public Claim renewal(Takes takes) {
    return new Claim(
        Kind.RENEWAL, null, new Given(given.feature, given.version, given.count, takes, 0, 0, 0));
  }
}
