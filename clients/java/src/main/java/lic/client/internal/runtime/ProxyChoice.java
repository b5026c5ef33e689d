package lic.client.internal.runtime;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import lic.client.internal.servers.Address;
import lic.client.internal.site.Site;

/**
 * The proxy for the vendor's service, or for an address of hosted seats
 * (docs/reference/activation.md, The proxy).
 *
 * @param proxy null for a direct connection
 * @param origin who has named the proxy; null for an option, and without a proxy
 * @param isExempt whether the host is loopback, or listed in {@code no_proxy}
 * @param ignored for each variable that can't be used, the cause
 */
record ProxyChoice(HttpProxy proxy, String origin, boolean isExempt, Map<String, String> ignored) {
  static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|\\[::1]|127(\\.(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3}");

  private static final ProxyChoice EXEMPT = new ProxyChoice(null, null, true, Map.of());

  /** {@code option} may be null. This may block, since the JVM may ask the system. */
  static ProxyChoice of(HttpProxy option, Site site, Address target) {
    if (LOOPBACK.matcher(target.host()).matches()) {
      return EXEMPT;
    } else if (option != null) {
      return new ProxyChoice(option, null, false, Map.of());
    } else if (isExempt(site, target)) {
      return EXEMPT;
    }
    var ignored = new LinkedHashMap<String, String>();
    for (String name : List.of("https_proxy", "HTTPS_PROXY")) {
      String value = site.trustedVariable(name);
      try {
        if (!value.isBlank()) {
          return new ProxyChoice(new HttpProxy(value), name, false, ignored);
        }
      } catch (IllegalArgumentException cause) {
        ignored.put(name, cause.getMessage());
      }
    }
    HttpProxy ofJvm = ofJvm(target);
    return new ProxyChoice(ofJvm, ofJvm == null ? null : "the JVM", false, ignored);
  }

  /** Whether the client connects directly if the proxy fails. */
  boolean hasFallback() {
    return origin != null;
  }

  /** What could help after a failure without a proxy. Each sentence begins with a space. */
  String advice() {
    if (proxy != null || isExempt) {
      return "";
    } else if (ignored.isEmpty()) {
      return " If this network requires a proxy, set HTTPS_PROXY.";
    }
    return ignored.entrySet().stream()
        .map(one -> " " + one.getKey() + " is ignored: " + one.getValue() + ".")
        .collect(Collectors.joining());
  }

  private static HttpProxy ofJvm(Address target) {
    try {
      ProxySelector selector = ProxySelector.getDefault();
      URI url = URI.create("https://" + target.host() + ":" + target.port());
      for (Proxy one : selector == null ? List.<Proxy>of() : selector.select(url)) {
        if (one.type() == Proxy.Type.HTTP && one.address() instanceof InetSocketAddress at) {
          String host = at.getHostString();
          boolean isBareIpv6 = host.contains(":") && !host.startsWith("[");
          return new HttpProxy(
              "http://" + (isBareIpv6 ? "[" + host + "]" : host) + ":" + at.getPort());
        }
      }
      return null;
    } catch (RuntimeException unusable) {
      // The selector may be the product's own, and its failure must not prevent a direct request.
      return null;
    }
  }

  private static boolean isExempt(Site site, Address target) {
    String lower = site.trustedVariable("no_proxy");
    String entries = lower.isEmpty() ? site.trustedVariable("NO_PROXY") : lower;
    return Stream.of(entries.toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .anyMatch(entry -> matches(entry, target));
  }

  private static boolean matches(String entry, Address target) {
    String name = entry.replaceFirst(":" + target.port() + "$", "").replaceFirst("^\\*?\\.", "");
    String host = target.host().toLowerCase(Locale.ROOT);
    return name.equals("*")
        || host.equals("[" + entry + "]")
        || !name.isEmpty() && ("." + host).endsWith("." + name);
  }
}
