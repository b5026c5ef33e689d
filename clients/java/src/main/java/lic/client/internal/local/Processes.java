package lic.client.internal.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.internal.license.Encodings;
import lic.client.internal.site.Site;

/**
 * The ids of the processes that share a store. Containers and other machines have another scope.
 */
public final class Processes {
  private static final String SCOPE =
      Encodings.shortHash(Site.here().host() + " " + namespace(), 16);
  private static final boolean IS_WINDOWS = Site.here().isWindows();
  private static final Pattern IN_SCOPE = Pattern.compile(SCOPE + "-(\\d{1,10})");

  private Processes() {}

  /** The id of this process. */
  public static String ownId() {
    return SCOPE + "-" + ProcessHandle.current().pid();
  }

  /** False if that is unknown. */
  public static boolean hasEnded(String id) {
    Matcher known = IN_SCOPE.matcher(id);
    if (!known.matches()) {
      return false;
    }
    long pid = Long.parseLong(known.group(1));
    if (IS_WINDOWS) {
      // The process of another user can't be opened, but it is listed.
      return ProcessHandle.allProcesses().noneMatch(process -> process.pid() == pid);
    }
    // A system that hides other users' processes also hides the first process.
    return ProcessHandle.of(pid).isEmpty() && ProcessHandle.of(1).isPresent();
  }

  private static String namespace() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
    } catch (IOException none) {
      return "";
    }
  }
}
