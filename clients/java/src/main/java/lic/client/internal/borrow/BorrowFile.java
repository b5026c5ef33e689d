package lic.client.internal.borrow;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import lic.client.LicenseException;
import lic.client.internal.json.MalformedException;
import lic.client.internal.runtime.Disk;

/**
 * A file with one borrow, which is replaced atomically and durably. Its methods throw {@code
 * STORE_FAILED}.
 */
final class BorrowFile {
  /** A token contains its licenses, which have at most 1.25 MB, and is escaped twice. */
  private static final int BYTES_MAX = 16 * 1024 * 1024;

  /** One object for each path, so that a return finds all users of the borrow in this process. */
  private static final Map<Path, BorrowFile> FILES = new ConcurrentHashMap<>();

  /**
   * Held during a whole borrow or return. Two concurrent borrows would both find the file empty.
   */
  final Lock transaction = new ReentrantLock();

  final Set<BorrowedSeat> users = ConcurrentHashMap.newKeySet();

  private final Path path;

  private BorrowFile(Path path) {
    this.path = path;
  }

  static BorrowFile at(Path path) {
    return FILES.computeIfAbsent(path.toAbsolutePath().normalize(), BorrowFile::new);
  }

  /** Null if the file is missing or empty. Throws {@code BORROW_INVALID} if it is damaged. */
  synchronized StoredBorrow load() {
    try (InputStream input = Files.newInputStream(path)) {
      String text = new String(input.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
      return text.isEmpty() ? null : StoredBorrow.parse(text);
    } catch (NoSuchFileException missing) {
      return null;
    } catch (MalformedException cause) {
      throw damaged(cause);
    } catch (IOException cause) {
      throw failure(cause);
    }
  }

  /** Saves the latest time with a token. Returns false if the file no longer has that token. */
  synchronized boolean mark(String token, double markMs) {
    if (!(load() instanceof StoredBorrow.Usable usable) || !usable.token().equals(token)) {
      return false;
    }
    save(new StoredBorrow.Usable(token, Math.max(markMs, usable.markMs())));
    return true;
  }

  /**
   * Creates missing directories. Only the owner can read the file, since whoever reads it can
   * return the borrow.
   */
  synchronized void save(StoredBorrow stored) {
    try {
      Files.createDirectories(path.getParent());
      // The JavaScript client waits for drafts with this prefix, and removes those that a crash has
      // left.
      Path draft = Files.createTempFile(path.getParent(), "." + path.getFileName() + ".draft.", "");
      try {
        // An interrupt would close a channel, but not this stream.
        try (var output = new FileOutputStream(draft.toFile())) {
          output.write(stored.text().getBytes(StandardCharsets.UTF_8));
          output.getFD().sync();
        }
        Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(draft);
      }
      Disk.syncDirectory(path.getParent());
    } catch (IOException cause) {
      throw failure(cause);
    }
  }

  synchronized void remove() {
    try {
      Files.deleteIfExists(path);
      Disk.syncDirectory(path.getParent());
    } catch (IOException cause) {
      throw failure(cause);
    }
  }

  LicenseException damaged(RuntimeException cause) {
    return new LicenseException(
        "BORROW_INVALID",
        "The borrow in "
            + path
            + " is damaged or of another vendor, and its seats may still be taken. Have an"
            + " administrator return it (lic return ID), then delete it and borrow again.",
        Map.of("file", path.toString()),
        cause);
  }

  /** Like {@link #save}, but returns false if the disk fails. */
  boolean trySave(StoredBorrow stored) {
    try {
      save(stored);
      return true;
    } catch (LicenseException failed) {
      return false;
    }
  }

  private LicenseException failure(IOException cause) {
    return new LicenseException(
        "STORE_FAILED",
        "The borrow file " + path + " can't be used: " + cause,
        Map.of("file", path.toString()),
        cause);
  }
}
