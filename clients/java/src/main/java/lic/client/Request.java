package lic.client;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntConsumer;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Holder;
import lic.client.internal.license.Versions;
import lic.client.internal.runtime.SeatSource;

/**
 * What a product asks for. A request is immutable: each method returns a changed copy, and throws
 * {@code INVALID_ARGUMENT} for a value out of range.
 *
 * <pre>{@code
 * Request.of("solve").count(2, 8).version("12.0").waitFor(Duration.ofMinutes(10))
 * }</pre>
 */
public final class Request {
  private static final Instant RELEASE_MAX = Instant.ofEpochSecond(253_402_300_799L);

  private final Claim.Wanted wanted;
  private final Duration wait;
  private final IntConsumer onQueued;
  private final Path orBorrowed;

  private Request(Claim.Wanted wanted, Duration wait, IntConsumer onQueued, Path orBorrowed) {
    this.wanted = wanted;
    this.wait = wait;
    this.onQueued = onQueued;
    this.orBorrowed = orBorrowed;
  }

  /**
   * Asks for one seat or unit of any version, without waiting.
   *
   * @param feature the name in the license
   * @return the request
   */
  public static Request of(String feature) {
    return new Request(
        new Claim.Wanted(Arguments.name("feature", feature), null, null, null, null, 1, 1),
        Duration.ZERO,
        null,
        null);
  }

  /**
   * Asks for several seats or units.
   *
   * @param count how many
   * @return the changed copy
   */
  public Request count(int count) {
    return count(count, count);
  }

  /**
   * Asks for as many seats or units as are free, within a range.
   *
   * @param min the fewest that are of use
   * @param max the most
   * @return the changed copy
   */
  public Request count(int min, int max) {
    Arguments.check(
        Arguments.count("count", min) <= Arguments.count("count", max), "min", "at most max");
    return with(wanted.withCount(min, max));
  }

  /**
   * Sets the lowest licensed version that is acceptable.
   *
   * @param version numbers between dots, such as {@code 12.0}
   * @return the changed copy
   */
  public Request version(String version) {
    Arguments.check(
        version != null && Versions.isValid(version),
        "version",
        "numbers between dots, such as 12.0");
    return with(version, wanted.releasedAt(), wanted.display(), wanted.shareKey());
  }

  /**
   * States the release date of the product, for licenses that cover releases up to a date.
   *
   * @param date the day in UTC
   * @return the changed copy
   */
  public Request releasedAt(LocalDate date) {
    return releasedAt(
        Arguments.given("releasedAt", date).atStartOfDay().toInstant(ZoneOffset.UTC), date);
  }

  /**
   * States the release of the product to the millisecond.
   *
   * @param instant the moment of the release
   * @return the changed copy
   */
  public Request releasedAt(Instant instant) {
    return releasedAt(
        instant, Arguments.given("releasedAt", instant).truncatedTo(ChronoUnit.MILLIS));
  }

  private Request releasedAt(Instant instant, Object written) {
    Arguments.check(
        !instant.isBefore(Instant.EPOCH) && !instant.isAfter(RELEASE_MAX),
        "releasedAt",
        "in the years 1970 to 9999");
    return with(wanted.version(), written.toString(), wanted.display(), wanted.shareKey());
  }

  /**
   * Names the user's display, for licenses that share seats by it.
   *
   * @param display such as {@code :0}
   * @return the changed copy
   */
  public Request display(String display) {
    return with(
        wanted.version(),
        wanted.releasedAt(),
        Arguments.name("display", display),
        wanted.shareKey());
  }

  /**
   * Names a key of the product's choice, for licenses that share seats by it.
   *
   * @param key such as the name of a project
   * @return the changed copy
   */
  public Request shareKey(String key) {
    return with(
        wanted.version(), wanted.releasedAt(), wanted.display(), Arguments.name("shareKey", key));
  }

  /**
   * Says which user a checkout or a consumption is for, in place of the client's own. Rules, named
   * seats and reports then see that user. Local licenses and borrowed seats ignore it. At servers
   * that don't support it, the call fails with {@code UPGRADE_REQUIRED}.
   *
   * @param user 1 to 128 characters
   * @return the changed copy
   */
  public Request user(String user) {
    Holder old = wanted.holder();
    return with(new Holder(Arguments.name("user", user), old.project(), old.label()));
  }

  /**
   * Says which project a checkout or a consumption is for, as {@link #user} does for the user.
   *
   * @param project 1 to 128 characters
   * @return the changed copy
   */
  public Request project(String project) {
    Holder old = wanted.holder();
    return with(new Holder(old.user(), Arguments.name("project", project), old.label()));
  }

