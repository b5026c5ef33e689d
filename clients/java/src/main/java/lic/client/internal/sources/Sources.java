package lic.client.internal.sources;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Seat;
import lic.client.Source;
import lic.client.internal.Log;
import lic.client.internal.borrow.OpenBorrows;
import lic.client.internal.license.Claim;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.session.Call;
import lic.client.internal.time.Clocks;
import lic.client.internal.wire.Body;

/**
 * Makes a client's calls at its sources (docs/reference/local-licenses.md). Any thread may call it.
 */
public final class Sources {
  /** Whether a search may make requests to the vendor's service. */
  enum Vendor {
    MAY_BE_ASKED,
    NOT_ASKED
  }

  private static final double POLL_MS = 500;

  private final Options options;
  private final Clocks clocks;
  private final SourceList list;
  private final OpenBorrows borrows;
  private final SourceWatch watch;
  private final Log log;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Null without the option {@code activation}. */
  private final Refresher refresher;

  /** Reads no setting or file yet. */
  public Sources(Options options, Clocks clocks, Threads threads) {
    this.options = options;
    this.clocks = clocks;
    list = new SourceList(options, clocks, threads);
    borrows = new OpenBorrows(options.vendor(), options.host(), clocks, threads);
    watch = new SourceWatch(this, threads);
    log = options.log();
    refresher =
        options.activation() == null
            ? null
            : new Refresher(list.activations, clocks, threads, Refresher.CHECK_MS);
  }

  /** Only a client with the option {@code activation} has these calls. */
  public Activations activations() {
    return refresher.activations;
  }

  /** Starts to watch the sources. Neither blocks nor throws. */
  public Health health() {
    return closed.getCount() == 0 ? new Health(Health.State.CLOSED) : watch.health();
  }

  /** Waits for the first source that could decide a checkout, and starts to watch them all. */
  public void connect() {
    watch.connect();
  }

  /**
   * Takes all seats from the first source that has them. Local licenses have no queue, so a
   * checkout that waits for them polls.
   */
  public List<LicensedSeat> checkout(SeatSource.Order order) {
    Set<String> refreshed = refreshIfDue();
    double untilMs = clocks.now().monotonicMs() + order.waitMs();
    double queuedMs = Double.POSITIVE_INFINITY;
    for (boolean isFirst = true; ; isFirst = false) {
      Checkout round = isFirst ? firstRound(order, untilMs, refreshed) : laterRound(order);
      if (round.isDone()) {
        round.results.get(0).forEach(this::logChanges);
        return withWait(round.results.get(0), queuedMs);
      }
      queuedMs = Math.min(queuedMs, clocks.now().monotonicMs());
      LicenseException error = errorOf(round);
      double leftMs = untilMs - clocks.now().monotonicMs();
      if (order.waitMs() == 0 || !round.isLocalFull || error.code().equals("WAIT_OVER")) {
        throw error;
      } else if (isFirst && order.onQueued() != null) {
        order.onQueued().accept(1);
      }
      if (leftMs <= 0) {
        throw new LicenseException(
            "WAIT_OVER", "No seat became free in time. " + error.getMessage(), error.details());
      }
      pause(Math.min(leftMs, POLL_MS));
    }
  }

  /** The features of all sources that answer. The trial adds only those that no other one lists. */
  public List<LicensedFeature> features() {
    List<LicensedFeature> all =
        search(Features::new, Vendor.MAY_BE_ASKED).stream().flatMap(List::stream).toList();
    Predicate<LicensedFeature> isPaid = one -> one.source().kind() != Source.Kind.TRIAL;
    Set<String> paid =
        all.stream().filter(isPaid).map(LicensedFeature::feature).collect(Collectors.toSet());
    return all.stream().filter(isPaid.or(one -> !paid.contains(one.feature()))).toList();
  }

  /** Makes a call at the first servers that are reachable and trusted. */
  public Body ask(Supplier<Call> calls) {
    return resultsOf(new AtServers(calls, false), servers()).get(0);
  }

