package lic.client.internal.runtime;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.internal.servers.Address;

/** An HTTP proxy that allows {@code CONNECT} to the servers. */
public final class HttpProxy {
  private static final int HEAD_BYTES_MAX = 16_384;
  private static final int ANSWER_MS_MAX = 10_000;
  private static final Pattern URL =
      Pattern.compile("(?i)http://(?:([^/]*)@)?([\\w.-]+|\\[[\\da-f:.]+])(?::(\\d{1,5}))?/?");
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})\\b");

  final Address address;
  private final String authorization;

  /** Throws {@link IllegalArgumentException}. */
  public HttpProxy(String text) {
    Matcher url = URL.matcher(text);
    int port = url.matches() ? Integer.parseInt(Objects.requireNonNullElse(url.group(3), "80")) : 0;
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("not the URL of a proxy");
    }
    address = new Address("http", url.group(2), port);
    authorization = url.group(1) == null ? "" : headerFor(url.group(1));
  }

  /** Turns a connection to the proxy into one to the server. */
  void tunnel(Socket socket, Address server) throws IOException {
    String target = server.host() + ":" + server.port();
    String request =
        "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + authorization + "\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    socket.setSoTimeout(ANSWER_MS_MAX);
    Matcher status = STATUS.matcher(readHead(socket.getInputStream()));
    if (!status.lookingAt()) {
      throw new IOException("the answer is not HTTP");
    } else if (!status.group(1).startsWith("2")) {
      throw new IOException("refused with status " + status.group(1));
    }
    socket.setSoTimeout(0);
  }

  /** Reads single bytes, since whatever follows the head belongs to TLS. */
  private static String readHead(InputStream input) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = input.read();
      if (next < 0) {
        throw new EOFException();
      } else if (head.length() == HEAD_BYTES_MAX) {
        throw new IOException("the answer is too long");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static String headerFor(String userInfo) {
    // The decoder is meant for forms, in which a plus sign is a space.
    String credentials =
        URLDecoder.decode(userInfo.replace("+", "%2B"), StandardCharsets.UTF_8)
            + (userInfo.contains(":") ? "" : ":");
    return "Proxy-Authorization: Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8))
        + "\r\n";
  }
}
