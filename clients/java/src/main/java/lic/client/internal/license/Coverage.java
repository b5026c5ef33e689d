package lic.client.internal.license;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.license.Claim.Kind;
import lic.client.internal.license.Entitlements.Source;
import lic.client.internal.license.Verdict.Covered;
import lic.client.internal.license.Verdict.NotCovered;
import lic.client.internal.license.Verdict.Reason;

/**
 * Decides whether a license covers what a server has granted, as
 * packages/core/vectors/coverage.json defines it.
 */
public final class Coverage {
  /** The client's clock may be ahead of license time by this much. */
  private static final double CLOCK_AHEAD_MS_MAX = 2 * Dates.DAY_MS;

  private final Entitlements licensed;
  private final Claim claim;
  private final Source source;
  private final Pool pool;
  private final JsonObject terms;
  private final Use use;

  private Coverage(Entitlements licensed, Claim claim, Source source) {
    this.licensed = licensed;
    this.claim = claim;
    this.source = source;
    pool = source.pool();
    terms = pool.terms();
    use = use();
  }

  /**
   * Checks a claim together with the client's current uses. Only the expiry is compared with {@code
   * nowMs}.
   */
  public static Verdict check(Entitlements licensed, Claim claim, double nowMs, Tally held) {
    NotCovered refusal =
        claim.kind() == Kind.RENEWAL ? null : checkRequest(claim.wanted(), claim.given());
    if (refusal != null) {
      return refusal;
    }
    String feature = quoted(claim.given().feature());
    if (!licensed.has(claim.given().feature())) {
      return new NotCovered(Reason.FEATURE, feature + " is not licensed.");
    }
    List<Source> sources =
        claim.kind() == Kind.RENEWAL
            ? licensed.sourcesFrom(claim.given())
            : licensed.sourcesOf(claim.given());
    for (Source source : sources) {
      var coverage = new Coverage(licensed, claim, source);
      NotCovered next = coverage.refusal(nowMs, held);
      if (next == null) {
        return coverage.covered();
      }
      // The source that has passed the most checks gives the best reason.
      refusal = refusal == null || next.reason().compareTo(refusal.reason()) > 0 ? next : refusal;
    }
    String version = claim.given().version();
    return refusal != null
        ? refusal
        : new NotCovered(
            Reason.VERSION, "Version " + version + " of " + feature + " is not licensed.");
  }

  private static NotCovered checkRequest(Claim.Wanted wanted, Claim.Given given) {
    if (!given.feature().equals(wanted.feature())) {
      return mismatch(quoted(wanted.feature()), quoted(given.feature()));
    } else if (wanted.version() != null && !Versions.isAtLeast(given.version(), wanted.version())) {
      return mismatch("Version " + wanted.version(), given.version());
    } else if (given.count() < wanted.countMin() || given.count() > wanted.count()) {
      String from = wanted.countMin() < wanted.count() ? wanted.countMin() + " to " : "";
      return new NotCovered(
          Reason.REQUEST,
          "Seats requested: " + from + wanted.count() + ", granted: " + given.count() + ".");
    }
    return null;
  }

  private static NotCovered mismatch(String wanted, Object given) {
    return new NotCovered(Reason.REQUEST, wanted + " was requested, not " + given + ".");
  }

  private NotCovered refusal(double nowMs, Tally held) {
    if (claim.kind() == Kind.RENEWAL) {
      return checkExpiry(nowMs);
    }
    NotCovered refusal = checkKind();
    refusal = refusal != null ? refusal : checkRelease();
    refusal = refusal != null ? refusal : checkExpiry(nowMs);
    refusal = refusal != null || claim.kind() != Kind.BORROW ? refusal : checkBorrow();
    return refusal != null ? refusal : checkCount(nowMs, held);
  }

  private Covered covered() {
    Pool.Part last = pool.lastPart();
    return new Covered(
        last.file().text("id"),
        last.file().text("licensee"),
        terms.text("vendorData", null),
        pool.expiresAtMs(),
        last.endsAtMs() + CLOCK_AHEAD_MS_MAX,
        source.isOwn() ? null : new Claim.Takes(pool.name(), terms.text("version"), use.amount()),
        use);
  }

  private Use use() {
    long amount = claim.given().count() * source.price();
    if (claim.kind() == Kind.CONSUMPTION) {
      // Units that never reset count from the start of their license. Other periods follow the
      // servers' license time.
      String metered = terms.text("metered", "");
      Object period =
          metered.equals("once") ? terms.text("startsAt", "") : claim.given().resetsAtMs();
      return new Use(pool.key() + " " + metered + " " + period, amount, null, 0, "");
    }
    int sharersMax =
        (int)
            (terms.has("named")
                ? Integer.MAX_VALUE
                : terms.number("sharersMax", Integer.MAX_VALUE));
    if (claim.kind() != Kind.GRANT) {
      return new Use(pool.key(), amount, null, sharersMax, "");
    }
    String user = Objects.requireNonNullElse(claim.wanted().holder().user(), "");
    return new Use(pool.key(), amount, share(user, sharersMax), sharersMax, user);
  }

