package lic.client.internal.runtime;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import lic.client.internal.servers.Address;

/** The servers and the license files that a customer names. The paths are as written. */
public record Setting(List<Address> addresses, List<String> paths) {
  /** The setting without entries. */
  public static final Setting EMPTY = new Setting(List.of(), List.of());

  private static final Pattern SEPARATOR = Pattern.compile("[,;\\r\\n\\x{feff}]|#.*");
  private static final Pattern PATH = Pattern.compile("^[./]|\\\\|/[^\\s\\h]");

  /** Throws {@code ADDRESS_INVALID}, whose message names the {@code origin} of the text. */
  public static Setting parse(String text, String origin) {
    var addresses = new ArrayList<String>();
    var paths = new ArrayList<String>();
    for (String written : SEPARATOR.split(text)) {
      String piece = written.strip().replaceFirst("^\"(.*)\"$", "$1");
      (isPath(piece) ? paths : addresses).add(piece);
    }
    return new Setting(Address.parseList(String.join(",", addresses), origin), paths);
  }

  /** Whether it names nothing. */
  public boolean isEmpty() {
    return addresses.isEmpty() && paths.isEmpty();
  }

  private static boolean isPath(String piece) {
    return !piece.contains("://")
        && (PATH.matcher(piece).find()
            || piece.toLowerCase(Locale.ROOT).endsWith(".lic") && new File(piece).exists());
  }
}
