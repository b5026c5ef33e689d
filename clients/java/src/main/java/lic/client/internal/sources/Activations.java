package lic.client.internal.sources;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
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
  final Attempts attempts;

  private final Options options;
  private final SourceList list;
  private final Clocks clocks;

  Activations(Options options, SourceList list, Clocks clocks) {
    this.options = options;
    this.list = list;
    this.clocks = clocks;
    records = list.records;
    attempts = new Attempts(records, vendorKeys().get(0), clocks);
    service = new VendorService(options.activation(), options.activationProxy(), options.site());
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
    if (record.license() instanceof FailedSource failed
        && failed.error().code().equals("LICENSE_TERM_UNSUPPORTED")
        && records.isOfThisHost(record)
        && records.find(record.id()).filter(ActivationRecord::isUsable).isEmpty()) {
      // The place is taken, and only the record's token can release it.
      records.add(record);
    }
    records.add(checked(record));
    // The service may repeat a record whose refresh has failed.
    attempts.update(
        record, last -> last.fields().has("issuedAtMs") ? Attempt.at(last.atMs()) : null);
    list.updateEditions();
    return describe(record);
  }

  /** Returns the activations by license id. */
  public List<Activation> current() {
    return records.read().stream().map(this::describe).toList();
  }

  /** Refreshes each activation, and then throws the first error that counts. */
  public List<Activation> refresh() {
    List<ActivationRecord> all = chosen(null);
    List<LicenseException> errors = errorsOf(all, one -> refreshOne(one, clocks.now().wallMs()));
    if (errors.size() < all.size()) {
      errors.removeIf(Attempt::isFinalRefusal);
    }
    throwFirst(errors);
    return current();
  }

  /** Releases one place, or all if the id is null. */
  public void deactivate(String licenseId) {
    throwFirst(errorsOf(chosen(licenseId), this::release));
  }

  List<ActivationRecord> spent() {
    return records.read().stream().filter(one -> one.isSpent(clocks.now().wallMs())).toList();
  }

  boolean mayBeRefreshed(ActivationRecord record) {
    return clocks.now().wallMs() < record.timeMs("paidUntilMs")
        && !attempts.read(record).isRefused();
  }

  /** Makes the request, and writes its result as the attempt that began at {@code atMs}. */
  void refreshOne(ActivationRecord old, double atMs) {
    ActivationRecord record;
    try {
      var machine = new Machine(options.site());
      JsonObject body = tokenOf(old).with("vendorKeys", vendorKeys());
      if (machine.knownId().isPresent()) {
        body = body.with("hostId", machine.hostId()).with("cardsVary", machine.doCardsVary());
      }
      record = checked(fetch("/v1/refresh", body));
      if (!record.id().equals(old.id())) {
        throw service.unavailable("it answered with another license");
      }
    } catch (LicenseException cause) {
      if (!isCutShort(cause)) {
        attempts.update(old, last -> last.next(old, atMs, Attempt.failure(cause)));
        options.log().write("refresh failed", "licenseId", old.id(), "reason", cause);
      }
      throw cause;
    }
    try {
      records.replace(old, record);
    } catch (LicenseException cause) {
      options.log().write("refresh kept in memory", "reason", cause.getMessage());
    }
    list.updateEditions();
    attempts.update(record, last -> Attempt.at(atMs));
  }

  private ActivationRecord fetch(String path, JsonObject body) {
    return records.parse(service.post(path, body)).orElseThrow(this::noLicense);
  }

  private ActivationRecord checked(ActivationRecord record) {
    if (record.license() instanceof FailedSource failed) {
      throw failed.error();
    } else if (!records.isOfThisHost(record)) {
      throw noLicense();
    }
    return record;
  }

  private LicenseException noLicense() {
    return service.unavailable("its answer is no license for this machine");
  }

  private void release(ActivationRecord record) {
    String answer = service.post("/v1/deactivate", tokenOf(record));
    if (!VendorService.objectIn(answer).has("isReleased", true)) {
      throw service.unavailable("its answer does not confirm the release");
    }
    attempts.forget(record.id());
    records.remove(record.id());
  }

  private List<ActivationRecord> chosen(String id) {
    var chosen = records.read().stream().filter(one -> id == null || one.id().equals(id)).toList();
    if (chosen.isEmpty()) {
      throw new LicenseException(
          "NOT_ACTIVATED", "This machine has no " + (id == null ? "" : "such ") + "activation.");
    }
    return chosen;
  }

  private static List<LicenseException> errorsOf(
      List<ActivationRecord> chosen, Consumer<ActivationRecord> action) {
    var errors = new ArrayList<LicenseException>();
    for (ActivationRecord record : chosen) {
      try {
        action.accept(record);
      } catch (LicenseException cause) {
        errors.add(isCutShort(cause) ? 0 : errors.size(), cause);
      }
    }
    return errors;
  }

  private static void throwFirst(List<LicenseException> errors) {
    if (!errors.isEmpty()) {
      throw errors.get(0);
    }
  }

  private Activation describe(ActivationRecord record) {
    double paidUntilMs = record.timeMs("paidUntilMs");
    double fileEndsAtMs = record.timeMs("fileEndsAtMs");
    Attempt attempt = attempts.read(record);
    double nowMs = clocks.now().wallMs();
    boolean isUrgent = record.isSpent(nowMs) || nowMs >= record.timeMs("urgentAtMs");
    return new Activation(
        record.id(),
        record.fields().text("licensee"),
        Dates.instantIfEver(paidUntilMs),
        Dates.instantIfEver(fileEndsAtMs),
        isUrgent && fileEndsAtMs < paidUntilMs && !attempt.isRefused(),
        attempt.problem(nowMs));
  }

  private List<String> vendorKeys() {
    return options.vendor().keys().stream().map(VerifyingKey::id).toList();
  }

  private static JsonObject tokenOf(ActivationRecord record) {
    return JsonObject.EMPTY.with("token", record.fields().text("token"));
  }

  /** These errors say nothing about the service. */
  static boolean isCutShort(LicenseException error) {
    return error.code().equals("CANCELLED") || error.code().equals("CLOSED");
  }
}
