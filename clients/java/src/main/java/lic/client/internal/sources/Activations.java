package lic.client.internal.sources;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import lic.client.Activation;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.local.Machine;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.Retries;
import lic.client.internal.runtime.VendorService;
import lic.client.internal.time.Clocks;

/** The calls of activation (docs/reference/activation.md). Any thread may make them. */
public final class Activations {
  private static final int KEY_BYTES_MAX = 200;

  final VendorService service;
  final ActivationRecords records;
  final HostedRecords hosted;
  final Attempts attempts;

  private final Options options;
  private final RecordFiles files;
  private final Clocks clocks;
  private final Retries retries;

  /** Lets held seats continue under a new record. */
  private final Runnable onSaved;

  Activations(Options options, LicenseChecks checks, Clocks clocks, Runnable onSaved) {
    this.options = options;
    this.clocks = clocks;
    this.onSaved = onSaved;
    retries = Retries.forUser(options.controlWaitMs());
    files = new RecordFiles(options);
    records = new ActivationRecords(options, checks, files);
    hosted = new HostedRecords(options, files);
    attempts = new Attempts(files, this::isPresent, vendorKeys().get(0), clocks);
    service = new VendorService(options.activation(), options.activationProxy(), options.site());
  }

  /** Returns the body of an activation for this machine. */
  public JsonObject request(String key) {
    return requestWithoutHostId(key).with(hostFields(new Machine(options.site())));
  }

  /** Takes a place, or finds hosted seats, and saves the record. */
  public Activation activate(String key) {
    String answer = postActivation(key);
    Activated record =
        VendorService.objectIn(answer).has("kind", "hosted") ? addHosted(answer) : add(answer);
    onSaved.run();
    return describe(record);
  }

  private HostedRecord addHosted(String answer) {
    HostedRecord record = hostedIn(answer);
    hosted.add(record);
    // The refusal of a replaced key must neither be reported nor delay a refresh.
    attempts.update(record, last -> last.fields().has("atMs") ? Attempt.at(0) : null);
    return record;
  }

