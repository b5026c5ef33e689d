package lic.client.internal.sources;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import lic.client.internal.local.DraftLock;
import lic.client.internal.runtime.VendorService;
import lic.client.internal.site.Directories;
import lic.client.internal.time.Clocks;

/** Keeps the last attempt of each activation in the user's directory, or else in memory. */
final class Attempts {
  private final RecordFiles files;
  private final Predicate<Activated> isPresent;
  private final String keyId;
  private final Clocks clocks;
  private final Map<String, Attempt> unsaved = new ConcurrentHashMap<>();

  Attempts(RecordFiles files, Predicate<Activated> isPresent, String keyId, Clocks clocks) {
    this.files = files;
    this.isPresent = isPresent;
    this.keyId = keyId;
    this.clocks = clocks;
  }

  /** Needs no lock. */
  Attempt read(Activated record) {
    String text = files.ofUser == null ? "" : RecordFiles.textOf(pathOf(record));
    Attempt saved = Attempt.parse(VendorService.objectIn(text));
    Attempt own = unsaved.getOrDefault(record.id(), saved);
    boolean isOutdated = own.atMs() < saved.atMs() && saved.atMs() <= clocks.now().wallMs();
    Attempt last = (isOutdated ? saved : own).of(record);
    return record instanceof HostedRecord ? last.withoutOldPause(clocks.now().wallMs()) : last;
  }

  /**
   * Changes the attempt under its lock, also for an interrupted thread, unless the activation was
   * removed. {@code change} may be called several times, and returns null to change nothing.
   * Returns whether the attempt was changed.
   */
  boolean update(Activated record, UnaryOperator<Attempt> change) {
    var next = new AtomicReference<Attempt>();
    Supplier<byte[]> decide =
        () -> {
          next.set(isPresent.test(record) ? change.apply(read(record)) : null);
          return next.get() == null
              ? null
              : next.get().fields().toString().getBytes(StandardCharsets.UTF_8);
        };
    if (decide.get() == null) {
      return false;
    } else if (save(record, decide)) {
      unsaved.computeIfPresent(record.id(), (id, old) -> next.get() == null ? old : null);
    } else if (decide.get() != null) {
      unsaved.put(record.id(), next.get());
    }
    return next.get() != null;
  }

  void forget(String id) {
    unsaved.remove(id);
  }

  private boolean save(Activated record, Supplier<byte[]> content) {
    if (files.ofUser == null) {
      return false;
    }
    boolean isInterrupted = Thread.interrupted();
    try {
      Directories.createOwn(files.ofUser);
      return new DraftLock(pathOf(record), clocks).replace(content);
    } catch (IOException | InterruptedException cause) {
      isInterrupted |= cause instanceof InterruptedException;
      return false;
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Path pathOf(Activated record) {
    return files.ofUser.resolve("activated-" + record.id() + "." + keyId + ".attempt");
  }
}
