package lic.client.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.Threads;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;

/**
 * The diagnostic log that {@code LIC_LOG} switches on. Callers must pass no secrets. A thread
 * writes the lines, so a stalled reader blocks nobody.
 */
public final class Log {
  /** Logs nothing. */
  public static final Log NONE = new Log("");

  /** Lines are dropped while this much text waits for the reader. */
  static final int WAITING_CHARS_MAX = 256 * 1024;

  /** Nobody waits for a write that takes longer. */
  private static final double STALLED_MS = 1000;

  private final String target;

  /** Null if reports go only to the target. */
  private final SystemLog system;

  private final StringBuilder waiting = new StringBuilder();

  /** Null while there is nothing to write. */
  private Thread writer;

  private double writingSinceMs;

  /** {@code target} is {@code stderr}, a file, or empty for no log. */
  public Log(String target) {
    this(target, null);
  }

  /** Also sends what is {@linkplain #report reported} to {@code system}. */
  public Log(String target, SystemLog system) {
    this.target = target;
    this.system = system;
  }

  /** Whether lines are written. */
  public boolean isOn() {
    return !target.isEmpty();
  }

  /** Writes a line. {@code fields} are names and values in turn. */
  public void write(String event, Object... fields) {
    if (!isOn()) {
      return;
    }
    String time =
        new DateTimeFormatterBuilder()
            .appendInstant(3)
            .toFormatter(Locale.ROOT)
            .format(Instant.now());
    String line = time + " lic[" + ProcessHandle.current().pid() + "] " + textOf(event, fields);
    enqueue(line + "\n");
  }

  /**
   * As {@link #write}, for a warning or a change of a connection: the product's log gets it too.
   */
  public void report(String event, Object... fields) {
    write(event, fields);
    if (system != null) {
      system.send(Level.DEBUG, textOf(event, fields));
    }
  }

  /** As {@link #report}, at the level INFO of the product's log. */
  public void inform(String event, Object... fields) {
    write(event, fields);
    if (system != null) {
      system.send(Level.INFO, textOf(event, fields));
    }
  }

  /** Flushes, and ends the reports to the product's log. */
  public void close(long longestMs) {
    double untilMs = Clocks.SYSTEM.now().monotonicMs() + longestMs;
    if (system != null) {
      system.close(longestMs / 2);
    }
    flush(untilMs - Clocks.SYSTEM.now().monotonicMs());
  }

  /** Waits until all lines are written, unless the reader is stalled. */
  public void flush(double longestMs) {
    Thread busy;
    double leftMs;
    synchronized (this) {
      busy = writer;
      leftMs = Math.min(longestMs, writingSinceMs + STALLED_MS - Clocks.SYSTEM.now().monotonicMs());
    }
    try {
      if (busy != null) {
        TimeUnit.MILLISECONDS.timedJoin(busy, (long) leftMs);
      }
    } catch (InterruptedException cause) {
      Thread.currentThread().interrupt();
    }
  }

  private static String textOf(String event, Object... fields) {
    JsonObject json = JsonObject.EMPTY;
    for (int at = 0; at < fields.length; at += 2) {
      json = json.with(fields[at].toString(), Objects.toString(fields[at + 1], null));
    }
    return event + " " + json;
  }

  private synchronized void enqueue(String line) {
    if (waiting.length() < WAITING_CHARS_MAX) {
      waiting.append(line);
    }
    try {
      if (writer == null || !writer.isAlive()) {
        writingSinceMs = Clocks.SYSTEM.now().monotonicMs();
        writer = Threads.create("lic-log", this::drain);
        writer.start();
      }
    } catch (OutOfMemoryError | SecurityException noThread) {
      // The next line tries again.
      writer = null;
    }
  }

  private void drain() {
    for (String lines = take(); !lines.isEmpty(); lines = take()) {
      if (target.equals("stderr")) {
        System.err.print(lines);
      } else {
        append(lines);
      }
    }
  }

  private synchronized String take() {
    String lines = waiting.toString();
    waiting.setLength(0);
    writingSinceMs = Clocks.SYSTEM.now().monotonicMs();
    writer = lines.isEmpty() ? null : writer;
    return lines;
  }

  private void append(String lines) {
    try (var output = open(FileNames.path(target))) {
      output.write(lines.getBytes(StandardCharsets.UTF_8));
    } catch (IOException | InvalidPathException | SecurityException ignored) {
      return;
    }
  }

  private static OutputStream open(Path path) throws IOException {
    try {
      Disk.createPrivate(path);
      return Files.newOutputStream(path, StandardOpenOption.APPEND);
    } catch (FileAlreadyExistsException exists) {
      return Files.newOutputStream(path, StandardOpenOption.APPEND, StandardOpenOption.CREATE);
    }
  }
}
