package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Seat;
import lic.client.internal.Log;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.ExitHook;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Setting;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/**
 * Tries the sources of a setting in their order (docs/reference/local-licenses.md). Any thread may
 * call it.
 */
public final class Sources {
  private static final double POLL_MS = 500;

  private final List<SeatSource> sources;

  /** Null if the setting leads to no servers. */
  private final ServerSource servers;

  private final Log log;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final ExitHook exitHook = new ExitHook(this::close);

  /** Reads the files. An empty setting stands for the shipped trial. */
  public Sources(Setting setting, Options options, Threads threads) {
    log = options.log();
    log.write("setting", "addresses", setting.addresses(), "paths", setting.paths());
    var files = new LicenseFiles(setting, options, threads);
    sources = new ArrayList<>(files.sources);
    servers =
        files.addresses.isEmpty() ? null : new ServerSource(files.addresses, options, threads);
    if (servers != null) {
      sources.add(servers);
    }
    exitHook.set(options.closesAtExit());
  }

  /** Takes all seats from the first source that has them. */
  public List<LicensedSeat> checkout(SeatSource.Order order) {
    List<LicensedSeat> seats = servers == null && order.waitMs() > 0 ? poll(order) : tryEach(order);
    if (log.isOn()) {
      seats.forEach(this::logChanges);
    }
    return seats;
  }

  /** The features of all sources that answer. */
  public List<LicensedFeature> features() {
    var features = new ArrayList<LicensedFeature>();
    var failed = new ArrayList<FailedSource>();
    for (SeatSource source : sources) {
      try {
        features.addAll(source.features());
      } catch (LicenseException cause) {
        failed.add(failure(source, cause));
      }
    }
    if (failed.size() == sources.size()) {
      throw FailedSource.summary(failed);
    }
    return List.copyOf(features);
  }

  /** For the calls that need servers. Throws {@code SERVERS_NOT_CONFIGURED}. */
  public Engine engine() {
    if (servers == null) {
      throw new LicenseException(
          "SERVERS_NOT_CONFIGURED", "This call needs license servers, and none are configured.");
    }
    return servers.engine();
  }

  /** Gives all seats back, and fails pending calls. Idempotent. */
  public void close() {
    closed.countDown();
    for (SeatSource source : sources) {
      source.close();
    }
    exitHook.set(false);
  }

  private List<LicensedSeat> tryEach(SeatSource.Order order) {
    var failed = new ArrayList<FailedSource>();
    for (SeatSource source : sources) {
      try {
        return source.checkout(order);
      } catch (LicenseException cause) {
        log.write(
            "checkout failed",
            "feature",
            order.wanted().get(0).feature(),
            "source",
            source.name(),
            "code",
            cause.code());
        failed.add(failure(source, cause));
      }
    }
    throw FailedSource.summary(failed);
  }

  /** Local licenses have no queue. */
  private List<LicensedSeat> poll(SeatSource.Order order) {
    double untilMs = Clocks.SYSTEM.now().monotonicMs() + order.waitMs();
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return tryEach(order);
      } catch (LicenseException cause) {
        if (!cause.code().equals("NO_SEATS")) {
          throw cause;
        } else if (isFirst && order.onQueued() != null) {
          order.onQueued().accept(1);
        }
        double leftMs = untilMs - Clocks.SYSTEM.now().monotonicMs();
        if (leftMs <= 0) {
          throw new LicenseException(
              "WAIT_OVER", "No seat became free in time. " + cause.getMessage(), cause.details());
        }
        pause(Math.min(leftMs, POLL_MS));
      }
    }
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

  private void logChanges(LicensedSeat seat) {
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

  /** Throws the errors that end the whole call. */
  private static FailedSource failure(SeatSource source, LicenseException cause) {
    if (Set.of("CANCELLED", "CLOSED").contains(cause.code())) {
      throw cause;
    }
    return new FailedSource(source.name(), cause);
  }
}
