package lic.client.internal.sources;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.VendorService;

/** Keeps the records of desktops' activations in the license directories. */
final class ActivationRecords {
  private static final Comparator<ActivationRecord> RANK =
      Comparator.comparing(ActivationRecord::isUsable)
          .thenComparing(one -> one.timeMs("issuedAtMs"));

  private record Known(String text, Optional<ActivationRecord> record) {}

  private final String vendor;
  private final LicenseChecks checks;
  private final RecordFiles files;
  private final Map<Path, Known> known = new HashMap<>();
  private final Map<String, ActivationRecord> unsaved = new HashMap<>();

  ActivationRecords(Options options, LicenseChecks checks, RecordFiles files) {
    this.checks = checks;
    vendor = options.vendorName();
    this.files = files;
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
    for (Path path : files.records("activated-.+\\.json")) {
      inFile(path).ifPresent(one -> best.merge(one.id(), one, BinaryOperator.maxBy(RANK)));
    }
    return List.copyOf(best.values());
  }

  Optional<ActivationRecord> find(String id) {
    return read().stream().filter(one -> one.id().equals(id)).findFirst();
  }

  /** Saves a new activation. If that throws {@code STORE_FAILED}, the record stays in memory. */
  synchronized void add(ActivationRecord record) {
    save(record, files.forActivation());
  }

  /** Saves a refresh as {@link #add} does, unless the activation was removed meanwhile. */
  synchronized void replace(ActivationRecord old, ActivationRecord record) {
    if (find(old.id()).isPresent()) {
      save(record, files.forRefresh(old));
    }
  }

  /** Removes the files of a released place. Throws {@code STORE_FAILED} if one remains. */
  synchronized void remove(String id) {
    unsaved.remove(id);
    String names = "activated-" + Pattern.quote(id) + "\\.([^.]+\\.(json|lic|attempt)|paused)";
    String causes = files.remove(names);
    if (!causes.isEmpty()) {
      throw new LicenseException(
          "STORE_FAILED", "This machine's activation slot was released, but " + causes + ".");
    }
  }

  private void save(ActivationRecord record, List<Path> directories) {
    unsaved.put(record.id(), directories.isEmpty() ? record : record.in(directories.get(0)));
    files.save(
        directories,
        directory -> {
          files.writeRecord(directory.resolve(record.fileName("json")), record.text());
          files.writeLicense(
              directory.resolve(record.fileName("lic")), record.fields().text("license"));
        });
    unsaved.remove(record.id());
  }

  private Optional<ActivationRecord> inFile(Path path) {
    String text = RecordFiles.textOf(path);
    if (!known.containsKey(path) || !known.get(path).text.equals(text)) {
      var record = parse(text).filter(this::isOfThisHost).map(one -> one.in(path.getParent()));
      known.put(path, new Known(text, record));
    }
    return known.get(path).record;
  }
}
