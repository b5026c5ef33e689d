package lic.client.internal.runtime;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.internal.servers.Address;

/** An HTTP proxy that allows {@code CONNECT} to the servers, or to the vendor's service. */
public final class HttpProxy {
  private static final Pattern SCHEME = Pattern.compile("(?i)[a-z][a-z\\d+.-]*://");
  private static final Pattern URL =
      Pattern.compile("(?i)(?:([^\\p{Cntrl}]*)@)?([\\w.-]+|\\[[\\da-f:.]+])(?::(\\d{1,5})?)?/?");
  private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

  final Address address;

  /** The bytes of {@code user:password} in base64, or null. */
  final String credentials;

  /** Throws {@link IllegalArgumentException}, whose message has the cause and quotes nothing. */
  public HttpProxy(String text) {
    String value = text.strip();
    Matcher scheme = SCHEME.matcher(value);
    boolean hasScheme = scheme.lookingAt();
    if (hasScheme && !scheme.group().equalsIgnoreCase("http://")) {
      throw new IllegalArgumentException("only http:// proxies are supported");
    }
    Matcher url = URL.matcher(hasScheme ? value.substring(scheme.end()) : value);
    int port = url.matches() ? Integer.parseInt(Objects.requireNonNullElse(url.group(3), "80")) : 0;
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("it is not http://[user:password@]host:port");
    }
    address = new Address("http", url.group(2), port);
    String userInfo = Objects.requireNonNullElse(url.group(1), "");
    credentials = userInfo.isEmpty() || userInfo.startsWith(":") ? null : encoded(userInfo);
  }

  /** Turns a connection to the proxy into one to the server. A limit of 0 is none. */
  void tunnel(Socket socket, Address server, int answerMsMax) throws IOException {
    String target = server.host() + ":" + server.port();
    String authorization =
        credentials == null ? "" : "Proxy-Authorization: Basic " + credentials + "\r\n";
    String request =
        "CONNECT %s HTTP/1.1\r\nHost: %s\r\n%sUser-Agent: %s\r\n\r\n"
            .formatted(target, target, authorization, VendorService.USER_AGENT);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    socket.setSoTimeout(answerMsMax);
    int status = HttpAnswer.statusOf(HttpAnswer.readHead(socket.getInputStream()));
    if (status / 100 != 2) {
      throw new IOException("refused with status " + status);
    }
    socket.setSoTimeout(0);
  }

  private static String encoded(String userInfo) {
    // Each character of this text is one byte, since an escape need not stand for valid UTF-8.
    String bytes =
        new String(userInfo.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    String decoded =
        ESCAPE
            .matcher(bytes)
            .replaceAll(
                escape ->
                    Matcher.quoteReplacement(
                        Character.toString(Integer.parseInt(escape.group(1), 16))));
    String pair = userInfo.contains(":") ? decoded : decoded + ":";
    return Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.ISO_8859_1));
  }
}
