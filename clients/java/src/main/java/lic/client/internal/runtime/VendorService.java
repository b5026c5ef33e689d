package lic.client.internal.runtime;

import java.net.URI;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;

/** Posts requests to the vendor's service (docs/reference/activation.md). Any thread may post. */
public final class VendorService {
  /** The limit of an answer, and so of a record. */
  public static final int ANSWER_BYTES_MAX = 4 * 1024 * 1024;

  private static final int REQUEST_MS_MAX = 30_000;
  private static final Pattern URL =
      Pattern.compile("(?i)(https?)://([\\w.-]+|\\[[\\da-f:.]+])(?::(\\d{1,5}))?(/[^?#]*)?");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|\\[::1]|127(\\.(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3}");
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
  private final HttpProxy proxy;
  private final int requestMsMax;
  private final Set<HttpPost> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /** {@code url} is a result of {@link #parse}, and {@code proxy} may be null. */
  public VendorService(URI url, HttpProxy proxy) {
    this(url, proxy, REQUEST_MS_MAX);
  }

  VendorService(URI url, HttpProxy proxy, int requestMsMax) {
    this.url = url;
    this.proxy = url.getHost() != null && LOOPBACK.matcher(url.getHost()).matches() ? null : proxy;
    this.requestMsMax = requestMsMax;
  }

  /** Returns the URL without its trailing slashes. Throws {@link IllegalArgumentException}. */
  public static URI parse(String text) {
    Matcher url = URL.matcher(text);
    if (url.matches()
        && (url.group(1).equalsIgnoreCase("https") || LOOPBACK.matcher(url.group(2)).matches())) {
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
    HttpPost.Answer answer =
        exchange(new HttpPost(URI.create(url.toASCIIString() + path), proxy, requestMsMax), body);
    if (answer.status() == 200) {
      return answer.text();
    } else if (objectIn(answer.text()).value("error") instanceof JsonObject error
        && error.value("code") instanceof String code
        && error.value("message") instanceof String message
        && REFUSALS.contains(code)) {
      throw new LicenseException(code, message);
    }
    throw unavailable("it answered with status " + answer.status());
  }

  /** Returns the error for a missing or wrong answer. */
  public LicenseException unavailable(String cause) {
    return new LicenseException(
        "ACTIVATION_UNAVAILABLE",
        "The vendor's service at " + url + " can't be used: " + cause + ".");
  }

  /** Ends all requests, and refuses later ones. */
  public void close() {
    isClosed = true;
    pending.forEach(HttpPost::cancel);
  }

  private HttpPost.Answer exchange(HttpPost post, JsonObject body) {
    pending.add(post);
    try {
      if (isClosed) {
        throw Engine.closed();
      }
      return post.send(body.toString());
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    } catch (CancellationException cause) {
      throw Engine.closed();
    } catch (TimeoutException cause) {
      throw unavailable("it did not answer within " + requestMsMax / 1000 + " s");
    } catch (ExecutionException failure) {
      throw unavailable(
          failure.getCause() + (proxy == null ? "" : " (through the proxy " + proxy.address + ")"));
    } finally {
      pending.remove(post);
    }
  }
}
