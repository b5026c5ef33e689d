package lic.client.internal.local;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.runtime.Options;
import lic.client.internal.site.Directories;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;

/**
 * Keeps one license's record in the first store that works, or else in memory
 * (docs/reference/license-store.md).
 */
final class Stores {
  /** Decides a transaction. */
  interface Change {
    /** {@code obstacle} is why no seat of a pool with {@code days} may be granted, or null. */
    Transaction apply(StoreRecords records, LicenseException obstacle);
  }

  /** The records that no file has taken. */
  private static final Map<String, StoreRecords> MEMORY = new ConcurrentHashMap<>();

  private final LocalLicense license;
  private final Options options;
  private final Clocks clocks;
  private final String memoryKey;
  private final StoreRecords empty;
  private final Map<Path, StoreFile> opened = new ConcurrentHashMap<>();
  private List<String> logged = List.of();

  Stores(LocalLicense license, Options options, Clocks clocks) {
    this.license = license;
    this.options = options;
    this.clocks = clocks;
    memoryKey = license.key() + " " + options.licenseStore();
    empty = new StoreRecords(JsonObject.EMPTY, license.key());
  }

  /** The first record that can be read. It is empty if there is none. */
  StoreRecords read() {
    for (StoreFile file : files(new ArrayList<>())) {
      try {
        StoreRecords records = file.read();
        if (records.exist()) {
          return records;
        }
      } catch (LicenseException reportedByUpdate) {
        continue;
      }
    }
    return MEMORY.getOrDefault(memoryKey, empty);
  }

  /** Commits a transaction, which may be made several times. For one thread at a time. */
  Transaction update(Change change) throws InterruptedException {
    var failures = new ArrayList<LicenseException>();
    for (StoreFile file : files(failures)) {
      try {
        Transaction done =
            file.update(records -> change.apply(completed(records), damage(failures).orElse(null)));
        if (done.isWritten()) {
          MEMORY.remove(memoryKey);
        }
        log(failures, "the next store");
        return done;
      } catch (LicenseException cause) {
        failures.add(cause);
      }
    }
    log(failures, "the memory of this process");
    StoreRecords inherited = completed(empty);
    LicenseException obstacle = damage(failures).orElse(failures.get(failures.size() - 1));
    synchronized (MEMORY) {
      Transaction done = change.apply(MEMORY.getOrDefault(memoryKey, inherited), obstacle);
      if (done.isWritten()) {
        MEMORY.put(memoryKey, done.next());
      }
      return done;
    }
  }

  /**
   * A store without a record starts from another one's. The memory knows this process's holders
   * better than a file that has missed their checkins.
   */
  private StoreRecords completed(StoreRecords records) {
    StoreRecords known = records.exist() ? records : read();
    JsonObject own = MEMORY.getOrDefault(memoryKey, known).holders(true);
    return known.exist()
        ? records.with(known.time(license.issuedAtMs()), records.holders(false).with(own))
        : records;
  }

  /** The files in their order. A store without a valid path goes into {@code failures}. */
  private List<StoreFile> files(List<LicenseException> failures) {
    if (options.licenseStore() != null) {
      return List.of(open(FileNames.absolute(options.licenseStore()), Directories.OF_PRODUCT));
    }
    var files = new ArrayList<StoreFile>();
    String vendor = license.file().text("vendor");
    try {
      Path shared = options.site().machineStore(vendor);
      if (Files.exists(shared)) {
        files.add(open(shared.resolve("licenses.store"), Directories.OF_MACHINE));
      }
      files.add(
          open(options.site().userStore(vendor).resolve("licenses.store"), Directories.OF_USER));
    } catch (InvalidPathException cause) {
      String message = "The license store has no valid path: " + cause.getReason() + ". Set HOME.";
      failures.add(new LicenseException("STORE_FAILED", message, Map.of(), cause));
    }
    return files;
  }

  private StoreFile open(Path path, Directories directories) {
    return opened.computeIfAbsent(
        path, absent -> new StoreFile(path, directories, license.key(), clocks));
  }

  /** Logs a change of the store in use, and not each renewal. */
  private void log(List<LicenseException> failures, String instead) {
    List<String> reasons = failures.stream().map(LicenseException::getMessage).toList();
    if (!reasons.isEmpty() && !reasons.equals(logged)) {
      options.log().report("store passed over", "why", String.join(" ", reasons), "using", instead);
    }
    logged = reasons;
  }

  private static Optional<LicenseException> damage(List<LicenseException> failures) {
    return failures.stream().filter(one -> one.code().equals("LICENSE_STORE_INVALID")).findFirst();
  }
}