  /**
   * Adds free text by which an administrator can find one checkout or consumption. It is left out
   * at servers that don't support it.
   *
   * @param label up to 256 characters, such as a trace id; null or empty for none
   * @return the changed copy
   */
  public Request label(String label) {
    Arguments.check(
        label == null || label.length() <= Arguments.LABEL_CHARS_MAX,
        "label",
        "a text of at most " + Arguments.LABEL_CHARS_MAX + " characters");
    Holder old = wanted.holder();
    return with(new Holder(old.user(), old.project(), label));
  }

  /**
   * Lets a checkout of one feature wait in the queue, also through a failover. Interrupt its thread
   * to leave the queue.
   *
   * @param longest at most a day
   * @return the changed copy
   */
  public Request waitFor(Duration longest) {
    return new Request(
        wanted,
        Arguments.duration("waitFor", longest, 0, Arguments.WAIT_MAX),
        onQueued,
        orBorrowed);
  }

  /**
   * Sets a listener for the position in the queue. It runs in the thread of the checkout, and its
   * exception cancels the checkout.
   *
   * @param listener gets the position, counted from 1
   * @return the changed copy
   */
  public Request onQueued(IntConsumer listener) {
    return new Request(wanted, wait, Arguments.given("onQueued", listener), orBorrowed);
  }

  /**
   * Lets a checkout of one feature take its seats from a borrow if it would fail with {@code
   * NO_SERVER} or {@code NO_QUORUM}. With a usable borrow, it does so as soon as a connection to
   * every server has failed.
   *
   * @param file the file of the borrow; it is ignored unless it covers the request
   * @return the changed copy
   */
  public Request orBorrowed(Path file) {
    return new Request(wanted, wait, onQueued, Arguments.given("orBorrowed", file));
  }

  @Override
  public String toString() {
    return "Request" + wanted.toJson().with("waitMs", wait.isZero() ? null : wait.toMillis());
  }

  Claim.Wanted wanted() {
    return wanted;
  }

  /** For the calls that have no queue. */
  Claim.Wanted wantedAtOnce() {
    Arguments.check(wait.isZero(), "waitFor", "left out: only a checkout of one feature can wait");
    Arguments.check(
        orBorrowed == null, "orBorrowed", "left out: it is for a checkout of one feature");
    return wanted;
  }

  /** A borrow is always for the client's own user. */
  Claim.Wanted wantedToBorrow() {
    Arguments.check(wanted.countMin() == wanted.count(), "count", "exact for a borrow");
    Arguments.check(
        !wanted.holder().hasNames() && wanted.holder().label() == null,
        "request",
        "without user, project and label for a borrow");
    return wantedAtOnce();
  }

  SeatSource.Order order() {
    return new SeatSource.Order(List.of(wanted), wait.toMillis(), onQueued, orBorrowed);
  }

  /** The checkout of several features. A user, project or label of one request applies to all. */
  static SeatSource.Order orderOfAll(Request... requests) {
    int count = Arguments.given("requests", requests).length;
    Arguments.check(
        count >= 1 && count <= Arguments.FEATURES_MAX,
        "requests",
        "1 to " + Arguments.FEATURES_MAX + " requests");
    var byFeature = new LinkedHashMap<String, Claim.Wanted>();
    for (Request request : requests) {
      Claim.Wanted one = Arguments.given("request", request).wantedAtOnce();
      Arguments.check(
          byFeature.put(one.feature(), one) == null, "requests", "for different features");
    }
    Collection<Claim.Wanted> all = byFeature.values();
    var holder =
        new Holder(
            common("user", all, Holder::user),
            common("project", all, Holder::project),
            common("label", all, Holder::label));
    return new SeatSource.Order(
        all.stream().map(one -> one.withHolder(holder)).toList(), 0, null, null);
  }

  /** Null if no request has the field. */
  private static String common(
      String name, Collection<Claim.Wanted> all, Function<Holder, String> field) {
    List<String> values =
        all.stream()
            .map(Claim.Wanted::holder)
            .map(field)
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    Arguments.check(values.size() <= 1, name, "the same in all requests that have it");
    return values.isEmpty() ? null : values.get(0);
  }

  private Request with(Holder holder) {
    return with(wanted.withHolder(holder));
  }

  private Request with(String version, String releasedAt, String display, String shareKey) {
    return with(
        new Claim.Wanted(
            wanted.feature(),
            version,
            releasedAt,
            display,
            shareKey,
            wanted.count(),
            wanted.countMin(),
            wanted.holder()));
  }

  private Request with(Claim.Wanted changed) {
    return new Request(changed, wait, onQueued, orBorrowed);
  }
}
