package lic.client;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import lic.client.internal.borrow.Borrowing;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Encodings;
import lic.client.internal.local.Machine;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.ExitHook;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.session.Call;
import lic.client.internal.site.Site;
import lic.client.internal.sources.Activations;
import lic.client.internal.sources.Installer;
import lic.client.internal.sources.Retakes;
import lic.client.internal.sources.Sources;
import lic.client.internal.time.Clocks;
import lic.client.internal.wire.Body;

/**
 * A product's access to license servers and license files. One is enough for a program, and any
 * thread may use it.
 *
 * <pre>{@code
 * try (var client = LicenseClient.builder("acme", VENDOR_KEY).build();
 *      var seat = client.checkout(Request.of("compare").waitFor(Duration.ofMinutes(1)))) {
 *   while (more() && seat.holds()) step();
 * }
 * }</pre>
 *
 * <p>The client connects at its first call, only over TLS, and checks every server and grant
 * against the vendor's signed license. Daemon threads send heartbeats and follow the server in
 * control, so seats survive a failover.
 *
 * <p>Calls block. An interrupt cancels a call: it throws {@code CANCELLED}, the thread stays
 * interrupted, and whatever the call has obtained is given back.
 */
public final class LicenseClient implements AutoCloseable {
  private static final int ID_BYTES = 16;

  /** The threads and the log each get this long, also if the goodbye has used up the time. */
  private static final long JOIN_MS_MIN = 200;

  private final Options options;
  private final Threads threads = new Threads();
  private final SecureRandom random = new SecureRandom();
  private final Retakes retakes = new Retakes(threads);
  private final Sources sources;

  /** Null before the first call that may take a seat. */
  private ExitHook exitHook;

  private volatile boolean isClosed;

  LicenseClient(Options options) {
    this.options = options;
    sources = new Sources(options, Clocks.SYSTEM, threads);
  }

  /**
   * Begins to configure a client.
   *
   * @param vendor the vendor's name as in its licenses; it selects the site's list of servers
   * @param vendorKeys the text of {@code vendor.pub}, or several while the vendor changes its key.
   *     Compile it into the product: whoever can set it can sign licenses.
   * @return the builder
   * @throws LicenseException {@code INVALID_ARGUMENT}
   */
  public static LicenseClientBuilder builder(String vendor, String... vendorKeys) {
    return new LicenseClientBuilder(vendor, vendorKeys);
  }

  /**
   * {@return the id of this machine, which a vendor needs to issue a single seat}
   *
   * @throws LicenseException {@code HOST_ID_UNKNOWN}
   */
  public static String hostId() {
    return new Machine(Site.here()).hostId();
  }

