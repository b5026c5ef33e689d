package lic.client.internal.local;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;

/**
 * Replaces a file that processes share. The draft of its next content is also its lock, so a writer
 * whose lock was broken can't commit (clients/README.md, Locking).
 */
public final class DraftLock {
  private static final double EMPTY_DRAFT_MS_MAX = 5000;
  private static final double PATIENCE_MS_MIN = 20_000;
  private static final double PATIENCE_MS_MAX = 120_000;
  private static final long PAUSE_MS_MAX = 200;

  private final Path path;
  private final String draftPrefix;
  private final Clocks clocks;

  /** When each draft of another writer was first seen, monotonic. */
  private final Map<Path, Double> seenMs = new HashMap<>();

  /** How long another writer may take to sync its draft. */
  private double patienceMs = PATIENCE_MS_MIN;

  /** Touches no file yet. */
  public DraftLock(Path path, Clocks clocks) {
    this.path = path;
    this.clocks = clocks;
    draftPrefix = Disk.draftPrefix(path);
  }

  /**
   * Writes what {@code content} returns under the lock, unless that is null. It may be called
   * several times. Returns false if other writers have kept the lock. For one thread at a time.
   */
  public boolean replace(Supplier<byte[]> content) throws IOException, InterruptedException {
    double untilMs = clocks.now().monotonicMs() + 3 * patienceMs;
    for (long pauseMs = 4; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      if (isFree() && attempt(content)) {
        return true;
      } else if (clocks.now().monotonicMs() >= untilMs) {
        return false;
      }
      Thread.sleep(1 + ThreadLocalRandom.current().nextLong(pauseMs));
    }
  }

  /** False if another writer has interfered. */
  private boolean attempt(Supplier<byte[]> content) throws IOException {
    Path draft =
        FileNames.resolve(
            path.getParent(), draftPrefix + Processes.ownId() + "." + UUID.randomUUID());
    byte[] bytes = null;
    try {
      try (FileChannel output =
          FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        boolean isAlone = drafts().equals(List.of(draft));
        bytes = isAlone ? content.get() : null;
        if (bytes == null) {
          return isAlone;
        }
        Disk.setMode(draft, "rw-r--r--");
        Channels.newOutputStream(output).write(bytes);
        double sinceMs = clocks.now().monotonicMs();
        output.force(true);
        double syncMs = clocks.now().monotonicMs() - sinceMs;
        patienceMs = Math.min(Math.max(3 * syncMs, PATIENCE_MS_MIN), PATIENCE_MS_MAX);
      }
      Disk.rename(draft, path);
      return true;
    } catch (NoSuchFileException cause) {
      if (bytes == null) {
        throw cause;
      }
      // Another writer has taken this one for stopped.
      return false;
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Removes the drafts of writers that have ended or stalled. */
  private boolean isFree() throws IOException {
    List<Path> drafts = drafts();
    double nowMs = clocks.now().monotonicMs();
    seenMs.keySet().retainAll(drafts);
    for (Path draft : drafts) {
      String owner = FileNames.name(draft).substring(draftPrefix.length()).split("\\.", 2)[0];
      seenMs.putIfAbsent(draft, nowMs);
      if (nowMs - seenMs.get(draft) >= (isEmpty(draft) ? EMPTY_DRAFT_MS_MAX : patienceMs)
          || Processes.hasEnded(owner)) {
        Files.deleteIfExists(draft);
        seenMs.remove(draft);
      }
    }
    return seenMs.isEmpty();
  }

  private static boolean isEmpty(Path draft) throws IOException {
    try {
      return Files.size(draft) == 0;
    } catch (NoSuchFileException committed) {
      return true;
    }
  }

  private List<Path> drafts() throws IOException {
    return Disk.list(path.getParent(), name -> name.startsWith(draftPrefix));
  }
}
