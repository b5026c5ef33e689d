package lic.client.internal.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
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
import lic.client.internal.servers.Address;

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
   * The servers of a vendor, from the first variable or file that names any. Throws {@code
   * SERVERS_NOT_CONFIGURED} or {@code ADDRESS_INVALID}.
   */
  public List<Address> servers(String vendor, List<Address> fallback) {
    String own =
        vendor.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_') + "_LICENSE_SERVERS";
    List<String> variables = List.of(own, "LIC_SERVERS");
    List<String> files = serverFiles(vendor);
    for (List<String> sources : List.of(variables, files)) {
      for (String source : sources) {
        List<Address> servers =
            Address.parseList(sources == files ? readList(source) : variable(source), source);
        if (!servers.isEmpty()) {
          return servers;
        }
      }
    }
    if (!fallback.isEmpty()) {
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
      return List.of(
          variable("APPDATA"),
          variable("ProgramData").isEmpty() ? "C:\\ProgramData" : variable("ProgramData"));
    } else if (osName.startsWith("Mac")) {
      return List.of(inHome("Library/Application Support"), "/Library/Application Support");
    }
    return List.of(
        variable("XDG_CONFIG_HOME").isEmpty() ? inHome(".config") : variable("XDG_CONFIG_HOME"),
        "/etc");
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
      if (!Files.exists(path)) {
        return "";
      } else if (!Files.isRegularFile(path) || Files.size(path) > SERVER_FILE_BYTES_MAX) {
        throw new IOException("it is not a file of at most " + SERVER_FILE_BYTES_MAX + " bytes");
      }
      byte[] bytes = Files.readAllBytes(path);
      // Windows PowerShell writes UTF-16.
      boolean isUtf16 = bytes.length >= 2 && bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe;
      return new String(bytes, isUtf16 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8);
    } catch (IOException | InvalidPathException cause) {
      throw new LicenseException(
          "SERVERS_NOT_CONFIGURED",
          "The list of license servers in " + file + " can't be read: " + cause.getMessage(),
          Map.of("files", List.of(file)),
          cause);
    }
  }
}
