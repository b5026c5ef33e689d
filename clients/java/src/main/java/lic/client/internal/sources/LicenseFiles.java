package lic.client.internal.sources;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;
import lic.client.internal.site.Setting;

/**
 * Reads license files, and checks those that have changed since it last read them. Not thread-safe.
 */
final class LicenseFiles {
  private static final int DIRECTORY_FILES_MAX = 256;

  private record Content(byte[] bytes, List<LicenseChecks.Checked> licenses) {}

  private final LicenseChecks checks;
  private final Map<Path, Content> contents = new HashMap<>();
  private final Map<Path, List<Path>> listings = new HashMap<>();

  LicenseFiles(LicenseChecks checks) {
    this.checks = checks;
  }

  /** The licenses of a setting's files and directories, in order. */
  List<LicenseChecks.Checked> of(Setting setting) {
    var licenses = new ArrayList<LicenseChecks.Checked>();
    for (String written : setting.paths()) {
      try {
        Path path = setting.origin().locate(written);
        licenses.addAll(Files.isDirectory(path) ? inDirectory(path, 1) : inFile(path));
      } catch (InvalidPathException cause) {
        licenses.addAll(unreadable(null, cause));
      }
    }
    return licenses;
  }

  /** The licenses of the license directories, which may be missing, empty or closed to the user. */
  List<LicenseChecks.Checked> inDirectories(List<String> directories) {
    var licenses = new ArrayList<LicenseChecks.Checked>();
    for (String directory : directories) {
      try {
        Path path = FileNames.path(directory).normalize();
        if (Files.isDirectory(path) && Files.isReadable(path)) {
          licenses.addAll(inDirectory(path, 0));
        }
      } catch (InvalidPathException impossible) {
        continue;
      }
    }
    return licenses;
  }

  List<LicenseChecks.Checked> inFile(Path path) {
    Content known = contents.get(path);
    try {
      byte[] bytes = Disk.read(path, LicenseChecks.FILE_BYTES_MAX);
      if (known == null || !Arrays.equals(known.bytes, bytes)) {
        known =
            new Content(
                bytes, checks.checkAll(new Source(Source.Kind.FILE, Optional.of(path)), bytes));
        contents.put(path, known);
      }
    } catch (IOException cause) {
      if (known == null || !isOutage(cause)) {
        contents.remove(path);
        return unreadable(path, cause);
      }
    }
    return known.licenses;
  }

  private List<LicenseChecks.Checked> inDirectory(Path path, int filesMin) {
    try {
      List<Path> files = Disk.list(path, name -> name.matches("(?i)[^.].*\\.lic"));
      if (files.size() < filesMin || files.size() > DIRECTORY_FILES_MAX) {
        throw new IOException(
            "expected 1 to " + DIRECTORY_FILES_MAX + " files *.lic, found " + files.size());
      }
      for (Path before : listings.getOrDefault(path, List.of())) {
        if (!files.contains(before)) {
          contents.remove(before);
        }
      }
      listings.put(path, files);
    } catch (IOException cause) {
      if (!listings.containsKey(path) || !isOutage(cause)) {
        return unreadable(path, cause);
      }
    }
    return listings.get(path).stream().flatMap(file -> inFile(file).stream()).toList();
  }

  /**
   * Whether an error says nothing about the file, as when the process has no file descriptors left.
   * Missing and forbidden files have exceptions of their own.
   */
  private static boolean isOutage(IOException cause) {
    return cause.getClass() == FileSystemException.class;
  }

  private static List<LicenseChecks.Checked> unreadable(Path path, Exception cause) {
    var name = new Source(Source.Kind.FILE, Optional.ofNullable(path));
    String message = "Cannot read a license from " + name + ": " + Disk.reason(cause) + ".";
    return List.of(
        new FailedSource(
            name, new LicenseException("LICENSE_UNREADABLE", message, Map.of(), cause)));
  }
}
