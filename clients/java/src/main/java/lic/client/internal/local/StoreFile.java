package lic.client.internal.local;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.site.Directories;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;

/** A license store on disk (clients/README.md). */
final class StoreFile {
  private static final int BYTES_MAX = 64 * 1024 * 1024;

  private final Path path;
  private final Directories directories;
  private final String key;
  private final DraftLock lock;

  StoreFile(Path path, Directories directories, String key, Clocks clocks) {
    this.path = path;
    this.directories = directories;
    this.key = key;
    lock = new DraftLock(path, clocks);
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
    var last = new AtomicReference<Transaction>();
    try {
      directories.create(path.getParent());
      Supplier<byte[]> content =
          () -> {
            last.set(change.apply(read()));
            return last.get().isWritten() ? last.get().next().encode() : null;
          };
      if (!lock.replace(content)) {
        throw error("STORE_IN_USE", "is locked by other programs. Try again.", null);
      }
    } catch (IOException cause) {
      if (last.get() == null || !last.get().isIdle()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        throw failure(cause);
      }
      last.get().dropWrite();
    }
    return last.get();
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