  private ActivationRecord add(String answer) {
    ActivationRecord record = records.parse(answer).orElseThrow(this::noLicense);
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
        record,
        last ->
            last.fields().has("issuedAtMs") || last.fields().has("pauseMs")
                ? Attempt.at(last.atMs())
                : null);
    return record;
  }

  /** Returns the activations by license id. */
  public List<Activation> current() {
    return all().stream().map(this::describe).toList();
  }

  /** Refreshes each activation, and then throws the first error that counts. */
  public List<Activation> refresh() {
    List<Activated> all = atLeastOne();
    List<LicenseException> errors = refreshEach(all);
    if (errors.size() < all.size()) {
      errors.removeIf(Attempt::isFinalRefusal);
    }
    throwFirst(errors);
    return current();
  }

  /** Releases the activation with this id or feature. For null, it fails and lists them all. */
  public void deactivate(String idOrFeature) {
    if (idOrFeature != null && all().stream().noneMatch(one -> one.id().equals(idOrFeature))) {
      // An older client saves a hosted record without its features.
      var unknown = hosted.read().stream().filter(one -> one.features().isEmpty()).toList();
      throwFirst(refreshEach(unknown).stream().filter(Activations::isCutShort).toList());
    }
    release(new ActivationChoice(atLeastOne()).choose(idOrFeature));
  }

  List<ActivationRecord> expired() {
    return records.read().stream().filter(one -> one.isExpired(clocks.now().wallMs())).toList();
  }

  boolean mayBeRefreshed(ActivationRecord record) {
    return clocks.now().wallMs() < record.timeMs("paidUntilMs")
        && !attempts.read(record).isRefused();
  }

  /** Returns the record for a hosted key, and saves nothing. */
  HostedRecord redeem(String key, Retries retries) {
    return hostedIn(service.post("/v1/activate", requestWithoutHostId(key), retries));
  }

  /**
   * Makes an automatic request if the last attempt allows that under its lock. The attempt has its
   * result.
   *
   * @param pause gives the last attempt the pause that follows this request
   */
  boolean requestIf(
      Activated old, Predicate<Attempt> isFree, UnaryOperator<Attempt> pause, Retries ofRefresh) {
    double atMs = clocks.now().wallMs();
    if (!attempts.update(
        old,
        last -> isFree.test(last) ? pause.apply(last).next(old, atMs, Attempt.running()) : null)) {
      return false;
    }
    try {
      refreshOne(old, atMs, ofRefresh);
    } catch (LicenseException cause) {
      if (isCutShort(cause)) {
        attempts.update(
            old,
            last -> last.atMs() == (long) atMs ? last.next(old, atMs, JsonObject.EMPTY) : null);
      }
    }
    return true;
  }

  /** Makes the request, and writes its result as the attempt that began at {@code atMs}. */
  private void refreshOne(Activated old, double atMs, Retries ofRefresh) {
    Activated record;
    try {
      record = fetchNext(old, ofRefresh);
    } catch (LicenseException cause) {
      if (!isCutShort(cause)) {
        double jitter = ThreadLocalRandom.current().nextDouble();
        attempts.update(
            old, last -> last.failed(old, atMs, cause).pausedIfCutOff(ofRefresh, jitter));
        options.log().report("refresh failed", "licenseId", old.id(), "reason", cause);
      }
      throw cause;
    }
    try {
      if (record instanceof HostedRecord next) {
        hosted.replace((HostedRecord) old, next);
      } else {
        records.replace((ActivationRecord) old, (ActivationRecord) record);
      }
    } catch (LicenseException cause) {
      options.log().report("refresh kept in memory", "reason", cause.getMessage());
    }
    onSaved.run();
    boolean endsPause =
        record instanceof ActivationRecord file && !file.hasFeaturesOf((ActivationRecord) old);
    attempts.update(record, last -> endsPause ? Attempt.at(atMs) : last.succeeded(atMs));
  }

  private Activated fetchNext(Activated old, Retries ofRefresh) {
    JsonObject body = tokenOf(old).with("vendorKeys", vendorKeys());
    Activated record;
    if (old instanceof HostedRecord) {
      record = hostedIn(service.post("/v1/refresh", body, ofRefresh));
    } else {
      var machine = new Machine(options.site());
      String answer =
          service.post(
              "/v1/refresh", machine.knownId().isPresent() ? body.with(hostFields(machine)) : body);
      record = checked(records.parse(answer).orElseThrow(this::noLicense));
    }
    if (!record.id().equals(old.id())) {
      throw service.unavailable("it returned a different license");
    }
    return record;
  }

  /** Posts a key also without a host id, since a hosted key needs none. */
  private String postActivation(String key) {
    JsonObject request = requestWithoutHostId(key);
    JsonObject host;
    try {
      host = hostFields(new Machine(options.site()));
    } catch (LicenseException noHostId) {
      return postWithoutHostId(request, noHostId);
    }
    return service.post("/v1/activate", request.with(host), retries);
  }

  private String postWithoutHostId(JsonObject request, LicenseException noHostId) {
    try {
      return service.post("/v1/activate", request, retries);
    } catch (LicenseException cause) {
      if (isCutShort(cause)) {
        throw cause;
      } else if (cause.code().equals("LICENSE_KEY_WRONG_KIND")) {
        throw noHostId;
      }
      // The key's kind is unknown, and no retry would help a desktop's key.
      throw new LicenseException(
          noHostId.code(),
          noHostId.getMessage() + " A key for hosted seats needs no host id. " + cause.getMessage(),
          noHostId.details());
    }
  }

  private JsonObject requestWithoutHostId(String key) {
    if (key.isEmpty() || key.getBytes(StandardCharsets.UTF_8).length > KEY_BYTES_MAX) {
      throw new LicenseException(
          "LICENSE_KEY_INVALID",
          "A license key has 1 to " + KEY_BYTES_MAX + " bytes. Check what was typed.");
    }
    return JsonObject.EMPTY
        .with("licActivation", 1)
        .with("vendor", options.vendorName())
        .with("key", key)
        .with("name", options.host())
        .with("vendorKeys", vendorKeys())
        .with("hosted", true);
  }

  private static JsonObject hostFields(Machine machine) {
    return JsonObject.EMPTY
        .with("hostId", machine.hostId())
        .with("cardsVary", machine.doCardsVary());
  }

  private HostedRecord hostedIn(String answer) {
    return HostedRecord.parse(answer, null)
        .orElseThrow(() -> service.unavailable("its response is not a hosted seats record"));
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
    return service.unavailable("its response is not a license for this machine");
  }

  private void release(Activated record) {
    files.checkRemovable(record.id());
    if (record instanceof HostedRecord) {
      // The service need not be told, since it records no machines.
      attempts.forget(record.id());
      hosted.remove(record.id());
      return;
    }
    String answer = service.post("/v1/deactivate", tokenOf(record), retries);
    if (!VendorService.objectIn(answer).has("isReleased", true)) {
      throw service.unavailable("its response does not confirm the release");
    }
    attempts.forget(record.id());
    records.remove(record.id());
  }

  private List<Activated> all() {
    return Stream.<Activated>concat(records.read().stream(), hosted.read().stream())
        .sorted(Comparator.comparing(Activated::id))
        .toList();
  }

  private boolean isPresent(Activated record) {
    return record instanceof HostedRecord
        ? hosted.hasKeyOf(record)
        : records.find(record.id()).isPresent();
  }

  private List<Activated> atLeastOne() {
    List<Activated> all = all();
    if (all.isEmpty()) {
      throw new LicenseException("NOT_ACTIVATED", "This machine has no activation.");
    }
    return all;
  }

  private List<LicenseException> refreshEach(List<? extends Activated> chosen) {
    var errors = new ArrayList<LicenseException>();
    for (Activated record : chosen) {
      try {
        refreshOne(record, clocks.now().wallMs(), Retries.NONE);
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

  private Activation describe(Activated record) {
    double paidUntilMs = record.timeMs("paidUntilMs");
    double fileEndsAtMs = record.timeMs("fileEndsAtMs");
    Attempt attempt = attempts.read(record);
    double nowMs = clocks.now().wallMs();
    boolean isUrgent =
        record instanceof ActivationRecord file
            && (file.isExpired(nowMs) || nowMs >= file.timeMs("urgentAtMs"));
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

  private static JsonObject tokenOf(Activated record) {
    return JsonObject.EMPTY.with("token", record.token());
  }

  /** These errors say nothing about the service. */
  static boolean isCutShort(LicenseException error) {
    return error.code().equals("CANCELLED") || error.code().equals("CLOSED");
  }
}
