package lic.client.internal.sources;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import lic.client.Activation;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.local.Machine;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.VendorService;
import lic.client.internal.time.Clocks;

/** The calls of activation (docs/reference/activation.md). Any thread may make them. */
public final class Activations {
  private static final int KEY_BYTES_MAX = 200;

  final VendorService service;
  final ActivationRecords records;

  /** The error of the last refresh, by license id. */
  final Map<String, LicenseException> problems = new ConcurrentHashMap<>();

  private final Options options;
  private final SourceList list;
  private final Clocks clocks;

  Activations(Options options, SourceList list, Clocks clocks) {
    this.options = options;
    this.list = list;
    this.clocks = clocks;
    records = list.records;
    service = new VendorService(options.activation(), options.proxy());
  }

  /** Returns the body of an activation for this machine. */
  public JsonObject request(String key) {
    if (key.isEmpty() || key.getBytes(StandardCharsets.UTF_8).length > KEY_BYTES_MAX) {
      throw new LicenseException(
          "LICENSE_KEY_INVALID",
          "A license key has 1 to " + KEY_BYTES_MAX + " bytes. Check what was typed.");
    }
    var machine = new Machine(options.site());
    return JsonObject.EMPTY
        .with("licActivation", 1)
        .with("vendor", options.vendorName())
        .with("key", key)
        .with("hostId", machine.hostId())
        .with("cardsVary", machine.doCardsVary())
        .with("name", options.host())
        .with("vendorKeys", vendorKeys());
  }

  /** Takes a place, and saves its record. */
  public Activation activate(String key) {
    ActivationRecord record = fetch("/v1/activate", request(key));
    problems.remove(record.id());
    records.add(record);
    list.updateEditions();
    return describe(record);
  }

  /** Returns the activations by license id. */
  public List<Activation> current() {
    return records.read().stream().map(this::describe).toList();
  }

  /** Refreshes each activation, and then throws the first error. */
  public List<Activation> refresh() {
    forEach(null, this::refreshOne);
    return current();
  }

  /** Releases one place, or all if the id is null. */
  public void deactivate(String licenseId) {
    forEach(licenseId, this::release);
  }

  void refreshOne(ActivationRecord old) {
    ActivationRecord record;
    try {
      record = fetch("/v1/refresh", tokenOf(old).with("vendorKeys", vendorKeys()));
      if (!record.id().equals(old.id())) {
        throw service.unavailable("it answered with another license");
      }
    } catch (LicenseException cause) {
      if (!isCutShort(cause)) {
        noteFailure(old.id(), cause);
      }
      throw cause;
    }
    try {
      records.replace(old, record);
    } catch (LicenseException cause) {
      options.log().write("refresh kept in memory", "reason", cause.getMessage());
    }
    if (record.isDue(clocks.now().wallMs())) {
      records.pause(record.id());
    }
    problems.remove(record.id());
    list.updateEditions();
  }

  void noteFailure(String id, LicenseException cause) {
    records.pause(id);
    problems.put(id, cause);
    options.log().write("refresh failed", "licenseId", id, "reason", cause);
  }

  private ActivationRecord fetch(String path, JsonObject body) {
    Optional<ActivationRecord> record = records.parse(service.post(path, body));
    if (record.isPresent() && record.get().license() instanceof FailedSource failed) {
      throw failed.error();
    }
    return record
        .filter(records::isOfThisHost)
        .orElseThrow(() -> service.unavailable("its answer is no license for this machine"));
  }

  private void release(ActivationRecord record) {
    String answer = service.post("/v1/deactivate", tokenOf(record));
    if (!VendorService.objectIn(answer).has("isReleased", true)) {
      throw service.unavailable("its answer does not confirm the release");
    }
    records.remove(record.id());
  }

  private void forEach(String id, Consumer<ActivationRecord> action) {
    var chosen = records.read().stream().filter(one -> id == null || one.id().equals(id)).toList();
    if (chosen.isEmpty()) {
      throw new LicenseException(
          "NOT_ACTIVATED", "This machine has no " + (id == null ? "" : "such ") + "activation.");
    }
    LicenseException first = null;
    for (ActivationRecord record : chosen) {
      try {
        action.accept(record);
      } catch (LicenseException cause) {
        first = first == null || isCutShort(cause) ? cause : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }

  private Activation describe(ActivationRecord record) {
    double paidUntilMs = record.timeMs("paidUntilMs");
    double fileEndsAtMs = record.timeMs("fileEndsAtMs");
    return new Activation(
        record.id(),
        record.fields().text("licensee"),
        Dates.instantIfEver(paidUntilMs),
        Dates.instantIfEver(fileEndsAtMs),
        record.isUrgent(clocks.now().wallMs()) && fileEndsAtMs < paidUntilMs,
        Optional.ofNullable(problems.get(record.id())).map(LicenseException::code));
  }

  private List<String> vendorKeys() {
    return options.vendor().keys().stream().map(VerifyingKey::id).toList();
  }

  private static JsonObject tokenOf(ActivationRecord record) {
    return JsonObject.EMPTY.with("token", record.fields().text("token"));
  }

  /** These errors say nothing about the service. */
  private static boolean isCutShort(LicenseException error) {
    return error.code().equals("CANCELLED") || error.code().equals("CLOSED");
  }
}