  /**
   * Makes a call about a borrow at each hosted key and then at the other servers, until the issuer
   * has answered. The first answer proves nothing, since servers confirm any unknown id's return.
   *
   * @param server the server that has signed the borrow; null if that is unknown
   */
  public void askIssuer(Supplier<Call> calls, String server) {
    var errors = new ArrayList<LicenseException>();
    boolean isAnswered = false;
    for (SourceList.Plan plan : servers().byIssuer()) {
      var round = new AtServers(calls, false);
      try {
        resultsOf(round, plan);
        isAnswered = true;
      } catch (LicenseException cause) {
        if (round.hasReached(server) || cause.code().matches("CANCELLED|CLOSED|BORROW_REFUSED")) {
          throw cause;
        }
        errors.add(cause.code().equals("NO_SERVER") ? 0 : errors.size(), cause);
        continue;
      }
      if (round.hasReached(server)) {
        return;
      }
    }
    if (isAnswered) {
      // Neither an ended key nor a request that got no token may block the file forever.
      errors.removeIf(error -> server == null || Attempt.isFinalRefusal(error));
    }
    if (!errors.isEmpty()) {
      throw errors.get(0);
    }
  }

  /** Makes a consumption at the first servers that have the units. */
  public Body consume(Supplier<Call> calls) {
    refreshIfDue();
    return resultsOf(new AtServers(calls, true), servers()).get(0);
  }

  /** Throws {@code SERVERS_NOT_CONFIGURED} if there are none. */
  public void requireServers() {
    servers();
  }

  /** All seats of the borrow in a file. */
  public Seat openBorrow(Path file, Claim.Wanted wanted) {
    return borrows.open(file, wanted);
  }

  /** Gives all seats back, and fails pending calls. Idempotent. */
  public void close() {
    closed.countDown();
    var waits = new ArrayList<Runnable>(refresher == null ? List.of() : refresher.beginClose());
    waits.addAll(list.beginClose());
    waits.addAll(borrows.beginClose());
    waits.forEach(Runnable::run);
  }

  /** Takes a call that needs no seat through the sources. Throws if none serves it. */
  <T> List<T> search(Supplier<Round<T>> rounds, Vendor vendor) {
    boolean mayAsk = vendor == Vendor.MAY_BE_ASKED;
    if (mayAsk) {
      refreshIfDue();
    }
    List<ActivationRecord> expired = expired();
    Round<T> round = rounds.get();
    round.run(list.scan(), mayAsk);
    round.awaitHosted(clocks);
    if (mayAsk && revive(expired, round)) {
      round = rounds.get();
      round.run(list.scan(), false);
    }
    if (round.results.isEmpty()) {
      throw errorOf(round);
    }
    return round.results;
  }

  /** An interrupt only shortens the pause. */
  boolean isOpenAfter(double ms) {
    try {
      return !closed.await((long) ms, TimeUnit.MILLISECONDS);
    } catch (InterruptedException ignored) {
      return closed.getCount() > 0;
    }
  }

  List<ActivationRecord> expired() {
    return refresher == null ? List.of() : activations().expired();
  }

  boolean isActivated(Source name) {
    return refresher != null && ActivationRecord.isActivated(name);
  }

  /** {@code refreshed} has the ids of the activations for which this call has made a request. */
  private Checkout firstRound(SeatSource.Order order, double untilMs, Set<String> refreshed) {
    List<ActivationRecord> expired = expired();
    List<ActivationRecord> all = refresher == null ? List.of() : activations().records.read();
    var round = new Checkout(order, untilMs);
    round.run(list.scan(), true);
    round.tryBorrow();
    round.awaitHosted(clocks);
    if (round.isDone() || all.isEmpty()) {
      return round;
    }
    List<ActivationRecord> lacking =
        all.stream()
            .filter(one -> !one.isExpired(clocks.now().wallMs()) && one.lacksIn(round.failures()))
            .toList();
    boolean isExtended = refresher.lookForPurchase(lacking, refreshed);
    boolean isRevived = revive(expired, round);
    return isExtended || isRevived ? laterRound(order) : round;
  }

  /** A later round waits in no queue, and skips servers with a recent outage. */
  private Checkout laterRound(SeatSource.Order order) {
    var round = new Checkout(order, Double.NEGATIVE_INFINITY);
    round.run(list.scan(), false);
    round.tryBorrow();
    return round;
  }

  private Set<String> refreshIfDue() {
    return refresher == null ? Set.of() : refresher.beforeCall();
  }

