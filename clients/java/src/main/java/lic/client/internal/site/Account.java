package lic.client.internal.site;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The user and the environment of this process. What the JVM has garbled for want of a locale is
 * read again as UTF-8.
 */
final class Account {
  private static final int NAME_FIELD = 0;
  private static final int ID_FIELD = 2;
  private static final int HOME_FIELD = 5;

  private Account() {}

  static Map<String, String> environment() {
    var env = new HashMap<>(System.getenv());
    for (String entry :
        FileNames.isGarbled(env.toString())
            ? read("/proc/self/environ", "\0")
            : List.<String>of()) {
      String[] parts = entry.split("=", 2);
      if (parts.length == 2 && FileNames.isGarbled(env.getOrDefault(parts[0], ""))) {
        env.put(parts[0], parts[1]);
      }
    }
    return env;
  }

  /** The name in the user database. Empty if the user has no entry, as in many containers. */
  static String name() {
    return field("user.name", NAME_FIELD);
  }

  /** The home directory in the user database, or empty. */
  static String home() {
    return field("user.home", HOME_FIELD);
  }

  static boolean isRoot() {
    List<String> ids = ids("Uid:");
    return ids.isEmpty() ? name().equals("root") : ids.get(1).equals("0");
  }

  /** Whether this is the effective user id. True where that is unknown. */
  static boolean has(int uid) {
    List<String> ids = ids("Uid:");
    return ids.isEmpty() || ids.get(1).equals(Integer.toUnsignedString(uid));
  }

  /** The JVM's properties describe the real user id, which may not be the effective one. */
  private static String field(String property, int index) {
    String known = System.getProperty(property, "?");
    List<String> ids = ids("Uid:");
    if (ids.isEmpty() || ids.get(0).equals(ids.get(1)) && !FileNames.isGarbled(known)) {
      return known.equals("?") ? "" : known;
    }
    for (String line : read("/etc/passwd", "\n")) {
      String[] fields = line.split(":");
      if (fields.length > HOME_FIELD && fields[ID_FIELD].equals(ids.get(1))) {
        return fields[index];
      }
    }
    // The users of a directory service are not in that file. Their variables decide.
    return "";
  }

  static boolean isSetId() {
    return Stream.of("Uid:", "Gid:").anyMatch(kind -> Set.copyOf(ids(kind)).size() > 1);
  }

  /** The real and the effective id of the user or group. Empty on other systems than Linux. */
  private static List<String> ids(String kind) {
    for (String line : read("/proc/self/status", "\n")) {
      if (line.startsWith(kind)) {
        return List.of(line.split("\t")).subList(1, 3);
      }
    }
    return List.of();
  }

  private static List<String> read(String file, String separator) {
    try {
      return List.of(
          new String(Files.readAllBytes(Path.of(file)), StandardCharsets.UTF_8).split(separator));
    } catch (IOException unknown) {
      return List.of();
    }
  }
}
