package lic.client.internal.runtime;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Connects to the first IP address of a host that answers, without waiting for silent ones (RFC
 * 8305). Attempts have threads, since an interrupt would close the socket of a channel.
 */
final class AddressRace {
  /** The next address is tried after so long without an answer. */
  private static final long NEXT_ADDRESS_MS = 100;

  /** The failure is null for a connected socket. */
  private record Outcome(Socket socket, IOException failure) {}

  private final Threads threads;
  private final int connectMsMax;
  private final List<Socket> attempts = new ArrayList<>();
  private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
  private boolean isOver;

  /** Each attempt gets {@code connectMsMax}, where 0 is no limit. */
  AddressRace(Threads threads, int connectMsMax) {
    this.connectMsMax = connectMsMax;
    this.threads = threads;
  }

  /** Blocks, and throws the most telling failure. There must be at least one address. */
  Socket connect(List<InetAddress> addresses, int port) throws IOException, InterruptedException {
    List<InetAddress> untried = interleaved(addresses);
    try {
      var failures = new ArrayList<IOException>();
      while (true) {
        if (!untried.isEmpty()) {
          begin(new InetSocketAddress(untried.remove(0), port), addresses.size() == 1);
        }
        Outcome outcome = outcomes.poll(NEXT_ADDRESS_MS, TimeUnit.MILLISECONDS);
        if (outcome == null) {
          continue;
        } else if (outcome.failure == null) {
          return keep(outcome.socket);
        }
        failures.add(outcome.failure);
        if (failures.size() == addresses.size()) {
          throw mostTelling(failures);
        }
      }
    } finally {
      end();
    }
  }

  /** Gives up the attempts that have not won. Any thread may call it. */
  synchronized void end() {
    isOver = true;
    for (Socket attempt : attempts) {
      try {
        attempt.close();
      } catch (IOException alreadyClosed) {
        continue;
      }
    }
  }

  /**
   * A refusal, or else the last failure. That this machine has no route to another address, as
   * without IPv6, says nothing about the host.
   */
  static IOException mostTelling(List<IOException> failures) {
    return failures.stream()
        .filter(ConnectException.class::isInstance)
        .findFirst()
        .orElse(failures.get(failures.size() - 1));
  }

  /** Alternates between the families, beginning with the resolver's first. */
  static List<InetAddress> interleaved(List<InetAddress> addresses) {
    Class<?> family = addresses.get(0).getClass();
    var ordered = new ArrayList<>(addresses.stream().filter(family::isInstance).toList());
    int at = 1;
    for (InetAddress address : addresses) {
      if (!family.isInstance(address)) {
        ordered.add(Math.min(at, ordered.size()), address);
        at += 2;
      }
    }
    return ordered;
  }

  private void begin(InetSocketAddress target, boolean isAlone) throws SocketException {
    Socket socket = newAttempt();
    if (isAlone) {
      attempt(socket, target);
    } else {
      threads.start("lic-connect", () -> attempt(socket, target));
    }
  }

  private void attempt(Socket socket, InetSocketAddress target) {
    try {
      socket.setTcpNoDelay(true);
      socket.connect(target, connectMsMax);
      outcomes.add(new Outcome(socket, null));
    } catch (Throwable cause) {
      var failure = cause instanceof IOException known ? known : new IOException(cause);
      outcomes.add(new Outcome(socket, failure));
    }
  }

  private synchronized Socket newAttempt() throws SocketException {
    if (isOver) {
      throw new SocketException("the connection attempt was cancelled");
    }
    var socket = new Socket(Proxy.NO_PROXY);
    attempts.add(socket);
    return socket;
  }

  private synchronized Socket keep(Socket winner) {
    attempts.remove(winner);
    return winner;
  }
}
