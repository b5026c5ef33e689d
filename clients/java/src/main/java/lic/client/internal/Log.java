package lic.client.internal;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.Objects;
import lic.client.internal.json.JsonObject;

/**
 * The diagnostic log that {@code LIC_LOG} switches on. Callers must pass no secrets.
 *
 * @param target {@code stderr}, a file, or empty for no log
 */
public record Log(String target) {
  /** Logs nothing. */
  public static final Log NONE = new Log("");

  /** Whether lines are written. */
  public boolean isOn() {
    return !target.isEmpty();
  }

  /** Writes a line. {@code fields} are names and values in turn. */
  public void write(String event, Object... fields) {
    if (!isOn()) {
      return;
    }
    JsonObject json = JsonObject.EMPTY;
    for (int at = 0; at < fields.length; at += 2) {
      json = json.with(fields[at].toString(), Objects.toString(fields[at + 1], null));
    }
    String time =
        new DateTimeFormatterBuilder()
            .appendInstant(3)
            .toFormatter(Locale.ROOT)
            .format(Instant.now());
    String line = time + " lic[" + ProcessHandle.current().pid() + "] " + event + " " + json + "\n";
    if (target.equals("stderr")) {
      System.err.print(line);
    } else {
      append(line);
    }
  }

  private void append(String line) {
    try {
      createPrivate(Path.of(target));
      try (var output = new FileOutputStream(target, true)) {
        output.write(line.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException | InvalidPathException | SecurityException ignored) {
      return;
    }
  }

  private static void createPrivate(Path path) throws IOException {
    try {
      Files.createFile(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (FileAlreadyExistsException | UnsupportedOperationException existsOrWindows) {
      return;
    }
  }
}
