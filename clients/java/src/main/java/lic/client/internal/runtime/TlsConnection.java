package lic.client.internal.runtime;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import lic.client.LicenseException;
import lic.client.internal.license.Encodings;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;
import lic.client.internal.wire.Frame;

/**
 * A connection over a real socket. It has a thread for each direction, so that no server can block
 * the logic.
 */
final class TlsConnection implements Connection {
  private static final int CONNECT_MS_MAX = 5000;
  private static final int TUNNEL_MS_MAX = 10_000;

  /** The reader waits while so many messages are on their way to the logic. */
  private static final int UNHANDLED_MAX = 512;

  /** A longer message counts as several. */
  private static final int MESSAGE_CHARS = 4096;

  private static final String PROTOCOL = "TLSv1.3";
  private static final List<String> CIPHER_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private final Address address;

  /** Null for a direct connection. */
  private final HttpProxy proxy;

  private final Listener listener;
  private final Executor logic;
  private final Threads threads;
  private final Names names;
  private final AddressRace race;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final BlockingQueue<Frame> outbox = new LinkedBlockingQueue<>();
  private final Semaphore unhandled = new Semaphore(UNHANDLED_MAX);
  private volatile Socket socket;
  private volatile boolean isSecured;
  private volatile boolean isEnded;

  private TlsConnection(Address address, Listener listener, TlsNetwork network) {
    this.address = address;
    this.listener = listener;
    proxy = network.proxy();
    names = network.names();
    logic = network.logic();
    threads = network.threads();
    race = new AddressRace(threads, CONNECT_MS_MAX);
  }

  /**
   * Loads the JDK's classes for sockets and TLS. That takes so long that the first server would
   * seem slow, and all others would be dialled too.
   */
  static void prepare() {
    try (Socket unconnected = newContext().getSocketFactory().createSocket()) {
      unconnected.setTcpNoDelay(true);
      InetAddress.getLoopbackAddress();
    } catch (IOException | GeneralSecurityException reportedByEachDial) {
      return;
    }
  }

  /** Calls the listener through the network's {@code logic}. */
  static Connection dial(Address address, Listener listener, TlsNetwork network) {
    var connection = new TlsConnection(address, listener, network);
    try {
      network.threads().start("lic-reader", connection::read);
    } catch (LicenseException noThread) {
      connection.fail(noThread);
    }
    return connection;
  }

  @Override
  public void send(String text) {
    outbox.add(new Frame(Frame.TEXT, text));
  }

  @Override
  public void close() {
    if (!isSecured) {
      abort();
    } else if (!isEnded) {
      end();
    }
  }

  @Override
  public void abort() {
    // First the flag, for a socket that the reader is about to make. Last the writer, which would
    // send an end frame.
    isEnded = true;
    ended.complete(null);
    race.end();
    closeSocket(true);
    end();
  }

  /** Makes both threads end. */
  private void end() {
    isEnded = true;
    unhandled.release(UNHANDLED_MAX);
    outbox.add(new Frame(Frame.END, ""));
  }

  private void read() {
    try {
      connect(proxy == null ? address : proxy.address);
      if (proxy != null) {
        proxy.tunnel(socket, address, TUNNEL_MS_MAX);
      }
      tell(listener::accepted);
      SSLSocket tls = handshake();
      String certificateSha256 =
          Encodings.sha256(tls.getSession().getPeerCertificates()[0].getEncoded());
      InputStream input = tls.getInputStream();
      OutputStream output = new BufferedOutputStream(tls.getOutputStream());
      // A pong as the first frame announces that this client aborts with a reset, so that a bare
      // FIN means its end. A proxy would forward a reset as a FIN.
      if (proxy == null) {
        outbox.add(new Frame(Frame.PONG, ""));
      }
      threads.start("lic-writer", () -> write(output));
      isSecured = true;
      tell(() -> listener.secured(certificateSha256));
      readFrames(input);
    } catch (Throwable cause) {
      fail(cause);
    }
  }

