package lic.client.internal.runtime;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import lic.client.internal.servers.Address;

/**
 * One request on one connection. It runs in a thread of its own, because sockets ignore interrupts.
 * The JDK's {@code HttpURLConnection} can't serve: it either looks up the name that only a proxy
 * has to know, or sends the proxy's password only if the whole JVM is configured for that.
 */
final class HttpPost {
  /** Nobody waits longer for a thread that can't be woken, as during the lookup of a name. */
  private static final Duration JOIN_MAX = Duration.ofMillis(200);

  private final Address service;
  private final HttpProxy proxy;
  private final byte[] request;
  private final Threads threads = new Threads();
  private final AddressRace race = new AddressRace(threads, 0);
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
  private boolean hasConnected;
  private Breakdown breakdown = Breakdown.OTHER;

  /** Null until an address has accepted the connection. */
  private volatile Socket socket;

  private volatile boolean isOver;

  /** {@code proxy} is null for a direct connection, and {@code request} has the head and body. */
  HttpPost(Address service, HttpProxy proxy, String request) {
    this.service = service;
    this.proxy = proxy;
    this.request = request.getBytes(StandardCharsets.UTF_8);
  }

  /** Blocks, and closes the connection in any case. Both limits count from now. */
  HttpAnswer send(long connectMsMax, long answerMsMax) throws IOException {
    long sinceNanos = System.nanoTime();
    try {
      if (Thread.interrupted()) {
        throw Engine.cancelled();
      }
      threads.start("lic-post", this::run);
      connected.get(connectMsMax, TimeUnit.MILLISECONDS);
      hasConnected = true;
      return answer.get(answerMsMax - msSince(sinceNanos), TimeUnit.MILLISECONDS);
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    } catch (TimeoutException cause) {
      long seconds = Math.round((hasConnected ? answerMsMax : connectMsMax) / 1000.0);
      throw new IOException("it did not answer within " + seconds + " s", cause);
    } catch (ExecutionException failure) {
      breakdown = Breakdown.of(failure.getCause(), socket != null);
      throw new IOException(failure.getCause().toString(), failure);
    } finally {
      isOver = true;
      race.end();
      closeSocket();
      threads.join(JOIN_MAX);
    }
  }

  /** Whether {@link #send} has got as far as the service, and has verified its certificate. */
  boolean hasConnected() {
    return hasConnected;
  }

  /** How {@link #send} has failed. */
  Breakdown breakdown() {
    return breakdown;
  }

  /** Makes {@link #send} throw a {@code CancellationException}. Any thread may call it. */
  void cancel() {
    connected.cancel(false);
    answer.cancel(false);
  }

  static long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  private void run() {
    try {
      Address next = proxy == null ? service : proxy.address;
      socket = race.connect(List.of(InetAddress.getAllByName(next.host())), next.port());
      if (isOver) {
        closeSocket();
      }
      if (proxy != null) {
        proxy.tunnel(socket, service, 0);
      }
      Socket channel = service.scheme().equals("https") ? secured() : socket;
      connected.complete(null);
      channel.getOutputStream().write(request);
      answer.complete(HttpAnswer.read(new BufferedInputStream(channel.getInputStream())));
    } catch (Throwable cause) {
      connected.completeExceptionally(cause);
      answer.completeExceptionally(cause);
    }
  }

  private void closeSocket() {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException alreadyClosed) {
      return;
    }
  }

  /** Uses the JVM's default TLS, with its trust store. */
  private Socket secured() throws IOException {
    var platform = (SSLSocketFactory) SSLSocketFactory.getDefault();
    String name = service.host().replaceAll("[\\[\\]]", "");
    var tls = (SSLSocket) platform.createSocket(socket, name, service.port(), true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tls.setSSLParameters(parameters);
    tls.startHandshake();
    return tls;
  }
}
