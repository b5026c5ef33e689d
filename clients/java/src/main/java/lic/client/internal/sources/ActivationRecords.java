package lic.client.internal.sources;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.VendorService;
import lic.client.internal.site.Directories;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;

/** Keeps the records of activations in the license directories. */
final class ActivationRecords {
  private static final int DIRECTORY_RECORDS_MAX = 256;
  private static final String PUBLIC = "rw-r--r--";
  private static final Comparator<ActivationRecord> RANK =
      Comparator.comparing(ActivationRecord::isUsable)
          .thenComparing(one -> one.timeMs("issuedAtMs"));

  private record Known(String text, Optional<ActivationRecord> record) {}

  private final String vendor;
  private final LicenseChecks checks;

  /** Each directory is null if it is unknown, or no valid path. */
  final Path ofUser;

  private final Path ofMachine;
  private final Map<Path, Known> known = new HashMap<>();
  private final Map<String, ActivationRecord> unsaved = new HashMap<>();

  ActivationRecords(Options options, LicenseChecks checks) {
    this.checks = checks;
    vendor = options.vendorName();
    List<String> directories = options.places().licenseDirectories();
    ofUser = directories.size() > 1 ? pathOf(directories.get(0)) : null;
    ofMachine = pathOf(directories.get(directories.size() - 1));
  }

  /** The result is empty if the text is no record, or has another license than it says. */
  Optional<ActivationRecord> parse(String text) {
    JsonObject fields = VendorService.objectIn(text);
    if (!ActivationRecord.isWellFormed(fields)) {
      return Optional.empty();
    }
    byte[] content = fields.text("license").getBytes(StandardCharsets.UTF_8);
    List<LicenseChecks.Checked> found = checks.checkAll(new Source(Source.Kind.FILE), content);
    String key = vendor + " " + fields.text("licenseId");
    boolean isOther =
        found.size() > 1
            || found.get(0) instanceof LicenseChecks.Usable one
                && !(one.addresses().isEmpty() && one.license().key().equals(key));
    return isOther
        ? Optional.empty()
        : Optional.of(new ActivationRecord(text, fields, found.get(0), null));
  }

  boolean isOfThisHost(ActivationRecord record) {
    return checks.isHost(record.fields().text("hostId"));
  }

  /** Returns the record that counts for each license id, sorted by id. */
  synchronized List<ActivationRecord> read() {
    var best = new TreeMap<>(unsaved);
    for (Path directory : inOrder(ofUser, ofMachine)) {
      filesIn(directory, "activated-.+\\.json").stream()
          .limit(DIRECTORY_RECORDS_MAX)
          .flatMap(path -> inFile(path).stream())
          .forEach(one -> best.merge(one.id(), one, BinaryOperator.maxBy(RANK)));
    }
    return List.copyOf(best.values());
  }

  Optional<ActivationRecord> find(String id) {
    return read().stream().filter(one -> one.id().equals(id)).findFirst();
  }

  /** Saves a new activation. If that throws {@code STORE_FAILED}, the record stays in memory. */
  synchronized void add(ActivationRecord record) {
    save(record, inOrder(ofUser, ofMachine));
  }

  /** Saves a refresh as {@link #add} does, unless the activation was removed meanwhile. */
  synchronized void replace(ActivationRecord old, ActivationRecord record) {
    if (find(old.id()).isPresent()) {
      save(record, inOrder(old.directory(), ofUser));
    }
  }

  /** Removes the files of a released place. Throws {@code STORE_FAILED} if one remains. */
  synchronized void remove(String id) {
    unsaved.remove(id);
    String names = "activated-" + Pattern.quote(id) + "\\.([^.]+\\.(json|lic|attempt)|paused)";
    var causes = new StringJoiner("; ");
    for (Path directory : inOrder(ofUser, ofMachine)) {
      for (Path path : filesIn(directory, names)) {
        try {
          Files.deleteIfExists(path);
        } catch (IOException cause) {
          causes.add(FileNames.text(path) + " can't be removed: " + Disk.reason(cause));
        }
      }
    }
    if (causes.length() > 0) {
      throw new LicenseException(
          "STORE_FAILED", "This machine's place is released, but " + causes + ".");
    }
  }

  private void save(ActivationRecord record, List<Path> directories) {
    var causes = new StringJoiner(" or ");
    for (Path directory : directories) {
      try {
        String mode = directory.equals(ofUser) ? "rw-------" : PUBLIC;
        write(directory.resolve(record.fileName("json")), record.text(), mode);
        write(directory.resolve(record.fileName("lic")), record.fields().text("license"), PUBLIC);
        unsaved.remove(record.id());
        return;
      } catch (IOException cause) {
        causes.add("in " + FileNames.text(directory) + " (" + Disk.reason(cause) + ")");
      }
    }
    unsaved.put(record.id(), directories.isEmpty() ? record : record.in(directories.get(0)));
    throw new LicenseException(
        "STORE_FAILED", "The license can't be saved " + causes + ", so only this run has it.");
  }

  private void write(Path path, String text, String mode) throws IOException {
    if (path.getParent().equals(ofUser)) {
      Directories.createOwn(ofUser);
    } else {
      Directories.OF_MACHINE.create(ofMachine);
    }
    Disk.replace(path, text, mode);
  }

  private Optional<ActivationRecord> inFile(Path path) {
    String text = textOf(path);
    if (!known.containsKey(path) || !known.get(path).text.equals(text)) {
      var record = parse(text).filter(this::isOfThisHost).map(one -> one.in(path.getParent()));
      known.put(path, new Known(text, record));
    }
    return known.get(path).record;
  }

  static String textOf(Path path) {
    try {
      return new String(Disk.read(path, VendorService.ANSWER_BYTES_MAX), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      return "";
    }
  }

  private static List<Path> filesIn(Path directory, String pattern) {
    try {
      return Disk.list(directory, Pattern.compile(pattern).asMatchPredicate());
    } catch (IOException missingOrClosed) {
      return List.of();
    }
  }

  private static List<Path> inOrder(Path first, Path second) {
    return Stream.of(first, second).filter(Objects::nonNull).distinct().toList();
  }

  private static Path pathOf(String directory) {
    try {
      return FileNames.path(directory).normalize();
    } catch (InvalidPathException impossible) {
      return null;
    }
  }
}
