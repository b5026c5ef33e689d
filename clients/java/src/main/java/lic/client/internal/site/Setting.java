package lic.client.internal.site;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.internal.servers.Address;

/**
 * The servers and the license files that a variable, a file or the product names
 * (docs/reference/local-licenses.md).
 *
 * @param paths as they are written
 * @param error why the setting can't be used, or null
 */
public record Setting(
    Origin origin, List<Address> addresses, List<String> paths, LicenseException error) {
  private static final Pattern LINE_END = Pattern.compile("[\\r\\n\\x{feff}]");
  private static final Pattern PADDING = Pattern.compile("^[\\s\\h]+|(?<![\\s\\h])[\\s\\h]++$");
  private static final Pattern QUOTED = Pattern.compile("[\\s\\h]*\"([^\"]*)\"");
  private static final Pattern PATH = Pattern.compile("^[./]|\\\\|/[^\\s\\h]");

  /**
   * Where a setting is from.
   *
   * @param directory that of a settings file, or empty
   * @param isGeneral whether the setting may be meant for another vendor
   */
  public record Origin(Site site, String name, String directory, boolean isGeneral) {
    /** The absolute path that a written one stands for. Throws {@link InvalidPathException}. */
    public Path locate(String written) {
      Path path = FileNames.path(written);
      if (!Files.exists(path)) {
        boolean isInHome =
            (written.startsWith("~/") || written.startsWith("~\\")) && !site.home().isEmpty();
        path =
            isInHome
                ? FileNames.path(site.home() + "/" + written.substring(2))
                : FileNames.resolve(FileNames.path(directory), written);
      }
      return path.normalize();
    }

    private boolean isPath(String piece) {
      return !piece.contains("://")
          && (PATH.matcher(piece).find()
              || piece.toLowerCase(Locale.ROOT).endsWith(".lic") && exists(piece));
    }

    private boolean exists(String piece) {
      try {
        return Files.exists(locate(piece));
      } catch (InvalidPathException impossible) {
        return false;
      }
    }
  }

  /** Throws {@code ADDRESS_INVALID}. */
  public static Setting parse(String text, Origin origin) {
    var addresses = new ArrayList<String>();
    var paths = new ArrayList<String>();
    for (String line : LINE_END.split(text)) {
      String whole = bare(line);
      for (String piece :
          origin.isPath(whole) && origin.exists(whole) ? List.of(whole) : pieces(line, origin)) {
        (origin.isPath(piece) ? paths : addresses).add(piece);
      }
    }
    return new Setting(
        origin, Address.parseList(String.join(",", addresses), origin.name), paths, null);
  }

  /** Whether it names nothing. */
  public boolean isEmpty() {
    return addresses.isEmpty() && paths.isEmpty() && error == null;
  }

  private static List<String> pieces(String line, Origin origin) {
    var pieces = new ArrayList<String>();
    for (int from = 0; from < line.length(); ) {
      Matcher quoted = QUOTED.matcher(line).region(from, line.length());
      int to = quoted.lookingAt() && origin.isPath(quoted.group(1)) ? quoted.end() : from;
      while (to < line.length() && ",;#".indexOf(line.charAt(to)) < 0) {
        to++;
      }
      pieces.add(bare(line.substring(from, to)));
      from = line.startsWith("#", to) ? line.length() : to + 1;
    }
    return pieces;
  }

  private static String bare(String piece) {
    return PADDING.matcher(piece).replaceAll("").replaceFirst("^\"(.*)\"$", "$1");
  }
}