  /** Returns whether a record that was expired before a round, and has denied it, is replaced. */
  private boolean revive(List<ActivationRecord> expired, Round<?> round) {
    var denying =
        expired.stream().filter(one -> one.denialIn(round.failures()).isPresent()).toList();
    return round.results.isEmpty() && !denying.isEmpty() && refresher.revive(denying);
  }

  private SourceList.Plan servers() {
    SourceList.Plan all = list.scan();
    Predicate<SeatSource> isServer = source -> source.name().kind() == Source.Kind.SERVER;
    var plan =
        new SourceList.Plan(
            all.first().stream().filter(isServer).toList(),
            all.last().stream().filter(isServer).toList());
    if (plan.first().isEmpty() && plan.last().isEmpty()) {
      throw options.servers() == null
          ? options.places().notConfigured(false)
          : new LicenseException(
              "SERVERS_NOT_CONFIGURED",
              "This operation requires license servers, but none are configured.");
    }
    return plan;
  }

  private <T> List<T> resultsOf(Round<T> round, SourceList.Plan plan) {
    round.run(plan, true);
    round.awaitHosted(clocks);
    if (round.results.isEmpty()) {
      throw errorOf(round);
    }
    return round.results;
  }

  private LicenseException errorOf(Round<?> round) {
    List<FailedSource> tried = round.failures();
    return tried.isEmpty()
        ? Advice.notConfigured(options)
        : FailedSource.summary(
            tried,
            best ->
                refresher != null && best.error().code().equals("EXPIRED")
                    ? Advice.onExpiry(best, tried, activations(), options)
                    : best.error());
  }

  private void pause(double ms) {
    try {
      if (closed.await((long) Math.ceil(ms), TimeUnit.MILLISECONDS)) {
        throw Engine.closed();
      }
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
  }

  /** {@code queuedMs} is when the checkout began to poll; infinite if it has not. */
  private List<LicensedSeat> withWait(List<LicensedSeat> seats, double queuedMs) {
    if (Double.isFinite(queuedMs)) {
      long waitedMs = (long) Math.ceil(clocks.now().monotonicMs() - queuedMs);
      seats.forEach(seat -> seat.setWaited(Duration.ofMillis(waitedMs)));
    }
    return seats;
  }

  private void logChanges(LicensedSeat seat) {
    if (!log.isOn()) {
      return;
    }
    log.write(
        "checkout", "feature", seat.feature(), "count", seat.count(), "source", seat.source());
    seat.watch(
        state ->
            log.write(
                "seat changed",
                "feature",
                seat.feature(),
                "state",
                state,
                "reason",
                seat.end().map(Seat.End::code).orElse(null)));
  }

  private final class Checkout extends Round<List<LicensedSeat>> {
    private final SeatSource.Order order;
    private final Claim.Wanted first;

    /** When the wait in a queue ends, monotonic. */
    private final double untilMs;

    private boolean isLocalFull;

    Checkout(SeatSource.Order order, double untilMs) {
      this.order = order;
      this.untilMs = untilMs;
      first = order.wanted().get(0);
    }

    @Override
    List<LicensedSeat> call(SeatSource source) {
      Path borrow = order.orBorrowed();
      boolean hasBorrow =
          borrow != null && source instanceof ServerSource && borrows.canServe(borrow, first);
      double waitMs =
          failures().isEmpty() && Double.isFinite(untilMs)
              ? order.waitMs()
              : Math.max(0, Math.floor(untilMs - clocks.now().monotonicMs()));
      return source.checkout(
          new SeatSource.Order(
              order.wanted(), waitMs, order.onQueued(), hasBorrow ? borrow : null));
    }

    @Override
    void failed(FailedSource failure) {
      String code = failure.error().code();
      isLocalFull |= !failure.isServer() && code.equals("NO_SEATS");
      log.write(
          "checkout failed", "feature", first.feature(), "source", failure.name(), "code", code);
    }

    void tryBorrow() {
      if (!isDone() && order.orBorrowed() != null && isUndecided()) {
        borrows.take(order.orBorrowed(), first).ifPresent(seat -> results.add(List.of(seat)));
      }
    }
  }

  private static final class Features extends Round<List<LicensedFeature>> {
    @Override
    List<LicensedFeature> call(SeatSource source) {
      return source.features();
    }

    @Override
    boolean isDone() {
      return false;
    }
  }
}
