package lic.client.internal.runtime;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import lic.client.LicenseException;

/**
 * One request. It runs in a thread of its own, because {@link HttpURLConnection} ignores interrupts
 * and has no deadline for a whole request.
 */
final class HttpPost {
  record Answer(int status, String text) {}

  /** Nobody waits longer for a thread that can't be woken, as during the lookup of a name. */
  private static final Duration JOIN_MAX = Duration.ofMillis(200);

  private static final int READ_BYTES = 8192;
  private static final long DISCONNECT_MS = 10;

  private final URI url;
  private final int requestMsMax;
  private final HttpsSockets sockets;
  private final Threads threads = new Threads();
  private final CompletableFuture<Answer> answer = new CompletableFuture<>();

  /** The connection while a request without TLS uses it. */
  private volatile HttpURLConnection plain;

  HttpPost(URI url, HttpProxy proxy, int requestMsMax) {
    this.url = url;
    this.requestMsMax = requestMsMax;
    sockets = new HttpsSockets(proxy);
  }

  /** Blocks, and closes the connection in any case. */
  Answer send(String body) throws InterruptedException, ExecutionException, TimeoutException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      threads.start("lic-post", () -> run(body.getBytes(StandardCharsets.UTF_8)));
      return answer.get(requestMsMax, TimeUnit.MILLISECONDS);
    } finally {
      cancel();
      disconnect();
      threads.join(JOIN_MAX);
    }
  }

  /** Makes {@link #send} throw a {@code CancellationException}. Any thread may call it. */
  void cancel() {
    answer.cancel(false);
  }

  private void run(byte[] body) {
    try {
      answer.complete(exchange(body));
    } catch (Throwable cause) {
      answer.completeExceptionally(cause);
    }
  }

  private Answer exchange(byte[] body) throws IOException {
    var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(sockets);
      // The JDK asks this about a certificate for another name. The host's default may accept all.
      secure.setHostnameVerifier((host, session) -> false);
    } else {
      plain = connection;
    }
    // These only end a thread that could not be disconnected at the deadline.
    connection.setConnectTimeout(2 * requestMsMax);
    connection.setReadTimeout(2 * requestMsMax);
    connection.setInstanceFollowRedirects(false);
    connection.setUseCaches(false);
    connection.setDoOutput(true);
    // A streamed request is never repeated, and never asks the host's Authenticator.
    connection.setFixedLengthStreamingMode(body.length);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty("Accept", "application/json");
    // A connection that is kept alive would leave a thread of the JDK behind.
    connection.setRequestProperty("Connection", "close");
    try {
      try (OutputStream output = connection.getOutputStream()) {
        checkAwaited();
        output.write(body);
      }
      int status = connection.getResponseCode();
      InputStream input = status < 400 ? connection.getInputStream() : connection.getErrorStream();
      return new Answer(status, input == null ? "" : textOf(input));
    } finally {
      plain = null;
      // An orderly end of TLS could wait for the service.
      sockets.close();
      connection.disconnect();
    }
  }

  private String textOf(InputStream input) throws IOException {
    var all = new ByteArrayOutputStream();
    byte[] chunk = new byte[READ_BYTES];
    for (int count = input.read(chunk); count >= 0; count = input.read(chunk)) {
      checkAwaited();
      all.write(chunk, 0, count);
      if (all.size() > VendorService.ANSWER_BYTES_MAX) {
        throw new IOException(
            "its answer has more than " + VendorService.ANSWER_BYTES_MAX + " bytes");
      }
    }
    return all.toString(StandardCharsets.UTF_8);
  }

  private void checkAwaited() throws IOException {
    if (answer.isDone()) {
      throw new IOException("the request was given up");
    }
  }

  private void disconnect() {
    sockets.close();
    try {
      if (plain != null) {
        threads.start("lic-disconnect", this::keepDisconnecting);
      }
    } catch (LicenseException leftToTheReadTimeout) {
      return;
    }
  }

  /**
   * The JDK connects again after a disconnect between two calls, and delays one during a read of
   * the body.
   */
  private void keepDisconnecting() {
    for (HttpURLConnection connection = plain; connection != null; connection = plain) {
      try {
        Thread.sleep(DISCONNECT_MS);
        connection.disconnect();
      } catch (InterruptedException | RuntimeException raceWithTheRequest) {
        continue;
      }
    }
  }
}