  /**
   * Verifies a license that the user was sent, and saves it in the vendor's license directory. The
   * next checkout uses it, also in other products that are running.
   *
   * @param text one or more licenses; other text around them, such as a mail's greeting, is ignored
   * @return the file of the first license
   * @throws LicenseException why a license can't be used, such as {@code LICENSE_SIGNATURE}, {@code
   *     HOST_ID_MISMATCH} or {@code EXPIRED}; {@code STORE_FAILED}; {@code LOCAL_LICENSES_DISABLED}
   *     without {@link LicenseClientBuilder#localLicenses}
   */
  public Path install(String text) {
    return install(Arguments.given("text", text).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Installs the content of a license file.
   *
   * @param content text in UTF-8, UTF-16 or Windows-1252
   * @return the file of the first license
   * @throws LicenseException as {@link #install(String)}
   */
  public Path install(byte[] content) {
    checkOpen();
    return new Installer(options).install(Arguments.given("content", content));
  }

  /**
   * Takes one of a key's places for this machine, and saves its license, which the next checkout
   * uses. Repeating it takes no further place. A key for hosted seats takes no place, and gives the
   * addresses of their server instead.
   *
   * @param key the license key as the user has typed it
   * @return the activation
   * @throws LicenseException a refusal such as {@code LICENSE_KEY_UNKNOWN} or {@code NO_PLACES};
   *     {@code ACTIVATION_UNAVAILABLE}, {@code STORE_FAILED}; {@code INVALID_ARGUMENT} without
   *     {@link LicenseClientBuilder#activation}
   */
  public Activation activate(String key) {
    return activationCalls().activate(Arguments.given("key", key));
  }

  /** {@return this machine's activations, by license id} It needs no network. */
  public List<Activation> activations() {
    return activationCalls().current();
  }

  /**
   * Fetches a new file for each activation now, as after a renewal. A failure removes nothing.
   *
   * @return all activations
   * @throws LicenseException {@code NOT_ACTIVATED}, {@code ACTIVATION_UNAVAILABLE}, or a refusal
   */
  public List<Activation> refresh() {
    return activationCalls().refresh();
  }

  /** Fails with {@code ACTIVATION_AMBIGUOUS} and lists the activations, if there are any. */
  public void deactivate() {
    activationCalls().deactivate(null);
  }

  /**
   * Releases one activation, and removes its files. Seats that are held stay.
   *
   * @param idOrFeature the activation's license id, or else a feature that only this product uses
   * @throws LicenseException as {@link #refresh}; {@code ACTIVATION_AMBIGUOUS} if several
   *     activations have the feature, with their ids in the detail {@code licenseIds}; {@code
   *     STORE_FAILED} if a file remains, or if this user can't remove the record, in which case
   *     nothing is released
   */
  public void deactivate(String idOrFeature) {
    activationCalls().deactivate(Arguments.name("idOrFeature", idOrFeature));
  }

  /**
   * Begins an activation on a machine without a network.
   *
   * @param key the license key as the user has typed it
   * @return the text to exchange on the vendor's page for a license to {@link #install(String)}
   */
  public String activationRequest(String key) {
    return activationCalls().request(Arguments.given("key", key)).toString();
  }

  /**
   * Waits until the client is available, without taking a seat. Other calls connect on their own,
   * so use this one to find a wrong address at startup. The client then watches its servers, as
   * after {@link #health()}.
   *
   * @throws LicenseException as {@link #checkout}
   */
  public void connect() {
    sources().connect();
  }

  /**
   * {@return whether the client can ask for seats} It returns immediately, and never throws. From
   * the first call on, the client keeps a connection to the leader even while it is idle.
   */
  public Health health() {
    return isClosed ? new Health(Health.State.CLOSED) : sources.health();
  }

  /**
   * Lists the licensed features, also expired ones. It takes no seat and starts no trial.
   *
   * @return the features of all sources that answer, by source, name, version and expiry
   * @throws LicenseException as {@link #checkout}, if all sources fail
   */
  public List<LicensedFeature> features() {
    return sources().features();
  }

  /**
   * Takes seats of one feature: from the license directories, else from hosted seats, else from
   * each setting, else from the trial.
   *
   * @param request the feature, the count, and how long to wait
   * @return the seats, until they are closed
   * @throws LicenseException a denial such as {@code NO_SEATS} or {@code WAIT_OVER}; {@code
   *     NO_SERVER}, {@code NO_QUORUM}, {@code SERVER_NOT_TRUSTED}, {@code NOT_COVERED}, {@code
   *     CANCELLED} and others
   */
  public Seat checkout(Request request) {
    return seatsOf(Arguments.given("request", request).order()).get(0);
  }

  /**
   * Takes seats of several features, all or none. It does not wait in the queue.
   *
   * @param requests 1 to 32, each for another feature; a user, project or label applies to all
   * @return the seats, in the order of the requests
   * @throws LicenseException as {@link #checkout}
   */
  public Seats checkoutAll(Request... requests) {
    return new Seats(seatsOf(Request.orderOfAll(requests)));
  }

  /**
   * Uses up units of a metered feature, exactly once.
   *
   * @param request the feature and the count
   * @return how many units were used, and how many are left
   * @throws LicenseException as {@link #checkout}
   */
  public Consumption consume(Request request) {
    Claim.Wanted wanted = Arguments.given("request", request).wantedAtOnce();
    var answer =
        (Body.Consumed)
            sources().consume(() -> Call.consume(newId(), wanted, options.controlWaitMs()));
    Claim.Given units = answer.units();
    return new Consumption(
        units.feature(), units.count(), answer.left(), Dates.instantIfEver(units.resetsAtMs()));
  }

  /**
   * Borrows seats for use without a server, on this host. A crash at any point costs no second
   * seat.
   *
   * @param request the feature and an exact count
   * @param duration how long; the license sets a limit
   * @param file where the borrow is kept, in the format of {@code lic borrow}
   * @return when the borrow expires
   * @throws LicenseException as {@link #checkout}; {@code BORROW_EXISTS}, {@code STORE_FAILED},
   *     {@code BORROW_INVALID} for a damaged file, or {@code CLOCK_AHEAD} if this machine's clock
   *     would cost more than ten minutes and a tenth of the borrow
   */
  public Instant borrow(Request request, Duration duration, Path file) {
    return borrow(request, duration, file, difference -> {});
  }

  /**
   * Borrows seats, and reports a wrong clock that the user should know of.
   *
   * @param request the feature and an exact count
   * @param duration how long; the license sets a limit
   * @param file where the borrow is kept
   * @param onWrongClock runs in this thread once the borrow is saved, if the clock differs from the
   *     servers' by more than ten minutes
   * @return when the borrow expires
   * @throws LicenseException as {@link #borrow(Request, Duration, Path)}
   */
  public Instant borrow(
      Request request, Duration duration, Path file, Consumer<ClockDifference> onWrongClock) {
    Arguments.given("onWrongClock", onWrongClock);
    Claim.Wanted wanted = Arguments.given("request", request).wantedToBorrow();
    Arguments.duration("duration", duration, 1, Arguments.BORROW_MAX);
    Borrowing.Result result = borrowing(file).borrow(newId(), wanted, duration);
    result.wrongClock().ifPresent(onWrongClock);
    return result.until();
  }

  /**
   * Uses a borrow. It needs no server, and no list of servers.
   *
   * @param request what the borrow must at least be for
   * @param file the file of {@link #borrow} or {@code lic borrow}; it records the latest time, if
   *     it can be written
   * @return all borrowed seats, which end when the borrow expires or is returned
   * @throws LicenseException {@code BORROW_UNKNOWN} without a borrow; {@code BORROW_OVER}, {@code
   *     BORROW_OTHER_HOST}, {@code BORROW_SIGNATURE}, {@code NOT_COVERED} and others
   */
  public Seat openBorrow(Request request, Path file) {
    checkOpen();
    Claim.Wanted wanted = Arguments.given("request", request).wanted();
    return sources.openBorrow(Arguments.given("file", file), wanted);
  }

  /**
   * Gives a borrow back before it expires, and removes its file. If no server is reached, the
   * borrow stays disabled: call this again.
   *
   * @param file the file of the borrow; nothing happens if there is none
   * @throws LicenseException {@code BORROW_NOT_RETURNABLE}, after which the borrow can be opened
   *     again; {@code NO_SERVER} and others
   */
  public void returnBorrow(Path file) {
    borrowing(file).giveBack();
  }

  /**
   * Shows a borrow to servers that have lost their data, so that they count its seats again.
   *
   * @param file the file of the borrow
   * @throws LicenseException {@code BORROW_UNKNOWN} without a borrow; {@code REFUSED}, {@code
   *     NO_SERVER} and others
   */
  public void presentBorrow(Path file) {
    Borrowing borrowing = borrowing(file);
    String token = borrowing.tokenToPresent();
    String sent = Borrowing.presentable(token);
    sources.askIssuer(() -> Call.present(sent, options.controlWaitMs()), borrowing.serverOf(token));
  }

  /**
   * Gives all seats back, fails pending calls, and ends the client's threads. Borrows stay in their
   * files. Waits about 2 s at most, or 5 s if a silent connection has to be replaced. Idempotent;
   * never throws.
   */
  @Override
  public void close() {
    long sinceNanos = System.nanoTime();
    synchronized (this) {
      isClosed = true;
    }
    retakes.close();
    sources.close();
    if (exitHook != null) {
      exitHook.remove();
    }
    threads.join(Duration.ofMillis(threads.disk().isStalled() ? JOIN_MS_MIN : leftMs(sinceNanos)));
    options.log().close(leftMs(sinceNanos));
  }

  /** Joins no thread, since a listener's thread may be the one that exits. */
  private void announceExit() {
    long sinceNanos = System.nanoTime();
    threads.exit().announce();
    options.log().flush(leftMs(sinceNanos));
  }

  private static long leftMs(long closingSinceNanos) {
    long usedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - closingSinceNanos);
    return Math.max(Engine.RELEASE_WAIT_MS - usedMs, JOIN_MS_MIN);
  }

  private List<Seat> seatsOf(SeatSource.Order order) {
    return List.copyOf(
        options.retakes() ? retakes.checkout(sources(), order) : sources().checkout(order));
  }

  private Activations activationCalls() {
    checkOpen();
    Arguments.check(options.activation() != null, "activation", "set in the builder for this call");
    return sources.activations();
  }

  private Borrowing borrowing(Path file) {
    Arguments.given("file", file);
    sources().requireServers();
    return new Borrowing(
        file,
        new ServerIssuer(sources, options.controlWaitMs()),
        options.vendor(),
        options.host(),
        Clocks.SYSTEM);
  }

  private synchronized Sources sources() {
    checkOpen();
    if (exitHook == null) {
      exitHook = new ExitHook(this::announceExit);
      if (options.closesAtExit()) {
        exitHook.add();
      }
    }
    return sources;
  }

  private void checkOpen() {
    if (isClosed) {
      throw Engine.closed();
    }
  }

  private String newId() {
    return Encodings.randomId(random, ID_BYTES);
  }
}
