package lic.client.internal.sources;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.ProxyFallbackDialer;
import lic.client.internal.runtime.Retries;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Access;
import lic.client.internal.servers.Address;
import lic.client.internal.session.Call;
import lic.client.internal.session.Holding;

/**
 * The seats of one hosted key, at the addresses of its newest record (clients/README.md, Refreshing
 * hosted seats).
 */
final class HostedSource {
  /** How long a call waits for all records that are due. */
  static final long DUE_WAIT_MS = 1000;

  /** How often a client that is cut off from its seats looks whether it may ask the service. */
  private static final long CUT_OFF_POLL_MS = 500;

  final HostedKey key;
  final ServerSource.Outage outage;

  private final HostedSources all;
  private final Flights flights;

  private final Map<Call, Engine> calls = new ConcurrentHashMap<>();
  private final Set<Holding> held = ConcurrentHashMap.newKeySet();

  /** Whether a thread runs {@link #keepAsking}. */
  private final AtomicBoolean isAsking = new AtomicBoolean();

  /** Whether a server has refused the proof since the last refresh ended. */
  private final AtomicBoolean isRefused = new AtomicBoolean();

  /** Whether a call has failed after a refusal, and no refresh has taken note of that yet. */
  private final AtomicBoolean isWanted = new AtomicBoolean();

  private volatile HostedRecord record;

  /** Each hello proves the newest access. */
  private volatile Access access;

  /** Null before the first call. They are at the addresses of this {@code route}. */
  private volatile FixedServers servers;

  private String route;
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

  /** Takes note of the newest record, and takes calls and seats to its addresses. */
  synchronized void update(HostedRecord newest) {
    if (record != null && !newest.leadsLike(record)) {
      outage.forget();
    }
    record = newest;
    if (newest.access() != null) {
      access = newest.access();
    }
    try {
      if (servers != null) {
        follow();
      }
    } catch (LicenseException noUsableAddress) {
      // Held seats keep their addresses, and each call reports the error.
      return;
    }
  }

  /**
   * Begins to refresh a record that is due, unless that was done within the hour. Returns whether
   * it is due.
   */
  boolean refreshIfDue() {
    boolean isDue = wallMs() >= record.timeMs("refreshAtMs");
    Predicate<Attempt> isFree = last -> !last.takesHour(wallMs());
    if (isDue && isFree.test(key.attempt(record))) {
      refresh(() -> key.requestIf(record, isFree, UnaryOperator.identity(), retries()));
    }
    return isDue;
  }

  /** Begins to refresh a record that is missing or may be outdated, unless its pause lasts. */
  void refreshIfFree() {
    double jitter = ThreadLocalRandom.current().nextDouble();
    refresh(
        () -> {
          boolean hasAsked =
              key.requestIf(
                  key.read().orElse(record),
                  last -> last.isFree(wallMs()),
                  last -> last.pausedForOutage(wallMs(), jitter),
                  retries());
          // The request of another process serves this one too.
          boolean isOpen = true;
          while (isOpen && key.attempt(record).isRunning(wallMs())) {
            isOpen = flights.isOpenAfter(Flights.POLL_MS);
          }
          return hasAsked;
        });
  }

  /** Begins the refresh for a call that has missed the servers. A refusal overrides the pause. */
  void refreshAfterMiss() {
    if (isShutOut()) {
      isWanted.set(true);
    }
    refreshIfFree();
  }

  /** Waits for {@link #refreshAfterMiss} until a monotonic time. */
  void awaitRefresh(double untilMs) {
    flights.await(key.name(), untilMs);
    // The refresh that was running may have been about to end.
    if (isWanted.get()) {
      refreshIfFree();
      flights.await(key.name(), untilMs);
    }
  }

  /** Why the service has sent no record in the last attempt. */
  Optional<LicenseException> problem() {
    return key.attempt(record).error();
  }

  /** The error for calls that have missed the server, if the service has given the reason. */
  Optional<LicenseException> verdict() {
    Attempt last = key.attempt(record);
    // A move may be signed or called off at any time.
    boolean isOutdated = last.needsClerk() && last.isFree(wallMs());
    return last.error()
        .filter(problem -> !isOutdated)
        .flatMap(problem -> HostedErrors.verdict(key, problem));
  }

