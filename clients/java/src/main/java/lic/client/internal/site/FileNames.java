package lic.client.internal.site;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts between texts and paths. Without a locale, a JVM on Linux can convert only ASCII. A
 * {@code file:} URI still carries any bytes, so other names take that way, as UTF-8.
 */
public final class FileNames {
  private FileNames() {}

  /** The absolute path of a text. Throws {@link InvalidPathException}. */
  public static Path path(String text) {
    return resolve(workingDirectory(), text);
  }

  /** Like {@link Path#toAbsolutePath}. */
  public static Path absolute(Path path) {
    boolean isOrdinary = path.isAbsolute() || !isGarbled(System.getProperty("user.dir"));
    return isOrdinary ? path.toAbsolutePath() : workingDirectory().resolve(path);
  }

  /** Like {@link Path#resolve(String)}. */
  public static Path resolve(Path directory, String text) {
    try {
      return directory.resolve(text);
    } catch (InvalidPathException cause) {
      if (File.separatorChar != '/' || text.indexOf(0) >= 0) {
        throw cause;
      }
      Path path = text.startsWith("/") ? Path.of("/") : directory;
      for (String name : text.split("/")) {
        path =
            name.isEmpty()
                ? path
                : path.resolve(Path.of(URI.create("file:///" + escaped(name))).getFileName());
      }
      return path;
    }
  }

  /** Like {@link Path#toString}, for an absolute path. */
  public static String text(Path path) {
    return isGarbled(path.toString())
        ? path.toUri().getPath().replaceFirst("/$", "")
        : path.toString();
  }

  /** The last name of an absolute path. */
  public static String name(Path path) {
    String text = text(path);
    return text.substring(text.lastIndexOf(path.getFileSystem().getSeparator()) + 1);
  }

  /** Writes the bytes other than letters, digits and {@code ._-} as {@code %XX}. */
  public static String escaped(String name) {
    var text = new StringBuilder();
    for (byte one : name.getBytes(StandardCharsets.UTF_8)) {
      if (one > 0 && (Character.isLetterOrDigit(one) || "._-".indexOf(one) >= 0)) {
        text.append((char) one);
      } else {
        text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(one));
      }
    }
    return text.toString();
  }

  /** Whether the JVM has failed to decode a part of this text. */
  static boolean isGarbled(String text) {
    return text.indexOf(0xfffd) >= 0;
  }

  private static Path workingDirectory() {
    Path known = Path.of("").toAbsolutePath();
    try {
      return isGarbled(System.getProperty("user.dir"))
          ? Files.readSymbolicLink(Path.of("/proc/self/cwd"))
          : known;
    } catch (IOException notLinux) {
      return known;
    }
  }
}
