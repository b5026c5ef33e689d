package lic.client.internal.runtime;

import java.io.IOException;
import java.net.Socket;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import lic.client.internal.servers.Address;
import lic.client.internal.site.Site;

/** An HTTP proxy that allows {@code CONNECT} to the servers, or to the vendor's service. */
public final class HttpProxy {
  private static final Pattern URL =
      Pattern.compile("(?i)http://(?:([^/]*)@)?([\\w.-]+|\\[[\\da-f:.]+])(?::(\\d{1,5}))?/?");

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

  /** The proxy that the site's variables choose for a service, or null. */
  static HttpProxy ofSite(Site site, Address service) {
    String exempt = site.proxyVariable("no_proxy").stream().findFirst().orElse("");
    if (Stream.of(exempt.toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .anyMatch(entry -> matches(entry, service))) {
      return null;
    }
    for (String url : site.proxyVariable("https_proxy")) {
      try {
        return new HttpProxy(url.contains("://") ? url : "http://" + url);
      } catch (IllegalArgumentException countsAsUnset) {
        continue;
      }
    }
    return null;
  }

  private static boolean matches(String entry, Address service) {
    String name = entry.replaceFirst(":" + service.port() + "$", "").replaceFirst("^\\*?\\.", "");
    String host = service.host().toLowerCase(Locale.ROOT);
    return name.equals("*")
        || host.equals("[" + entry + "]")
        || !name.isEmpty() && ("." + host).endsWith("." + name);
  }

  /** Turns a connection to the proxy into one to the server. A limit of 0 is none. */
  void tunnel(Socket socket, Address server, int answerMsMax) throws IOException {
    String target = server.host() + ":" + server.port();
    String request =
        "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + authorization + "\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    socket.setSoTimeout(answerMsMax);
    int status = HttpAnswer.statusOf(HttpAnswer.readHead(socket.getInputStream()));
    if (status / 100 != 2) {
      throw new IOException("refused with status " + status);
    }
    socket.setSoTimeout(0);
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
