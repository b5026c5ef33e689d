package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import lic.client.Health;
import lic.client.Health.State;
import lic.client.LicenseException;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;

/**
 * The health of a client's sources (clients/README.md, Watching the servers). A thread checks them,
 * since files may come and go. Any thread may call it.
 */
final class SourceWatch {
  private static final double CHECK_EVERY_MS = 5000;

  /** Only one of this many checks may ask the vendor's service. */
  private static final int CHECKS_PER_REFRESH = 12;

  /** The client's state is the first of these that one of its sources has. */
  private static final List<State> BEST_FIRST =
      List.of(State.AVAILABLE, State.RECONNECTING, State.CONNECTING);

  private final Sources sources;
  private final Threads threads;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** The usable local licenses, and the servers of each source. */
  private final Set<SeatSource> watched = new LinkedHashSet<>();

  /** Why no source was usable in the last check, or null. */
  private LicenseException error;

  SourceWatch(Sources sources, Threads threads) {
    this.sources = sources;
    this.threads = threads;
  }

  /** Neither blocks nor throws. */
  Health health() {
    try {
      start();
    } catch (LicenseException noThread) {
      return new Health(noThread);
    }
    return current();
  }

  /** Returns at the first source that could serve a checkout. */
  void connect() {
    start();
    sources.search(Connect::new, Sources.Vendor.MAY_BE_ASKED);
  }

  /** Goes through the sources without waiting for servers. */
  void check(Sources.Vendor vendor) {
    List<SeatSource> before = watched();
    var found = new ArrayList<SeatSource>();
    try {
      sources.search(() -> new Check(found), vendor);
      replace(before, found, null);
    } catch (LicenseException cause) {
      // An interrupt of this thread says nothing about the sources.
      if (!Thread.interrupted()) {
        replace(before, found, cause);
      }
    }
  }

  synchronized Health current() {
    return bestOf(watched.stream().map(SourceWatch::healthOf).toList(), error);
  }

  /** {@code error} is that of the last check, or null. */
  static Health bestOf(List<Health> all, LicenseException error) {
    for (State state : BEST_FIRST) {
      Optional<Health> first = all.stream().filter(one -> one.state() == state).findFirst();
      if (first.isPresent()) {
        return first.get();
      }
    }
    if (error != null) {
      return new Health(error);
    }
    return all.isEmpty() ? new Health(State.CONNECTING) : all.get(0);
  }

  private static Health healthOf(SeatSource source) {
    if (!(source instanceof FixedServers servers)) {
      return new Health(State.AVAILABLE);
    }
    Health health = servers.health();
    return health.error().map(cause -> new Health(servers.explained(cause))).orElse(health);
  }

  private void start() {
    if (isStarted.compareAndSet(false, true)) {
      try {
        threads.start("lic-health", this::run);
      } catch (LicenseException noThread) {
        isStarted.set(false);
        throw noThread;
      }
    }
  }

  private void run() {
    try {
      Threads.despiteFullHeap(this::keepChecking);
    } finally {
      // If an error has ended the thread, the next call starts another.
      isStarted.set(false);
    }
  }

  private void keepChecking() {
    long count = 0;
    do {
      boolean mayAsk = count++ % CHECKS_PER_REFRESH == 0;
      check(mayAsk ? Sources.Vendor.MAY_BE_ASKED : Sources.Vendor.NOT_ASKED);
    } while (sources.isOpenAfter(CHECK_EVERY_MS));
  }

  private synchronized List<SeatSource> watched() {
    return List.copyOf(watched);
  }

  /** Keeps what {@link #connect} has added during the check. */
  private synchronized void replace(
      List<SeatSource> before, List<SeatSource> found, LicenseException cause) {
    before.forEach(watched::remove);
    found.forEach(watched::remove);
    watched.addAll(found);
    error = cause;
  }

  /** Returns what has the health of the source. */
  private SeatSource watch(SeatSource source) {
    SeatSource own = source instanceof ServerSource servers ? servers.watch() : source;
    synchronized (this) {
      watched.add(own);
    }
    return own;
  }

  private final class Connect extends Round<SeatSource> {
    @Override
    SeatSource call(SeatSource source) {
      source.connect();
      return watch(source);
    }
  }

  private final class Check extends Round<SeatSource> {
    private final List<SeatSource> found;

    Check(List<SeatSource> found) {
      this.found = found;
    }

    @Override
    SeatSource call(SeatSource source) {
      if (source instanceof ServerSource servers) {
        found.add(watch(servers));
        servers.requireNoOutage();
      } else {
        source.connect();
        found.add(watch(source));
      }
      return source;
    }

    @Override
    boolean isDone() {
      return false;
    }

    @Override
    boolean waitsForServers() {
      return false;
    }
  }
}
