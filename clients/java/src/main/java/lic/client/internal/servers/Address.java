package lic.client.internal.servers;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.internal.json.JsonWriter;

/** The address of a server. An IPv6 host has its brackets. */
public record Address(String scheme, String host, int port) {
  private static final Map<String, Integer> DEFAULT_PORTS =
      Map.of("tls", 7411, "tcp", 7411, "wss", 7412, "ws", 7412);
  private static final int PORT_MAX = 65_535;
  private static final int SHOWN_CHARS_MAX = 80;
  private static final String NEEDS_TLS =
      "can't be used: this product connects only to tls:// addresses.";
  private static final Pattern ENTRY =
      Pattern.compile(
          "(?i)(?:([a-z]+)://)?(?:(\\d{0,9})@)?(?!\\d+(?:$|[:/]))(\\w[\\w.-]*|\\[[\\da-f:.]+])(?::(\\d{1,9}))?/?");

  /** Includes a colon before {@code port@}, as in FlexNet's lists on Unix. */
  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\h\\x{feff},;]+|:(?=\\d*@)|#.*");

  /**
   * Reads {@code host}, {@code host:port} or {@code port@host}, with {@code tls} unless a scheme is
   * written.
   */
  static Optional<Address> parse(String text) {
    Matcher entry = ENTRY.matcher(text);
    if (!entry.matches()) {
      return Optional.empty();
    }
    String scheme = entry.group(1) == null ? "tls" : entry.group(1).toLowerCase(Locale.ROOT);
    String before = Objects.requireNonNullElse(entry.group(2), "");
    String after = Objects.requireNonNullElse(entry.group(4), "");
    if (!DEFAULT_PORTS.containsKey(scheme) || !before.isEmpty() && !after.isEmpty()) {
      return Optional.empty();
    }
    int port =
        (before + after).isEmpty() ? DEFAULT_PORTS.get(scheme) : Integer.parseInt(before + after);
    return port >= 1 && port <= PORT_MAX
        ? Optional.of(new Address(scheme, entry.group(3), port))
        : Optional.empty();
  }

  /**
   * Reads a list of servers as administrators write it, and keeps those with TLS. Throws {@code
   * ADDRESS_INVALID} for a wrong entry, and if no entry has TLS.
   *
   * @param source where the text is from, for the message
   */
  public static List<Address> parseList(String text, String source) {
    var addresses = new LinkedHashMap<String, Address>();
    String skipped = null;
    for (String entry : SEPARATOR.split(text)) {
      Optional<Address> address = parse(entry);
      if (address.isPresent() && address.get().isTls()) {
        addresses.put(address.get().toString(), address.get());
      } else if (address.isPresent()) {
        skipped = entry;
      } else if (!entry.isEmpty()) {
        throw invalid(
            entry,
            source,
            "is not a server address. Use host, host:port or port@host. Put IPv6 addresses in"
                + " brackets.");
      }
    }
    if (addresses.isEmpty() && skipped != null) {
      throw invalid(skipped, source, NEEDS_TLS);
    }
    return List.copyOf(addresses.values());
  }

  /**
   * Keeps those addresses of a hosted record that have TLS, whatever the others are. Throws {@code
   * ADDRESS_INVALID} if there is none.
   */
  public static List<Address> servedIn(List<String> entries, String source) {
    List<Address> served =
        entries.stream().flatMap(entry -> parse(entry).stream()).filter(Address::isTls).toList();
    if (served.isEmpty()) {
      throw invalid(entries.get(0), source, NEEDS_TLS);
    }
    return served;
  }

  boolean isTls() {
    return scheme.equals("tls");
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Address that
        && scheme.equals(that.scheme)
        && host.equals(that.host)
        && port == that.port;
  }

  @Override
  public int hashCode() {
    return Objects.hash(scheme, host, port);
  }

  @Override
  public String toString() {
    return scheme + "://" + host + ":" + port;
  }

  private static LicenseException invalid(String entry, String source, String problem) {
    String shown = JsonWriter.text(entry.substring(0, Math.min(entry.length(), SHOWN_CHARS_MAX)));
    return new LicenseException(
        "ADDRESS_INVALID", shown + " in " + source + " " + problem, Map.of("source", source));
  }
}
