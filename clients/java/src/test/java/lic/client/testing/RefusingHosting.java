package lic.client.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.runtime.Threads;
import lic.client.internal.wire.Frame;

/** A hosting process on loopback that serves nobody. It can also be its own proxy. */
public final class RefusingHosting implements AutoCloseable {
  /** What a client has sent. {@code tunnel} is the head of its {@code CONNECT}. */
  public record Visitor(String tunnel, List<String> tlsNames, JsonObject hello) {}

  public final BlockingQueue<Visitor> visitors = new LinkedBlockingQueue<>();
  public volatile boolean isProxy;

  /** Whether it leaves a hello unanswered, as a proxy that inspects TLS does. */
  public volatile boolean isSilent;

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
  private final SSLContext tls;

  /** Listens on a free port. */
  public RefusingHosting(SSLContext tls) throws IOException {
    this.tls = tls;
    Threads.create("hosting", this::accept).start();
  }

  /** Appends the port to a scheme and a host. */
  public String at(String origin) {
    return origin + ":" + listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Threads.create("hosting", () -> serve(client)).start();
      }
    } catch (IOException closed) {
      return;
    }
  }

  private void serve(Socket client) {
    try (client) {
      String tunnel = isProxy ? acceptTunnel(client) : "";
      var inner = (SSLSocket) tls.getSocketFactory().createSocket(client, null, true);
      Frame frame;
      do {
        frame = Frame.read(inner.getInputStream());
      } while (frame.kind() != Frame.TEXT);
      List<String> names =
          ((ExtendedSSLSession) inner.getSession())
              .getRequestedServerNames().stream()
                  .map(name -> new String(name.getEncoded(), StandardCharsets.US_ASCII))
                  .toList();
      visitors.add(new Visitor(tunnel, names, JsonParser.object(frame.text())));
      if (!isSilent) {
        String refusal =
            "{\"t\":\"error\",\"code\":\"ACCESS_REFUSED\",\"message\":\"Forged.\",\"retryable\":true}";
        inner.getOutputStream().write(new Frame(Frame.TEXT, refusal).encode());
      }
      inner.getInputStream().readAllBytes();
    } catch (IOException clientHasLeft) {
      return;
    }
  }

  private static String acceptTunnel(Socket client) throws IOException {
    String head = FakeService.readHead(client.getInputStream());
    FakeService.write(client, "HTTP/1.1 200 OK\r\n\r\n");
    return head;
  }
}
