package lic.client;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import lic.client.internal.Log;
import lic.client.internal.SystemLog;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.runtime.HttpProxy;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.VendorService;
import lic.client.internal.session.Call;
import lic.client.internal.session.Identity;
import lic.client.internal.site.Setting;
import lic.client.internal.site.Site;

/**
 * The settings of a {@link LicenseClient}. Its methods throw {@code INVALID_ARGUMENT} or {@code
 * ADDRESS_INVALID}.
 */
public final class LicenseClientBuilder {
  private static final Pattern VENDOR = Pattern.compile("[A-Za-z\\d][\\w.-]*");
  private static final long CONTROL_WAIT_MS_MIN = 1;

  private final Site site = Site.here();
  private final String vendor;
  private final List<VerifyingKey> vendorKeys = new ArrayList<>();
  private Setting servers;
  private Setting fallback;
  private Set<String> revokedLicenses = Set.of();
  private Set<String> revokedServerKeys = Set.of();
  private JsonObject opening = JsonObject.EMPTY;
  private String booking = site.booking();
  private Duration controlWait = Duration.ofMillis(Call.TIMEOUT_MS_DEFAULT);
  private boolean closesAtExit = true;
  private boolean localLicenses;
  private String trial;
  private Path licenseStore;
  private boolean retakes;
  private HttpProxy proxy;
  private URI activation;
  private HttpProxy activationProxy;

  LicenseClientBuilder(String vendor, String... keys) {
    Arguments.check(
        vendor != null && VENDOR.matcher(vendor).matches(),
        "vendor",
        "the vendor's name as in its licenses, such as acme");
    Arguments.check(keys != null && keys.length > 0, "vendorKeys", "at least one key");
    this.vendor = vendor;
    for (String key : keys) {
      try {
        vendorKeys.add(VerifyingKey.parse(Arguments.given("vendorKeys", key).strip()));
      } catch (MalformedException cause) {
        throw Arguments.invalid("vendorKeys", "the text of vendor.pub, but " + cause.getMessage());
      }
    }
  }

  /**
   * Names the servers and license files. By default the client tries each setting of the site: for
   * the vendor {@code acme} the variable {@code ACME_LICENSE_SERVERS}, then {@code LIC_SERVERS},
   * then each standard {@code license-servers.conf}.
   *
   * @param addresses {@code host}, {@code host:port}, {@code port@host} or {@code tls://host:port},
   *     paths of license files or of their directories, or lists of them with commas; the preferred
   *     one first
   * @return this builder
   */
  public LicenseClientBuilder servers(String... addresses) {
    servers = parse("servers", addresses);
    return this;
  }

  /**
   * Names the servers for a site that names none of this vendor's.
   *
   * @param addresses as for {@link #servers}
   * @return this builder
   */
  public LicenseClientBuilder fallbackServers(String... addresses) {
    fallback = parse("fallbackServers", addresses);
    return this;
  }

  /**
   * Sets who holds the seats.
   *
   * @param user by default the login name
   * @return this builder
   */
  public LicenseClientBuilder user(String user) {
    return opening("user", user);
  }

  /**
   * Sets where the seats are held.
   *
   * @param host by default the name of this machine
   * @return this builder
   */
  public LicenseClientBuilder host(String host) {
    return opening("host", host);
  }

  /**
   * Names a project, for reports and for the administrator's policy.
   *
   * @param project by default the variable {@code LIC_PROJECT}, or else {@code LM_PROJECT}
   * @return this builder
   */
  public LicenseClientBuilder project(String project) {
    return opening("project", project);
  }

  /**
   * Names the product, for the administrator's policy.
   *
   * @param product the name
   * @return this builder
   */
  public LicenseClientBuilder product(String product) {
    return opening("product", product);
  }

  /**
   * Sets how long a call looks for a server in control. It gets three times as long while a server
   * has accepted the connection and is slow to welcome.
   *
   * @param longest by default 10 seconds
   * @return this builder
   */
  public LicenseClientBuilder controlWait(Duration longest) {
    controlWait =
        Arguments.duration("controlWait", longest, CONTROL_WAIT_MS_MIN, Arguments.WAIT_MAX);
    return this;
  }

  /**
   * Refuses the servers and borrows that have one of these licenses in effect.
   *
   * @param ids the ids of the licenses
   * @return this builder
   */
  public LicenseClientBuilder revokedLicenses(String... ids) {
    revokedLicenses = listed("revokedLicenses", ids, "\\S+( \\S+)*", "ids of licenses");
    return this;
  }

  /**
   * Refuses the servers with one of these identity keys, and their borrows.
   *
   * @param keys as licenses write them: {@code ed25519:...}
   * @return this builder
   */
  public LicenseClientBuilder revokedServerKeys(String... keys) {
    revokedServerKeys =
        listed(
            "revokedServerKeys",
            keys,
            "ed25519:[\\w-]{42}[AEIMQUYcgkosw048]",
            "identity keys (ed25519:...)");
    return this;
  }

  /**
   * Sets the key of a scheduler's booking, from which checkouts take their seats first.
   *
   * @param key by default the variable {@code LIC_BOOKING}; null for no booking
   * @return this builder
   */
  public LicenseClientBuilder booking(String key) {
    Arguments.check(key == null || Site.isBooking(key), "booking", "22 characters of base64url");
    booking = key;
    return this;
  }

