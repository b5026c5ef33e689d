package lic.client.internal.sources;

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
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.runtime.Options;
import lic.client.internal.site.FileNames;

/** Keeps the records of hosted seats in the license directories, or else in memory. */
final class HostedRecords {
  private static final BinaryOperator<HostedRecord> NEWEST =
      BinaryOperator.maxBy(Comparator.comparing(one -> one.timeMs("issuedAtMs")));

  private final RecordFiles files;

  /** Where the records are from. Only the {@code lic} command reads this. */
  private final JsonObject service;

  private final Map<String, HostedRecord> unsaved = new HashMap<>();

  HostedRecords(Options options, RecordFiles files) {
    this.files = files;
    List<String> keys = options.vendor().keys().stream().map(VerifyingKey::written).toList();
    service =
        JsonObject.EMPTY.with("url", options.activation().toString()).with("vendorKeys", keys);
  }

  /** Returns the newest record of each license id, sorted by id. */
  synchronized List<HostedRecord> read() {
    var newest = new TreeMap<>(unsaved);
    for (Path path : files.records("hosted-.*\\.json")) {
      HostedRecord.parse(RecordFiles.textOf(path), path.getParent())
          .filter(one -> one.fileName().equals(FileNames.name(path)))
          .ifPresent(one -> newest.merge(one.id(), one, NEWEST));
    }
    return List.copyOf(newest.values());
  }

  Optional<HostedRecord> find(String id) {
    return read().stream().filter(one -> one.id().equals(id)).findFirst();
  }

  /** False once the user has removed the activation, or has typed a new key. */
  boolean hasKeyOf(Activated record) {
    return find(record.id()).filter(one -> one.token().equals(record.token())).isPresent();
  }

  /** Saves a new activation. If that throws {@code STORE_FAILED}, the record stays in memory. */
  synchronized void add(HostedRecord record) {
    save(record, files.forActivation());
  }

  /** Saves a refresh as {@link #add} does, unless the key was removed or replaced meanwhile. */
  synchronized void replace(HostedRecord old, HostedRecord record) {
    if (hasKeyOf(old)) {
      save(record, files.forRefresh(old));
    }
  }

  /** Removes an activation's record and attempts. Throws {@code STORE_FAILED} if one remains. */
  synchronized void remove(String id) {
    unsaved.remove(id);
    String quoted = Pattern.quote(id);
    String causes =
        files.remove("hosted-" + quoted + "\\.json|activated-" + quoted + "\\.[^.]+\\.attempt");
    if (!causes.isEmpty()) {
      throw new LicenseException(
          "STORE_FAILED",
          "Cannot delete the files for activation "
              + id
              + " ("
              + causes
              + "). Ask an administrator to remove them.");
    }
  }

  private void save(HostedRecord record, List<Path> directories) {
    String text = record.fields().with("service", service).toString();
    unsaved.put(
        record.id(),
        new HostedRecord(record.fields(), directories.stream().findFirst().orElse(null)));
    files.save(
        directories, directory -> files.writeRecord(directory.resolve(record.fileName()), text));
    unsaved.remove(record.id());
  }
}
