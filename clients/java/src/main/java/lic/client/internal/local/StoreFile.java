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
import java.util.function.Function;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.site.Directories;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;

/**
 * A license store on disk. The draft of its next content is also its lock, so a writer whose lock
 * was broken can't commit (docs/reference/license-store.md).
 */
final class StoreFile {
  private static final int BYTES_MAX = 64 * 1024 * 1024;
  private static final double EMPTY_DRAFT_MS_MAX = 5000;
  private static final double PATIENCE_MS_MIN = 20_000;
  private static final double PATIENCE_MS_MAX = 120_000;
  private static final long PAUSE_MS_MAX = 200;

  private final Path path;
  private final Directories directories;
  private final String key;
  private final String draftPrefix;
  private final Clocks clocks;

  /** When each draft of another writer was first seen, monotonic. */
  private final Map<Path, Double> seenMs = new HashMap<>();

  /** How long another writer may take to sync its draft. */
  private double patienceMs = PATIENCE_MS_MIN;

  StoreFile(Path path, Directories directories, String key, Clocks clocks) {
    this.path = path;
    this.directories = directories;
    this.key = key;
    this.clocks = clocks;
    draftPrefix = Disk.draftPrefix(path);
  }

  /** Needs no lock. Throws {@code LICENSE_STORE_INVALID} or {@code STORE_FAILED}. */
  StoreRecords read() {
    try {
      return StoreRecords.parse(Disk.read(path, BYTES_MAX), key);
    } catch (NoSuchFileException missing) {
      return new StoreRecords(JsonObject.EMPTY, key);
    } catch (MalformedException cause) {
      throw error(
          "LICENSE_STORE_INVALID",
          "is damaged: " + cause.getMessage() + ". Restore it, or ask the vendor.",
          cause);
    } catch (IOException cause) {
      throw failure(cause);
    }
  }

  /**
   * Commits a transaction, which may be made several times. For one thread at a time. Also throws
   * {@code STORE_IN_USE}.
   */
  Transaction update(Function<StoreRecords, Transaction> change) throws InterruptedException {
    double untilMs = clocks.now().monotonicMs() + 3 * patienceMs;
    try {
      directories.create(path.getParent());
      for (long pauseMs = 4; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
        Transaction done = isFree() ? attempt(change) : null;
        if (done != null) {
          return done;
        } else if (clocks.now().monotonicMs() >= untilMs) {
          throw error("STORE_IN_USE", "is locked by other programs. Try again.", null);
        }
        Thread.sleep(1 + ThreadLocalRandom.current().nextLong(pauseMs));
      }
    } catch (IOException cause) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw failure(cause);
    }
  }

  /** Null if another writer has interfered. */
  private Transaction attempt(Function<StoreRecords, Transaction> change) throws IOException {
    Path draft =
        FileNames.resolve(
            path.getParent(), draftPrefix + Processes.ownId() + "." + UUID.randomUUID());
    Transaction transaction = null;
    try {
      try (FileChannel output =
          FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        transaction = drafts().equals(List.of(draft)) ? change.apply(read()) : null;
        if (transaction == null || !transaction.isWritten()) {
          return transaction;
        }
        Disk.setMode(draft, "rw-r--r--");
        Channels.newOutputStream(output).write(transaction.next().encode());
        double sinceMs = clocks.now().monotonicMs();
        output.force(true);
        double syncMs = clocks.now().monotonicMs() - sinceMs;
        patienceMs = Math.min(Math.max(3 * syncMs, PATIENCE_MS_MIN), PATIENCE_MS_MAX);
      }
      Disk.rename(draft, path);
      return transaction;
    } catch (IOException cause) {
      if (transaction != null && cause instanceof NoSuchFileException) {
        // Another writer has taken this one for stopped.
        return null;
      } else if (transaction != null && transaction.isIdle()) {
        transaction.dropWrite();
        return transaction;
      }
      throw cause;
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

  private LicenseException failure(IOException cause) {
    return error(
        "STORE_FAILED",
        "can't be used: "
            + Disk.reason(cause)
            + ". Make sure that its disk has free space, and that this user may write there.",
        cause);
  }

  private LicenseException error(String code, String problem, Exception cause) {
    String file = FileNames.text(path);
    return new LicenseException(
        code, "The license store " + file + " " + problem, Map.of("file", file), cause);
  }
}
