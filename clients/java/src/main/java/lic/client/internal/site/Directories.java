package lic.client.internal.site;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates directories so that whoever starts first locks nobody out
 * (docs/reference/license-store.md).
 */
public enum Directories {
  /** Root creates none inside another user's directory. */
  OF_USER,
  /** Everybody may read them. */
  OF_MACHINE,
  /** The product has named them. They stay open to whoever could have created them. */
  OF_PRODUCT;

  private static final int OTHERS_WRITE = 0b010;
  private static final int STICKY = 0x200;

  /** Creates a directory and its parents, unless they exist. */
  public void create(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    create(parent);
    boolean isIntruding = wouldIntrude(directory);
    if (this == OF_USER && isIntruding) {
      throw new IOException("root does not create files in the directory of another user");
    }
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException cause) {
      if (!Files.isDirectory(directory)) {
        throw new FileSystemException(
            null, null, FileNames.text(directory) + " is not a directory");
      }
      return;
    }
    if (this == OF_MACHINE) {
      Disk.setMode(directory, "rwxr-xr-x");
    } else if (this == OF_PRODUCT
        && (isIntruding || (attribute(parent, "mode") & OTHERS_WRITE) != 0)) {
      Disk.setMode(directory, "rwxrwxrwx");
    }
  }

  /**
   * Creates the user's directory for private files, which its owner could not read if they were
   * root's.
   */
  public static void createOwn(Path directory) throws IOException {
    OF_USER.create(directory);
    if (attribute(directory, "uid") != 0 && Account.isRoot()) {
      throw new IOException("root does not save private files in the directory of another user");
    }
  }

  /** Whether the permissions let this process remove a file. */
  public static boolean mayRemove(Path file) {
    Path directory = file.getParent();
    // In a sticky directory, only root and the two owners may remove a file.
    return Files.isWritable(directory)
        && ((attribute(directory, "mode") & STICKY) == 0
            || Account.isRoot()
            || isOwn(file)
            || isOwn(directory));
  }

  private static boolean isOwn(Path path) {
    return Account.has(attribute(path, "uid"));
  }

  /** Whether this process is root's, and would create the directory inside another user's. */
  static boolean wouldIntrude(Path directory) {
    Path existing = directory;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return !existing.equals(directory) && attribute(existing, "uid") != 0 && Account.isRoot();
  }

  private static int attribute(Path path, String name) {
    try {
      return (Integer) Files.getAttribute(path, "unix:" + name);
    } catch (IOException | UnsupportedOperationException unknownOrWindows) {
      return 0;
    }
  }
}
