package lic.client.internal.sources;

import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.ProxyFallbackDialer;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.session.Call;
import lic.client.internal.time.Clocks;

/** The servers of one setting, or of one hosted key. */
final class FixedServers extends ServerSource {
  private final String origin;
  private final Threads threads;
  private volatile List<Address> addresses;
  private volatile ProxyFallbackDialer dialer;
  private volatile Engine engine;
  private boolean isClosed;

  /**
   * {@code origin} names where the addresses are from. Only hosted servers have a {@code dialer}.
   */
  FixedServers(
      List<Address> addresses,
      String origin,
      ProxyFallbackDialer dialer,
      Options options,
      Clocks clocks,
      Threads threads) {
    super(options, new Outage(clocks));
    this.addresses = addresses;
    this.origin = origin;
    this.dialer = dialer;
    this.threads = threads;
  }

  @Override
  Answer ask(Supplier<Call> calls, IntConsumer onQueued) {
    Call call = calls.get();
    Engine started = engine();
    return new Answer(started, call, started.ask(call, onQueued));
  }

  @Override
  FixedServers watch() {
    engine().watch();
    return this;
  }

  @Override
  void requireNoOutage() {
    LicenseException error = health().error().orElse(null);
    if (error != null) {
      throw error;
    }
  }

  /** After {@link #watch}. It takes no lock, and its error is not {@link #explained}. */
  Health health() {
    return engine.health();
  }

  @Override
  public synchronized List<Runnable> beginClose() {
    isClosed = true;
    return engine == null ? List.of() : List.of(engine.beginClose());
  }

  @Override
  LicenseException explained(LicenseException cause) {
    if (!Set.of("NO_SERVER", "NO_QUORUM", "SERVER_NOT_TRUSTED").contains(cause.code())) {
      return cause;
    }
    var message = new StringBuilder(cause.getMessage().replaceFirst("\\.$", ""));
    message.append(". The addresses are from ").append(origin).append('.');
    for (Address address : addresses) {
      if (cause.code().equals("NO_SERVER") && address.host().matches("(?i).*\\.lic")) {
        message
            .append(' ')
            .append(address.host())
            .append(" was treated as a host name because no such file exists.");
      }
    }
    return new LicenseException(
        cause.code(), message.toString(), cause.details(), cause.getCause());
  }

  /** Null unless the servers are hosted. */
  ProxyFallbackDialer dialer() {
    return dialer;
  }

  /** Takes calls and seats to other servers. */
  synchronized void moveTo(List<Address> next, ProxyFallbackDialer nextDialer) {
    addresses = next;
    dialer = nextDialer;
    if (engine != null) {
      engine.moveTo(next, nextDialer, options);
    }
  }

  /** Starts an engine at the first call, and after a failure. */
  synchronized Engine engine() {
    if (isClosed) {
      throw Engine.closed();
    } else if (engine == null || engine.hasFailed()) {
      engine = Engine.start(addresses, dialer, options, threads);
    }
    return engine;
  }
}
