package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import lic.client.LicenseException;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.HostedWays;
import lic.client.internal.servers.Access;
import lic.client.internal.servers.Address;
import lic.client.internal.session.Call;

/**
 * The seats of one hosted key, at the addresses of its newest record (docs/reference/activation.md,
 * Refreshing hosted seats).
 */
final class HostedSource {
  /** How long a call waits for all records that are due. */
  static final long DUE_WAIT_MS = 1000;

  /** Ends a call that is to be repeated at other addresses. No product sees it. */
  static final String MOVED = "MOVED";

  /** The servers at one list of addresses. The customer's own servers have no {@code ways}. */
  record Route(String id, FixedServers servers, HostedWays ways) {}

  private record Running(Route route, Engine engine) {}

  final HostedKey key;
  final ServerSource.Outage outage;

  private final HostedSources all;
  private final Flights flights;

  /** The routes of earlier records stay open, because they may have seats. */
  private final Map<String, Route> routes = new HashMap<>();

  private final Map<Call, Running> calls = new ConcurrentHashMap<>();

  /** Whether a server has refused the proof since the last refresh ended. */
  private final AtomicBoolean isRefused = new AtomicBoolean();

  private volatile HostedRecord record;

  /** Held seats continue with the newest access, also at earlier addresses. */
  private volatile Access access;

  private boolean isClosed;

  HostedSource(HostedKey key, HostedSources all) {
    this.key = key;
    this.all = all;
    flights = all.flights;
    outage = new ServerSource.Outage(all.clocks);
  }

  /** Null until the service has answered for the key in the variable. */
  HostedRecord record() {
    return record;
  }

  /** Takes note of the newest record, and sends waiting calls to its addresses. */
  synchronized void update(HostedRecord newest) {
    if (record != null && !newest.leadsLike(record)) {
      outage.forget();
    }
    record = newest;
    if (newest.access() != null) {
      access = newest.access();
    }
    calls.forEach(
        (call, at) -> {
          if (!at.route.id.equals(newest.route())) {
            at.engine.failUnlessSent(call, new LicenseException(MOVED, "The seats have moved."));
          }
        });
  }

  /**
   * Begins to refresh a record that is due, unless that was done within the hour. Returns whether
   * it is due.
   */
  boolean refreshIfDue() {
    boolean isDue = wallMs() >= record.timeMs("refreshAtMs");
    Predicate<Attempt> isFree = last -> !last.takesHour(wallMs());
    if (isDue && isFree.test(key.attempt(record))) {
      refresh(() -> key.requestIf(record, isFree, UnaryOperator.identity()));
    }
    return isDue;
  }

  /** Begins to refresh a record that is missing or may be outdated, unless its pause lasts. */
  void refreshIfFree() {
    double jitter = ThreadLocalRandom.current().nextDouble();
    refresh(
        () -> {
          key.requestIf(
              key.read().orElse(record),
              last -> last.isFree(wallMs()),
              last -> last.pausedForOutage(wallMs(), jitter));
          // The request of another process serves this one too.
          boolean isOpen = true;
          while (isOpen && key.attempt(record).isRunning(wallMs())) {
            isOpen = flights.isOpenAfter(Flights.POLL_MS);
          }
        });
  }

  /** Why the service has sent no record in the last attempt. */
  Optional<LicenseException> problem() {
    return key.attempt(record).error();
  }

  /** Throws {@code ADDRESS_INVALID} if the record has no address for this client. */
  synchronized Route routeOf(HostedRecord wanted) {
    if (isClosed) {
      throw Engine.closed();
    }
    return routes.computeIfAbsent(
        wanted.route(),
        id -> {
          List<Address> addresses = Address.servedIn(wanted.addresses(), key.name());
          HostedWays ways =
              wanted.access() == null
                  ? null
                  : new HostedWays(all.options, all.isDirectFirst, () -> access, this::refused);
          var servers =
              new FixedServers(addresses, key.name(), ways, all.options, all.clocks, all.threads);
          return new Route(id, servers, ways);
        });
  }

  /** Makes a call that a refresh may end, with {@link #MOVED} or the vendor's refusal. */
  ServerSource.Answer ask(Route route, Call call, IntConsumer onQueued) {
    Engine engine = route.servers.engine();
    calls.put(call, new Running(route, engine));
    try {
      return new ServerSource.Answer(engine, call, engine.ask(call, onQueued));
    } finally {
      calls.remove(call);
    }
  }

  synchronized List<Runnable> beginClose() {
    isClosed = true;
    var waits = new ArrayList<Runnable>();
    routes.values().forEach(route -> waits.addAll(route.servers.beginClose()));
    return waits;
  }

  private void refused() {
    isRefused.set(true);
    refreshIfFree();
  }

  private void refresh(Runnable request) {
    flights.begin(
        key.name(),
        DUE_WAIT_MS,
        () -> {
          request.run();
          key.read().ifPresent(this::update);
          // Anybody on the way can forge a refusal, so calls keep trying unless the service agrees.
          if (isRefused.getAndSet(false)) {
            calls.forEach(
                (call, at) ->
                    problem()
                        .flatMap(problem -> HostedErrors.refusal(key, problem))
                        .ifPresent(refusal -> at.engine.fail(call, refusal)));
          }
        });
  }

  private double wallMs() {
    return all.clocks.now().wallMs();
  }
}