  /**
   * The host is the same for all grants of a client, so it is not part of a share. The terms are,
   * as in the ledger.
   */
  private String share(String user, int sharersMax) {
    List<String> fields = terms.textsIfAny("sharedBy");
    if (terms.has("named")) {
      fields = List.of("user");
    } else if (fields.isEmpty() && terms.has("suite")) {
      fields = List.of("user", "host");
    }
    String login = fields.contains("user") ? loginOf(user) : "";
    String display = fields.contains("display") ? claim.wanted().display() : "";
    String key = fields.contains("key") ? claim.wanted().shareKey() : "";
    // A request that leaves out one of the fields shares with nobody.
    return fields.isEmpty() || display == null || key == null
        ? null
        : JsonWriter.text(List.of(fields, sharersMax, login, display, key));
  }

  /**
   * The client does not know the policy, so names that any policy could treat as one user are
   * equal.
   */
  private static String loginOf(String user) {
    String rest = user.substring(user.lastIndexOf('\\') + 1);
    int at = rest.indexOf('@');
    String login = at < 0 ? rest : rest.substring(0, at);
    // A sigma has another lower case at the end of a word.
    return login.toLowerCase(Locale.ROOT).replace('ς', 'σ');
  }

  private NotCovered checkKind() {
    if (terms.has("metered") == (claim.kind() == Kind.CONSUMPTION)) {
      return null;
    }
    String has = terms.has("metered") ? "units, not seats." : "seats, not units.";
    return new NotCovered(Reason.FEATURE, feature() + " is licensed as " + has);
  }

  private NotCovered checkRelease() {
    String releasedAt = claim.wanted().releasedAt();
    // A borrow may be opened by a program that does not state its release.
    if (!terms.has("supportedUntil") || claim.kind() == Kind.BORROW && releasedAt == null) {
      return null;
    }
    double untilMs = Dates.endMs(terms.text("supportedUntil"));
    if (releasedAt != null && Dates.startMs(releasedAt) < untilMs) {
      return null;
    }
    String release =
        releasedAt == null ? "a release without a date" : "the release of " + releasedAt;
    return new NotCovered(
        Reason.RELEASE,
        feature()
            + " is licensed for releases until "
            + Dates.endText(untilMs)
            + ", not for "
            + release
            + ".");
  }

  private NotCovered checkExpiry(double nowMs) {
    double endsAtMs = pool.lastPart().endsAtMs();
    if (nowMs < endsAtMs + CLOCK_AHEAD_MS_MAX) {
      return null;
    }
    String message =
        "The license for \"%s\" expired on %s, and this machine's date is %s. If that date is"
            + " wrong, correct the clock.";
    return new NotCovered(
        Reason.EXPIRED,
        message.formatted(pool.name(), Dates.endText(endsAtMs), Dates.dayText(nowMs)));
  }

  private NotCovered checkBorrow() {
    if (!terms.has("borrow")) {
      return new NotCovered(Reason.BORROW, feature() + " may not be borrowed.");
    }
    Claim.Given given = claim.given();
    double endsAtMs = pool.lastPart().endsAtMs();
    long longestSeconds = terms.object("borrow").whole("longestSeconds");
    long countMax = terms.object("borrow").whole("countMax");
    if (given.untilMs() > endsAtMs) {
      return new NotCovered(
          Reason.BORROW, feature() + " can't be borrowed past " + Dates.endText(endsAtMs) + ".");
    } else if (given.untilMs() - given.sinceMs() > longestSeconds * 1000) {
      return new NotCovered(
          Reason.BORROW, feature() + " may be borrowed for up to " + longestSeconds + " s.");
    } else if (use.amount() > countMax) {
      return new NotCovered(
          Reason.BORROW, "The borrow limit for " + quoted(pool.name()) + " is " + countMax + ".");
    }
    return null;
  }

  private NotCovered checkCount(double nowMs, Tally held) {
    Tally.Outcome outcome = held.with(use, other -> licensed.replaces(pool, other));
    NotCovered refusal = terms.has("named") ? checkNamed(outcome.sharers()) : null;
    // A grant that only shares held seats adds none, even if a smaller license has fewer than are
    // held.
    long count = outcome.added() == 0 ? use.amount() : outcome.seats();
    // Overdraft seats are never borrowed.
    double allowed = pool.mostAtOnce(nowMs - CLOCK_AHEAD_MS_MAX, claim.kind() != Kind.BORROW);
    if (refusal != null || count <= allowed) {
      return refusal;
    }
    return new NotCovered(
        Reason.COUNT,
        "The license limit for "
            + quoted(pool.name())
            + " is "
            + (long) allowed
            + "; this client would hold "
            + count
            + ".");
  }

  private NotCovered checkNamed(long sharers) {
    long usesMax = (long) terms.number("sharersMax", Integer.MAX_VALUE);
    if (use.amount() > 1) {
      return new NotCovered(
          Reason.COUNT, feature() + " allows one seat per named user; got " + use.amount() + ".");
    } else if (sharers > usesMax) {
      return new NotCovered(
          Reason.COUNT, feature() + " allows " + usesMax + " checkouts per named user.");
    }
    return null;
  }

  private String feature() {
    return quoted(claim.given().feature());
  }

  private static String quoted(String name) {
    return '"' + name + '"';
  }
}
