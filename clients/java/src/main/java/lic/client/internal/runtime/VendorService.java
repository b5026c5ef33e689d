package lic.client.internal.runtime;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Unavailable;
import lic.client.internal.site.Site;

/** Posts requests to the vendor's service (docs/reference/activation.md). Any thread may post. */
public final class VendorService {
  /** The limit of an answer, and so of a record. */
  public static final int ANSWER_BYTES_MAX = 4 * 1024 * 1024;

  static final String USER_AGENT = "lic-java";

  private static final int REQUEST_MS_MAX = 30_000;
  private static final int HURRIED_REQUEST_MS_MAX = 10_000;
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

  private static final Set<Integer> TEMPORARY_STATUSES = Set.of(429, 502, 503, 504);

  /** A request that has brought no decision of the service. */
  private static final class RequestFailure extends Exception {
    private static final long serialVersionUID = 1;

    private final LicenseException error;
    private final Breakdown breakdown;
    private final double retryAfterMs;

    RequestFailure(LicenseException error, Breakdown breakdown, double retryAfterMs) {
      this.error = error;
      this.breakdown = breakdown;
      this.retryAfterMs = retryAfterMs;
    }
  }

  private final URI url;
  private final Address address;

  /** The proxy that an option has named, or null. */
  private final HttpProxy option;

  private final Site site;
  private final int requestMsMax;
  private final Set<HttpPost> pending = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);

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

  /** Like the other {@code post}, without retries. */
  public String post(String path, JsonObject body) {
    return post(path, body, Retries.NONE);
  }

  /**
   * Returns an answer with status 200. Throws the service's refusal, {@code
   * ACTIVATION_UNAVAILABLE}, {@code CANCELLED} or {@code CLOSED}.
   */
  public String post(String path, JsonObject body, Retries retries) {
    long sinceNanos = System.nanoTime();
    String request = requestOf(path, body.toString());
    int limitMs = retries.isHurried() ? HURRIED_REQUEST_MS_MAX : requestMsMax;
    for (int failures = 0; ; failures++) {
      try {
        return textOf(exchange(request, limitMs));
      } catch (RequestFailure failure) {
        double jitter = ThreadLocalRandom.current().nextDouble();
        double backoffMs = Math.max(Retries.backoffMs(failures, jitter), failure.retryAfterMs);
        if (!retries.allows(failure.breakdown, HttpPost.msSince(sinceNanos) + backoffMs)) {
          throw failure.error;
        }
        pause(backoffMs);
      }
    }
  }

  private String textOf(HttpAnswer answer) throws RequestFailure {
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
          "it redirects to " + target.substring(0, Math.min(target.length(), TARGET_CHARS_MAX)),
          Unavailable.SIGN_IN);
    }
    throw new RequestFailure(
        unavailable("it answered with status " + answer.status()),
        TEMPORARY_STATUSES.contains(answer.status()) ? Breakdown.OVERLOADED : Breakdown.OTHER,
        answer.retryAfterMs());
  }

  private void pause(double ms) {
    try {
      if (closed.await((long) Math.ceil(ms), TimeUnit.MILLISECONDS)) {
        throw Engine.closed();
      }
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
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
    closed.countDown();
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
  private HttpAnswer exchange(String request, int limitMs) throws RequestFailure {
    long sinceNanos = System.nanoTime();
    ProxyChoice choice = chooseProxy();
    HttpProxy proxy = choice.proxy();
    var first = new HttpPost(address, proxy, request);
    try {
      return send(first, choice.hasFallback() ? limitMs / 2 : limitMs, limitMs);
    } catch (IOException cause) {
      String why = cause.getMessage();
      if (!choice.hasFallback() || first.hasConnected()) {
        String way = proxy == null ? "" : " (through the proxy " + proxy.address + ")";
        String advice = adviceOnSignIn(first) + choice.advice();
        throw new RequestFailure(unavailable(why + way, advice), first.breakdown(), 0);
      }
      long leftMs = limitMs - HttpPost.msSince(sinceNanos);
      var second = new HttpPost(address, null, request);
      try {
        return send(second, leftMs, leftMs);
      } catch (IOException direct) {
        String both =
            "through the proxy of %s, %s; directly, %s"
                .formatted(choice.origin(), why, direct.getMessage());
        throw new RequestFailure(
            unavailable(both, adviceOnSignIn(first, second)), second.breakdown(), 0);
      }
    }
  }

  private static String adviceOnSignIn(HttpPost... failed) {
    boolean isUnverified =
        Stream.of(failed).anyMatch(one -> one.breakdown() == Breakdown.UNVERIFIED);
    return isUnverified ? Unavailable.SIGN_IN : "";
  }

  private HttpAnswer send(HttpPost post, long connectMsMax, long answerMsMax) throws IOException {
    pending.add(post);
    try {
      if (closed.getCount() == 0) {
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
