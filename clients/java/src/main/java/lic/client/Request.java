package lic.client;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.IntConsumer;
import lic.client.internal.license.Claim;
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

  SeatSource.Order order() {
    return new SeatSource.Order(List.of(wanted), wait.toMillis(), onQueued, orBorrowed);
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
            wanted.countMin()));
  }

  private Request with(Claim.Wanted changed) {
    return new Request(changed, wait, onQueued, orBorrowed);
  }
}
