package lic.client.internal.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import lic.client.LicenseException;

/**
 * What the machine and its environment say: the servers, the user, the host, and a scheduler's
 * booking.
 */
public record Site(Map<String, String> env, String osName) {
  static final int SERVER_FILE_BYTES_MAX = 65_536;

  private static final Pattern BOOKING = Pattern.compile("[\\w-]{22}");

  /** The site of this process. */
  public static Site here() {
    return new Site(System.getenv(), System.getProperty("os.name"));
  }

  /** Whether the text is the key of a booking. */
  public static boolean isBooking(String text) {
    return BOOKING.matcher(text).matches();
  }

  /** The login name. Containers often run under a user id that has none. */
  public static String user() {
    String name = System.getProperty("user.name", "");
    return name.isEmpty() || name.equals("?") ? "unknown" : name;
  }

  /** The name of this machine. On Linux it needs no name server. */
  public String host() {
    try {
      Path name = Path.of("/proc/sys/kernel/hostname");
      return Files.isReadable(name)
          ? Files.readAllLines(name).get(0)
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException cause) {
      return "unknown";
    }
  }

  /** The key in {@code LIC_BOOKING}. Null if the variable has none. */
  public String booking() {
    String key = variable("LIC_BOOKING");
    return isBooking(key) ? key : null;
  }

  /**
   * The setting for a vendor, from the first variable or file that has an entry. Throws {@code
   * SERVERS_NOT_CONFIGURED} or {@code ADDRESS_INVALID}.
   */
  public Setting setting(String vendor, Setting fallback, boolean mayBeEmpty) {
    String own =
        vendor.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_') + "_LICENSE_SERVERS";
    List<String> variables = List.of(own, "LIC_SERVERS");
    List<String> files = serverFiles(vendor);
    for (List<String> sources : List.of(variables, files)) {
      for (String source : sources) {
        Setting setting =
            Setting.parse(sources == files ? readList(source) : variable(source), source);
        if (!setting.isEmpty()) {
          return setting;
        }
      }
    }
    if (mayBeEmpty || !fallback.isEmpty()) {
      return fallback;
    }
    throw new LicenseException(
        "SERVERS_NOT_CONFIGURED",
        "No license servers are configured. Set "
            + own
            + " to their names, separated by commas, or write them into one of these files: "
            + String.join(", ", files)
            + ".",
        Map.of("variables", variables, "files", files));
  }

  /**
   * The store of a vendor's local licenses: the machine's if its directory exists, else the user's.
   * Throws {@code STORE_FAILED}.
   */
  public Path licenseStore(String vendor) {
    String home = variable("HOME", System.getProperty("user.home"));
    String machine = "/var/lib";
    String user = variable("XDG_STATE_HOME", home + "/.local/state");
    if (osName.startsWith("Windows")) {
      machine = variable("ProgramData", "C:\\ProgramData");
      user = variable("LOCALAPPDATA", home + "\\AppData\\Local");
    } else if (osName.startsWith("Mac")) {
      machine = "/Library/Application Support";
      user = home + machine;
    }
    try {
      boolean isShared = Files.exists(Path.of(machine, vendor, "license-store"));
      Path store = Path.of(isShared ? machine : user, vendor, "license-store", "licenses.store");
      // Otherwise each working directory would have its own trial.
      if (!store.isAbsolute()) {
        throw new InvalidPathException(user, "The user's directory is not absolute");
      }
      return store;
    } catch (InvalidPathException cause) {
      throw new LicenseException(
          "STORE_FAILED",
          "The license store has no valid path. " + cause.getMessage(),
          Map.of(),
          cause);
    }
  }

  /** A variable of the environment, unless it is missing or empty. */
  public String variable(String name, String otherwise) {
    return variable(name).isEmpty() ? otherwise : variable(name);
  }

  /**
   * The files to search, in order: the vendor's before the general ones, and the user's before the
   * machine's.
   */
  List<String> serverFiles(String vendor) {
    String separator = osName.startsWith("Windows") ? "\\" : "/";
    var files = new ArrayList<String>();
    for (String name : List.of(vendor, "lic")) {
      for (String directory : settingsDirectories()) {
        if (!directory.isEmpty()) {
          files.add(String.join(separator, directory, name, "license-servers.conf"));
        }
      }
    }
    return files;
  }

  private List<String> settingsDirectories() {
    if (osName.startsWith("Windows")) {
      return List.of(variable("APPDATA"), variable("ProgramData", "C:\\ProgramData"));
    } else if (osName.startsWith("Mac")) {
      return List.of(inHome("Library/Application Support"), "/Library/Application Support");
    }
    return List.of(variable("XDG_CONFIG_HOME", inHome(".config")), "/etc");
  }

  private String inHome(String path) {
    return variable("HOME").isEmpty() ? "" : variable("HOME") + "/" + path;
  }

  private String variable(String name) {
    if (!osName.startsWith("Windows")) {
      return env.getOrDefault(name, "");
    }
    var ignoringCase = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    ignoringCase.putAll(env);
    return ignoringCase.getOrDefault(name, "");
  }

  /**
   * Empty if the file is missing, or in a directory that this user may not enter, such as a license
   * server's.
   */
  private static String readList(String file) {
    try {
      Path path = Path.of(file);
      return Files.exists(path) ? Disk.readText(path, SERVER_FILE_BYTES_MAX) : "";
    } catch (IOException | InvalidPathException cause) {
      throw new LicenseException(
          "SERVERS_NOT_CONFIGURED",
          "The list of license servers in " + file + " can't be read: " + cause.getMessage(),
          Map.of("files", List.of(file)),
          cause);
    }
  }
}
