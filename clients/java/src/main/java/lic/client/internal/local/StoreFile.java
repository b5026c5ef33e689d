package lic.client.internal.local;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
import lic.client.internal.runtime.Disk;
import lic.client.internal.time.Clocks;

/**
 * A license store on disk. The draft of its next content is also its lock, so a writer whose lock
 * was broken can't commit.
 */
final class StoreFile {
  private static final int BYTES_MAX = 64 * 1024 * 1024;
  private static final double STALLED_MS = 5000;
  private static final long PAUSE_MS_MAX = 200;

  private final Path path;
  private final String key;
  private final String draftPrefix;
  private final Clocks clocks;

  /** When each draft of another writer was first seen, monotonic. */
  private final Map<Path, Double> seenMs = new HashMap<>();

  StoreFile(Path path, String key, Clocks clocks) {
    this.path = path.toAbsolutePath();
    this.key = key;
    this.clocks = clocks;
    draftPrefix = "." + path.getFileName() + ".draft.";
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
   * {@code STORE_IN_USE} at {@code untilMs}.
   */
  Transaction update(Function<StoreRecords, Transaction> change, double untilMs)
      throws InterruptedException {
    try {
      if (!Files.isDirectory(path.getParent())) {
        Files.createDirectories(path.getParent());
      }
      for (long pauseMs = 4; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
        Transaction done = isFree() ? attempt(change) : null;
        if (done != null) {
          return done;
        } else if (clocks.now().monotonicMs() >= untilMs) {
          throw inUse();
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

  LicenseException inUse() {
    return error("STORE_IN_USE", "is locked by other programs. Try again.", null);
  }

  /** Null if another writer has interfered. */
  private Transaction attempt(Function<StoreRecords, Transaction> change) throws IOException {
    Path draft = path.resolveSibling(draftPrefix + Processes.ownId() + "." + UUID.randomUUID());
    try {
      Transaction transaction;
      try (FileChannel output =
          FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        transaction = drafts().equals(List.of(draft)) ? change.apply(read()) : null;
        if (transaction == null || !transaction.isWritten()) {
          return transaction;
        }
        Channels.newOutputStream(output).write(transaction.content());
        output.force(true);
      }
      Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
      Disk.syncDirectory(path.getParent());
      return transaction;
    } catch (NoSuchFileException takenForStalled) {
      return null;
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
      String owner =
          draft.getFileName().toString().substring(draftPrefix.length()).split("\\.", 2)[0];
      seenMs.putIfAbsent(draft, nowMs);
      if (nowMs - seenMs.get(draft) >= STALLED_MS || Processes.hasEnded(owner)) {
        Files.deleteIfExists(draft);
        seenMs.remove(draft);
      }
    }
    return seenMs.isEmpty();
  }

  private List<Path> drafts() throws IOException {
    return Disk.list(path.getParent(), name -> name.startsWith(draftPrefix));
  }

  private LicenseException failure(IOException cause) {
    return error("STORE_FAILED", "can't be used: " + cause, cause);
  }

  private LicenseException error(String code, String problem, Exception cause) {
    return new LicenseException(
        code, "The license store " + path + " " + problem, Map.of("file", path.toString()), cause);
  }
}