  /**
   * Sets whether a shutdown hook tells the servers that the program is exiting, so that they free
   * its seats when the process has ended. The client keeps working until then, so other hooks can
   * use it.
   *
   * @param closes by default true
   * @return this builder
   */
  public LicenseClientBuilder closeAtExit(boolean closes) {
    closesAtExit = closes;
    return this;
  }

  /**
   * Accepts licenses without servers, and searches the vendor's license directories. Such licenses
   * are easier to abuse than servers.
   *
   * @param accepts by default false
   * @return this builder
   */
  public LicenseClientBuilder localLicenses(boolean accepts) {
    localLicenses = accepts;
    return this;
  }

  /**
   * Sets a trial that the product ships. It is the last source, and is not used beside a setting
   * for this vendor or fallback servers. No outage or damaged file starts it.
   *
   * @param license the text of a license without servers
   * @return this builder
   */
  public LicenseClientBuilder trial(String license) {
    trial = Arguments.given("trial", license);
    return this;
  }

  /**
   * Sets where the first use, the latest time and the seats of local licenses are kept. Never take
   * it from the customer: a new store restarts a trial.
   *
   * @param file by default the vendor's store of the machine, or else of the user
   * @return this builder
   */
  public LicenseClientBuilder licenseStore(Path file) {
    Arguments.check(
        file != null && file.getFileName() != null, "licenseStore", "the path of a file");
    licenseStore = file;
    return this;
  }

  /**
   * Takes a seat again after it was reclaimed, as after a laptop's sleep, or after its activated
   * file has ended. Until that succeeds, the seat is {@code LOST}.
   *
   * @param takesAgain by default false
   * @return this builder
   */
  public LicenseClientBuilder retake(boolean takesAgain) {
    retakes = takesAgain;
    return this;
  }

  /**
   * Connects to license servers through an HTTP proxy, and also to the vendor's service and hosted
   * seats unless those have an {@link #activationProxy}. The JVM's proxy settings never apply to a
   * site's own servers.
   *
   * @param url {@code http://[user:password@]host:port}, where {@code %} with two hex digits stands
   *     for a byte
   * @return this builder
   */
  public LicenseClientBuilder proxy(String url) {
    proxy = parseProxy("proxy", url);
    return this;
  }

  /**
   * Connects only to the vendor's service and to hosted seats through an HTTP proxy. Without this
   * option and {@link #proxy}, the client follows {@code HTTPS_PROXY} and {@code NO_PROXY}, or else
   * the JVM's {@link java.net.ProxySelector}, and connects directly if that proxy fails.
   *
   * @param url as for {@link #proxy}
   * @return this builder
   */
  public LicenseClientBuilder activationProxy(String url) {
    activationProxy = parseProxy("activationProxy", url);
    return this;
  }

  /**
   * Lets users {@link LicenseClient#activate} the product with a key, and refreshes their licenses.
   * It implies {@link #localLicenses}. Without it the client never contacts the vendor.
   *
   * @param url the vendor's service, with {@code https}; {@code http} is allowed on loopback
   * @return this builder
   */
  public LicenseClientBuilder activation(String url) {
    try {
      activation = VendorService.parse(Arguments.given("activation", url));
    } catch (IllegalArgumentException cause) {
      throw Arguments.invalid(
          "activation",
          "an https URL without credentials, query or fragment; http is for loopback");
    }
    return this;
  }

  /** {@return a new client} It looks for servers and license files only at its first call. */
  public LicenseClient build() {
    JsonObject who =
        opening
            .with("user", opening.has("user") ? null : Arguments.name("user", site.user()))
            .with("host", opening.has("host") ? null : Arguments.name("host", site.host()))
            .with("project", opening.has("project") ? null : site.project());
    var options =
        new Options(
            vendor,
            new Vendor(List.copyOf(vendorKeys), revokedLicenses, revokedServerKeys),
            servers,
            fallback,
            new Identity(who, booking),
            site,
            controlWait.toMillis(),
            closesAtExit,
            localLicenses || activation != null,
            trial,
            licenseStore,
            retakes,
            proxy,
            activation,
            activationProxy == null ? proxy : activationProxy,
            new Log(site.variable("LIC_LOG", ""), new SystemLog(SystemLog.START_DELAY_MS)));
    return new LicenseClient(options);
  }

  private LicenseClientBuilder opening(String argument, String value) {
    opening = opening.with(argument, Arguments.name(argument, value));
    return this;
  }

  private static HttpProxy parseProxy(String argument, String url) {
    try {
      return new HttpProxy(Arguments.given(argument, url));
    } catch (IllegalArgumentException cause) {
      throw Arguments.invalid(argument, "http://[user:password@]host:port");
    }
  }

  private Setting parse(String argument, String... addresses) {
    Setting parsed =
        Setting.parse(
            String.join("\n", checked(argument, addresses)),
            new Setting.Origin(site, "the list of servers", "", false));
    Arguments.check(!parsed.isEmpty(), argument, "at least one address or path");
    return parsed;
  }

  /** Only the spelling of licenses is accepted, since any other would never match. */
  private static Set<String> listed(
      String argument, String[] texts, String pattern, String expected) {
    var listed = new HashSet<String>();
    for (String text : checked(argument, texts)) {
      Arguments.check(text.strip().matches(pattern), argument, expected);
      listed.add(text.strip());
    }
    return listed;
  }

  private static List<String> checked(String argument, String... texts) {
    List<String> list = Arrays.asList(Arguments.given(argument, texts));
    Arguments.check(!list.contains(null), argument, "without null");
    return list;
  }
}
