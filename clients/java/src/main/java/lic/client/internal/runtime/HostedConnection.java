package lic.client.internal.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import lic.client.LicenseException;
import lic.client.internal.runtime.ProxyFallbackDialer.Outcome;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;

/**
 * A connection to hosted seats, through a proxy or directly, whichever is ready first. Everything
 * but {@link #pace} runs in the thread of the logic.
 */
final class HostedConnection implements Connection {
  /** The second way is tried after so long without a finished handshake. */
  private static final long HEAD_START_MS = 1000;

  private final Address address;
  private final Listener listener;
  private final TlsNetwork network;
  private final ProxyFallbackDialer dialer;
  private final Deque<Way> untried = new ArrayDeque<>();
  private final List<Way> dialling = new ArrayList<>();
  private final StringJoiner causes = new StringJoiner("; ");
  private final CountDownLatch decided = new CountDownLatch(1);
  private boolean hasTwoRoutes;
  private Way winner;
  private boolean isAccepted;
  private boolean hasMessage;
  private boolean isForeign;

  private HostedConnection(
      Address address, Listener listener, TlsNetwork network, ProxyFallbackDialer dialer) {
    this.address = address;
    this.listener = listener;
    this.network = network;
    this.dialer = dialer;
  }

  static Connection dial(
      Address address, Listener listener, TlsNetwork network, ProxyFallbackDialer dialer) {
    var connection = new HostedConnection(address, listener, network, dialer);
    try {
      network.threads().start("lic-dial", connection::pace);
    } catch (LicenseException noThread) {
      connection.unlessDecided(() -> listener.failed(noThread.getMessage()));
    }
    return connection;
  }

  @Override
  public void send(String text) {
    winner.connection.send(text);
  }

  @Override
  public void verified() {
    dialer.verified(address);
    if (hasTwoRoutes) {
      dialer.isDirectFirst.set(winner.proxy == null);
    }
  }

  @Override
  public void refused() {
    dialer.note(address, Outcome.REFUSED);
  }

  @Override
  public void close() {
    endRace();
    if (winner != null) {
      winner.connection.close();
    }
  }

  @Override
  public void abort() {
    endRace();
    if (winner != null) {
      winner.connection.abort();
    }
  }

  /** Has a thread of its own, because the choice of a proxy may block. */
  private void pace() {
    ProxyChoice choice = dialer.choose(address);
    unlessDecided(() -> begin(choice));
    if (!choice.hasFallback()) {
      return;
    }
    try {
      decided.await(HEAD_START_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException onlyShortensTheWait) {
      Thread.currentThread().interrupt();
    }
    unlessDecided(this::dialNext);
  }

  private void unlessDecided(Runnable action) {
    network
        .logic()
        .execute(
            () -> {
              if (decided.getCount() > 0) {
                action.run();
              }
            });
  }

  private void begin(ProxyChoice choice) {
    hasTwoRoutes = choice.hasFallback();
    untried.add(new Way(choice.proxy()));
    if (hasTwoRoutes && dialer.isDirectFirst.get()) {
      untried.addFirst(new Way(null));
    } else if (hasTwoRoutes) {
      untried.addLast(new Way(null));
    }
    dialNext();
  }

  private void dialNext() {
    Way way = untried.poll();
    if (way != null) {
      dialling.add(way);
      way.connection = network.through(way.proxy).dial(address, way);
    }
  }

  private void report(String failure) {
    if (isForeign) {
      listener.foreign(failure);
    } else {
      listener.failed(failure);
    }
  }

  private void endRace() {
    decided.countDown();
    dialling.forEach(way -> way.connection.abort());
    dialling.clear();
  }

  private final class Way implements Listener {
    /** Null for the direct way. */
    private final HttpProxy proxy;

    private Connection connection;

    Way(HttpProxy proxy) {
      this.proxy = proxy;
    }

    @Override
    public void lookingUp() {
      listener.lookingUp();
    }

    @Override
    public void resolved() {
      listener.resolved();
    }

    @Override
    public void accepted() {
      isAccepted = true;
      dialer.accepted(address);
      listener.accepted();
    }

    @Override
    public void secured(String certificateSha256) {
      winner = this;
      dialling.remove(this);
      endRace();
      dialer.secured(address);
      if (hasTwoRoutes) {
        // Until a welcome is verified, this way may be one that stays silent.
        dialer.isDirectFirst.set(proxy != null);
      }
      // The other way may still have waited for the resolver.
      listener.resolved();
      listener.secured(certificateSha256);
    }

    @Override
    public void received(String text) {
      hasMessage = true;
      dialer.received(address);
      listener.received(text);
    }

    @Override
    public void foreign(String why) {
      isForeign = true;
      failed(why);
    }

    @Override
    public void failed(String why) {
      if (this == winner) {
        dialer.note(address, hasMessage ? Outcome.REACHED : Outcome.SILENT);
        report(why);
        return;
      }
      connection.abort();
      dialling.remove(this);
      causes.add(hasTwoRoutes && proxy == null ? why + " (directly)" : why);
      dialNext();
      if (dialling.isEmpty()) {
        dialer.dialFailed(address, isAccepted);
        report(causes.toString());
      }
    }
  }
}