  /** Throws {@code ADDRESS_INVALID} if the record has no address for this client. */
  synchronized FixedServers servers() {
    if (isClosed) {
      throw Engine.closed();
    }
    follow();
    return servers;
  }

  /** Makes a call that a refresh may end with the service's {@link #verdict}. */
  ServerSource.Answer ask(Engine engine, Call call, IntConsumer onQueued) {
    calls.put(call, engine);
    try {
      Call.Done done = engine.ask(call, onQueued);
      done.holdings().forEach(this::watch);
      return new ServerSource.Answer(engine, call, done);
    } finally {
      calls.remove(call);
    }
  }

  synchronized List<Runnable> beginClose() {
    isClosed = true;
    return servers == null ? List.of() : servers.beginClose();
  }

  /** Points the servers at the addresses of the newest record. */
  private void follow() {
    if (record.route().equals(route)) {
      return;
    }
    List<Address> addresses = Address.servedIn(record.addresses(), key.name());
    ProxyFallbackDialer dialer =
        record.access() == null
            ? null
            : new ProxyFallbackDialer(all.options, all.isDirectFirst, () -> access, this::refused);
    if (servers == null) {
      servers =
          new FixedServers(addresses, key.name(), dialer, all.options, all.clocks, all.threads);
    } else {
      servers.moveTo(addresses, dialer);
    }
    route = record.route();
  }

  private void watch(Holding holding) {
    held.add(holding);
    holding.watch(
        state -> {
          if (state == Seat.State.ENDED) {
            held.remove(holding);
          } else if (state == Seat.State.LOST) {
            beginAsking();
          }
        });
  }

  private void refused() {
    isRefused.set(true);
    refreshIfFree();
    if (!held.isEmpty()) {
      beginAsking();
    }
  }

  private void beginAsking() {
    if (isAsking.compareAndSet(false, true) && !flights.start(this::keepAsking)) {
      isAsking.set(false);
    }
  }

  /** The seats may have moved, and no call of the product may come to find that out. */
  private void keepAsking() {
    while (flights.isOpenAfter(CUT_OFF_POLL_MS)) {
      // Cleared before the look, so that a loss after the look starts another thread.
      isAsking.set(false);
      if (!isCutOff() || !isAsking.compareAndSet(false, true)) {
        return;
      }
      Threads.despiteFullHeap(this::refreshIfFree);
    }
  }

  private boolean isCutOff() {
    boolean isShutOut = isShutOut();
    return held.stream().anyMatch(one -> isShutOut || one.reported() == Seat.State.LOST);
  }

  private boolean isShutOut() {
    ProxyFallbackDialer dialer = servers.dialer();
    return dialer != null && dialer.find(ProxyFallbackDialer.Outcome.REFUSED).isPresent();
  }

  private Retries retries() {
    boolean hasLostSeat = held.stream().anyMatch(one -> one.reported() == Seat.State.LOST);
    return hasLostSeat ? Retries.FOR_LOST_SEAT : Retries.HURRIED;
  }

  /** {@code request} returns whether it has asked the service. */
  private void refresh(BooleanSupplier request) {
    flights.begin(
        key.name(),
        DUE_WAIT_MS,
        () -> {
          boolean hasAsked = request.getAsBoolean();
          if (isWanted.getAndSet(false) && !hasAsked) {
            requestDespitePause();
          }
          key.read().ifPresent(this::update);
          // Anybody on the way can forge a refusal, so calls keep trying unless the service agrees.
          if (isRefused.getAndSet(false)) {
            calls.forEach((call, engine) -> verdict().ifPresent(error -> engine.fail(call, error)));
          }
        });
  }

  /** The last answer of the service may be older than the reason for the refusal. */
  private void requestDespitePause() {
    Predicate<Attempt> isFree = last -> last.isFreeForRefusedCall(wallMs());
    key.requestIf(key.read().orElse(record), isFree, UnaryOperator.identity(), Retries.NONE);
  }

  private double wallMs() {
    return all.clocks.now().wallMs();
  }
}
