package lic.client.internal.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The file operations that settings, licenses and stores have in common. */
public final class Disk {
  private Disk() {}

  /** Reads a regular file. A pipe or device could block forever. */
  public static byte[] read(Path path, int bytesMax) throws IOException {
    BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
    if (!file.isRegularFile() || file.size() > bytesMax) {
      throw new IOException("it is not a file of at most " + bytesMax + " bytes");
    }
    return Files.readAllBytes(path);
  }

  /** Reads UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. */
  public static String readText(Path path, int bytesMax) throws IOException {
    byte[] bytes = read(path, bytesMax);
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(2, bytes.length));
    boolean isUtf16 = start.equals("fffe") || start.equals("feff");
    return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
  }

  /** The entries of a directory whose names match, sorted by name. */
  public static List<Path> list(Path directory, Predicate<String> isWanted) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(entry -> isWanted.test(entry.getFileName().toString()))
          .sorted(Comparator.comparing(Path::toString))
          .toList();
    } catch (UncheckedIOException cause) {
      throw cause.getCause();
    }
  }

  /**
   * A rename is durable once its directory is synced. Windows needs no sync, and can't open a
   * directory.
   */
  public static void syncDirectory(Path path) {
    // An interrupt would close the channel.
    boolean isInterrupted = Thread.interrupted();
    try (FileChannel directory = FileChannel.open(path)) {
      directory.force(true);
    } catch (IOException unsupported) {
      return;
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
