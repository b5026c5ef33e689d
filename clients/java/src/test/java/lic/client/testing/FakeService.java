package lic.client.testing;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import lic.client.internal.runtime.Threads;

/** A vendor's service on loopback that answers as a test wants. It can also be its own proxy. */
public final class FakeService implements AutoCloseable {
  /** What the service does after it has read a request. */
  public interface Answer {
    /** The connection is closed when this returns. */
    void to(Socket client) throws IOException, InterruptedException;
  }

  /** Waits until the client closes the connection. */
  public static final Answer HANGING = client -> client.getInputStream().read();

  public final BlockingQueue<String> heads = new LinkedBlockingQueue<>();

  /** Gets a permit for each connection that has ended. */
  public final Semaphore ends = new Semaphore(0);

  public volatile Answer answer = sending("{}");
  public volatile SSLContext tls;
  public volatile int proxyStatus;
  public volatile String lastBody;
  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));

  /** Listens on a free port. */
  public FakeService() throws IOException {
    Threads.create("service", this::accept).start();
  }

  /** Answers with status 200. */
  public static Answer sending(Object body) {
    return client -> write(client, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" + body);
  }

  /** Sends text in UTF-8. */
  public static void write(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Appends the port to a scheme and a host. */
  public String at(String origin) {
    return origin + ":" + listener.getLocalPort();
  }

  /** Waits for the head of the next request. */
  public String nextHead() throws InterruptedException {
    String head = heads.poll(1, TimeUnit.MINUTES);
    assertNotNull(head, "no request has arrived");
    return head;
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Threads.create("service", () -> serve(client, answer)).start();
      }
    } catch (IOException closed) {
      return;
    }
  }

  private void serve(Socket client, Answer chosen) {
    try (client) {
      if (proxyStatus != 0) {
        read(client.getInputStream());
        write(client, "HTTP/1.1 " + proxyStatus + " Status\r\n\r\n");
      }
      try (Socket inner =
          tls == null ? client : tls.getSocketFactory().createSocket(client, null, true)) {
        read(inner.getInputStream());
        chosen.to(inner);
      }
    } catch (IOException | InterruptedException clientHasLeft) {
      return;
    } finally {
      ends.release();
    }
  }

  static String readHead(InputStream input) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = input.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private void read(InputStream input) throws IOException {
    String head = readHead(input);
    Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
    byte[] body = input.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
    lastBody = new String(body, StandardCharsets.UTF_8);
    heads.add(head);
  }
}