  /** Also a lack of threads, file descriptors or memory costs only this connection. */
  private void fail(Throwable cause) {
    try {
      String why =
          describe(cause) + (proxy == null ? "" : " (through the proxy " + proxy.address + ")");
      if (Breakdown.of(cause, socket != null) == Breakdown.FOREIGN) {
        tell(() -> listener.foreign(why));
      } else {
        tell(() -> listener.failed(why));
      }
    } catch (OutOfMemoryError noticedAsSilence) {
      return;
    }
  }

  private void readFrames(InputStream input) throws IOException {
    while (!isEnded) {
      Frame frame = Frame.read(input);
      if (frame.kind() == Frame.TEXT) {
        int weight = Math.min(1 + frame.text().length() / MESSAGE_CHARS, UNHANDLED_MAX);
        tell(() -> listener.received(frame.text()), weight);
      } else if (frame.kind() == Frame.END) {
        throw new EOFException();
      } else if (frame.kind() == Frame.PING && outbox.isEmpty()) {
        outbox.add(new Frame(Frame.PONG, ""));
      }
    }
  }

  private void write(OutputStream output) {
    try {
      Frame frame;
      do {
        frame = outbox.take();
        output.write(frame.encode());
        if (outbox.isEmpty() || frame.kind() == Frame.END) {
          output.flush();
        }
      } while (frame.kind() != Frame.END);
      closeSocket(false);
    } catch (Throwable cause) {
      // The reader reports the failure.
      closeSocket(true);
    }
  }

  private void connect(Address peer) throws IOException, InterruptedException {
    List<InetAddress> addresses =
        names.addressesOf(peer.host(), () -> tell(listener::lookingUp), ended);
    tell(listener::resolved);
    socket = race.connect(addresses, peer.port());
    if (isEnded) {
      socket.close();
    }
  }

  private SSLSocket handshake() throws IOException, GeneralSecurityException {
    // With its own context the connection resumes no earlier TLS session, which would have that
    // session's certificate.
    SSLContext context = newContext();
    // The socket is closed only by this class, which decides between a reset and an orderly end.
    var tls =
        (SSLSocket)
            context.getSocketFactory().createSocket(socket, address.host(), address.port(), false);
    tls.setEnabledProtocols(new String[] {PROTOCOL});
    // The JVM's defaults may be meant for other peers. What its security policy disables stays so.
    if (Collections.disjoint(CIPHER_SUITES, List.of(tls.getEnabledCipherSuites()))) {
      var suites = new ArrayList<>(CIPHER_SUITES);
      suites.retainAll(List.of(tls.getSupportedCipherSuites()));
      tls.setEnabledCipherSuites(suites.toArray(String[]::new));
    }
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setServerNames(tlsNames(address.host()));
    tls.setSSLParameters(parameters);
    tls.startHandshake();
    return tls;
  }

  /** Hosted seats are routed by this name. By itself, the JDK would send none without a dot. */
  private static List<SNIServerName> tlsNames(String host) {
    try {
      boolean isIpAddress = host.matches("[\\d.]+|\\[.*");
      return isIpAddress ? List.of() : List.of(new SNIHostName(host.replaceFirst("\\.$", "")));
    } catch (IllegalArgumentException notAllowedInTls) {
      return List.of();
    }
  }

  private static SSLContext newContext() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance(PROTOCOL);
    context.init(null, new TrustManager[] {new AnyCertificate()}, null);
    return context;
  }

  private void tell(Runnable event) {
    tell(event, 1);
  }

  private void tell(Runnable event, int weight) {
    unhandled.acquireUninterruptibly(weight);
    logic.execute(
        () -> {
          unhandled.release(weight);
          if (!isEnded) {
            event.run();
          }
        });
  }

  private void closeSocket(boolean resets) {
    try (Socket closing = socket) {
      if (closing != null && resets) {
        closing.setSoLinger(true, 0);
      }
    } catch (IOException alreadyClosed) {
      return;
    }
  }

  private String describe(Throwable cause) {
    if (cause instanceof SocketTimeoutException) {
      return "no answer";
    } else if (cause instanceof EOFException) {
      return "the connection was closed";
    } else if (cause instanceof SSLException && !isSecured) {
      return "the TLS handshake failed (the server and this JVM must allow TLS 1.3): "
          + cause.getMessage();
    }
    return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
  }
}
