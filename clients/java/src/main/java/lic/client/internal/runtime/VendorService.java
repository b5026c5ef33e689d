package lic.client.internal.runtime;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;
import lic.client.internal.servers.Address;
import lic.client.internal.site.Site;

/** Posts requests to the vendor's service (docs/reference/activation.md). Any thread may post. */
public final class VendorService {
  /** The limit of an answer, and so of a record. */
  public static final int ANSWER_BYTES_MAX = 4 * 1024 * 1024;

  static final String USER_AGENT = "lic-java";

  private static final int REQUEST_MS_MAX = 30_000;
  private static final int TARGET_CHARS_MAX = 200;
  private static final Pattern URL =
      Pattern.compile("(?i)(https?)://([\\w.-]+|\\[[\\da-f:.]+])(?::(\\d{1,5}))?(/[^?#]*)?");
  private static final Set<String> REFUSALS =
      Set.of(
          "LICENSE_KEY_INVALID",
          "LICENSE_KEY_UNKNOWN",
          "LICENSE_KEY_WRONG_KIND",
          "NO_PLACES",
          "MACHINE_RELEASED",
          "SALE_ENDED",
          "NEEDS_CLERK",
          "NO_COMMON_VENDOR_KEY");

  private final URI url;
  private final Address address;

  /** The proxy that an option has named, or null. */
  private final HttpProxy option;

  private final Site site;
  private final int requestMsMax;
  private final Set<HttpPost> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /** {@code url} is a result of {@link #parse}, and the product's {@code proxy} may be null. */
  public VendorService(URI url, HttpProxy proxy, Site site) {
    this(url, proxy, site, REQUEST_MS_MAX);
  }

  VendorService(URI url, HttpProxy proxy, Site site, int requestMsMax) {
    this.url = url;
    this.requestMsMax = requestMsMax;
    MatchResult parts = URL.matcher(url.toString()).results().findFirst().orElseThrow();
    String scheme = parts.group(1).toLowerCase(Locale.ROOT);
    String port = Objects.requireNonNullElse(parts.group(3), scheme.equals("https") ? "443" : "80");
    address = new Address(scheme, parts.group(2), Integer.parseInt(port));
    this.option = proxy;
    this.site = site;
  }

  /** Each request chooses anew, since the system's proxy changes with the network. */
  ProxyChoice chooseProxy() {
    return ProxyChoice.of(option, site, address);
  }

  /** Returns the URL without its trailing slashes. Throws {@link IllegalArgumentException}. */
  public static URI parse(String text) {
    Matcher url = URL.matcher(text);
    if (url.matches()
        && (url.group(1).equalsIgnoreCase("https")
            || ProxyChoice.LOOPBACK.matcher(url.group(2)).matches())) {
      int port = url.group(3) == null ? 1 : Integer.parseInt(url.group(3));
      if (port >= 1 && port <= 65_535) {
        return URI.create(text.replaceFirst("/+$", ""));
      }
    }
    throw new IllegalArgumentException("not the URL of a vendor's service");
  }

  /** Returns an empty object for any text that is no JSON object. */
  public static JsonObject objectIn(String text) {
    try {
      return JsonParser.object(text);
    } catch (MalformedException notJson) {
      return JsonObject.EMPTY;
    }
  }

  /**
   * Returns an answer with status 200. Throws the service's refusal, {@code
   * ACTIVATION_UNAVAILABLE}, {@code CANCELLED} or {@code CLOSED}.
   */
  public String post(String path, JsonObject body) {
    HttpAnswer answer = exchange(requestOf(path, body.toString()));
    if (answer.status() == 200) {
      return answer.text();
    } else if (objectIn(answer.text()).value("error") instanceof JsonObject error
        && error.value("code") instanceof String code
        && error.value("message") instanceof String message
        && REFUSALS.contains(code)) {
      throw new LicenseException(code, message);
    } else if (answer.status() / 100 == 3 && !answer.location().isEmpty()) {
      String target =
          answer.location().replaceAll("\\p{Cc}", "").replaceAll("(?<=//)[^/?#]*@|[?#].*", "");
      throw unavailable(
          "it redirects to " + target.substring(0, Math.min(target.length(), TARGET_CHARS_MAX)));
    }
    throw unavailable("it answered with status " + answer.status());
  }

  /** Returns the error for a missing or wrong answer. */
  public LicenseException unavailable(String cause) {
    return unavailable(cause, "");
  }

  private LicenseException unavailable(String cause, String advice) {
    return new LicenseException(
        "ACTIVATION_UNAVAILABLE",
        "The vendor's service at " + url + " can't be used: " + cause + "." + advice);
  }

  /** Ends all requests, and refuses later ones. */
  public void close() {
    isClosed = true;
    pending.forEach(HttpPost::cancel);
  }

  private String requestOf(String path, String body) {
    return String.join(
        "\r\n",
        "POST " + URI.create(url.toASCIIString()).getRawPath() + path + " HTTP/1.1",
        "Host: " + url.getRawAuthority(),
        "User-Agent: " + USER_AGENT,
        "Accept: application/json",
        "Content-Type: application/json",
        "Content-Length: " + body.getBytes(StandardCharsets.UTF_8).length,
        "Connection: close",
        "",
        body);
  }

  /** The site's proxy gets half of the time to lead to the service. */
  private HttpAnswer exchange(String request) {
    long sinceNanos = System.nanoTime();
    ProxyChoice choice = chooseProxy();
    HttpProxy proxy = choice.proxy();
    var first = new HttpPost(address, proxy, request);
    try {
      return send(first, choice.hasFallback() ? requestMsMax / 2 : requestMsMax, requestMsMax);
    } catch (IOException cause) {
      String why = cause.getMessage();
      if (!choice.hasFallback() || first.hasConnected()) {
        throw unavailable(
            why + (proxy == null ? "" : " (through the proxy " + proxy.address + ")"),
            choice.advice());
      }
      long leftMs = requestMsMax - HttpPost.msSince(sinceNanos);
      try {
        return send(new HttpPost(address, null, request), leftMs, leftMs);
      } catch (IOException direct) {
        throw unavailable(
            "through the proxy of "
                + choice.origin()
                + ", "
                + why
                + "; directly, "
                + direct.getMessage());
      }
    }
  }

  private HttpAnswer send(HttpPost post, long connectMsMax, long answerMsMax) throws IOException {
    pending.add(post);
    try {
      if (isClosed) {
        throw Engine.closed();
      }
      return post.send(connectMsMax, answerMsMax);
    } catch (CancellationException cause) {
      throw Engine.closed();
    } finally {
      pending.remove(post);
    }
  }
}
