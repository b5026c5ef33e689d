package lic.client.internal.sources;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.local.Processes;
import lic.client.internal.runtime.Retries;

/** A user's last refresh of one activation (clients/README.md, The last attempt). */
record Attempt(JsonObject fields) {
  /** How long a call waits for a refresh, unless it was denied. */
  static final long WAIT_MS = 5000;

  private static final double HOUR_MS = 3_600_000;
  private static final double RUNNING_MS_MAX = 40_000;
  private static final double DENIAL_PAUSE_MS_MIN = 60_000;
  private static final double OUTAGE_PAUSE_MS_MIN = 10_000;
  private static final double OUTAGE_PAUSE_MS_MAX = 300_000;

  /** The jitter makes a pause shorter by up to this fraction. */
  private static final double JITTER = 0.2;

  private static final Set<String> FINAL_REFUSALS =
      Set.of("SALE_ENDED", "MACHINE_RELEASED", "LICENSE_KEY_UNKNOWN");

  /** An attempt that has succeeded, without a pause. */
  static Attempt at(double atMs) {
    return new Attempt(JsonObject.EMPTY.with("atMs", (long) atMs));
  }

  /** Damaged fields count as no attempt. */
  static Attempt parse(JsonObject fields) {
    boolean isWellFormed =
        fields.value("atMs") instanceof Number
            && (!fields.has("pauseMs") || isPause(fields.value("pauseMs")))
            && Stream.of("processId", "code", "message", "refusal")
                .allMatch(name -> !fields.has(name) || fields.value(name) instanceof String);
    return new Attempt(isWellFormed ? fields : JsonObject.EMPTY);
  }

  /** Whether a client can have written this {@code pauseMs}. */
  private static boolean isPause(Object value) {
    double pauseMs = value instanceof Number number ? number.doubleValue() : Double.NaN;
    return pauseMs >= 0 && pauseMs <= HOUR_MS && pauseMs % 1 == 0;
  }

  static boolean isFinalRefusal(LicenseException error) {
    return FINAL_REFUSALS.contains(error.code());
  }

  /** Returns only the time and the pause if the attempt was made for another record. */
  Attempt of(Activated record) {
    return fields.value("issuedAtMs") instanceof Number issuedAtMs
            && issuedAtMs.doubleValue() == record.timeMs("issuedAtMs")
        ? this
        : new Attempt(
            JsonObject.EMPTY
                .with("atMs", fields.value("atMs"))
                .with("pauseMs", fields.value("pauseMs")));
  }

  /**
   * For hosted seats: drops the pause after an hour, or else the next request would restart it.
   * Also drops one that is longer than an outage can cause.
   */
  Attempt withoutOldPause(double nowMs) {
    boolean isKept = takesHour(nowMs) && pauseMs(nowMs) <= OUTAGE_PAUSE_MS_MAX;
    return isKept ? this : new Attempt(fields.without("pauseMs"));
  }

  /** Returns an attempt that has succeeded. It keeps the pause. */
  Attempt succeeded(double atMs) {
    return new Attempt(at(atMs).fields.with("pauseMs", fields.value("pauseMs")));
  }

  /** Whether a denial, or a failure of hosted seats, may cause a request. */
  boolean isFree(double nowMs) {
    return nowMs >= atMs() + pauseMs(nowMs) && !isRunning(nowMs) || atMs() > nowMs;
  }

  /** Whether a call that the hosted server has refused may cause a request during the pause. */
  boolean isFreeForRefusedCall(double nowMs) {
    boolean isRecent = atMs() <= nowMs && nowMs < atMs() + OUTAGE_PAUSE_MS_MIN;
    return !isRecent && !isRunning(nowMs);
  }

  /** Returns this attempt with the pause after the next request for a desktop's denial. */
  Attempt pausedForDenial(double nowMs) {
    return paused(Math.min(Math.max(2 * pauseMs(nowMs), DENIAL_PAUSE_MS_MIN), HOUR_MS));
  }

  /** Likewise for a failure of hosted seats. {@code random} is from 0 to 1. */
  Attempt pausedForOutage(double nowMs, double random) {
    double lastMs = needsClerk() ? 0 : pauseMs(nowMs);
    // The last pause has its own jitter, which must not add up with this one.
    double fullMs = OUTAGE_PAUSE_MS_MIN;
    while (fullMs < 2 * lastMs && fullMs < OUTAGE_PAUSE_MS_MAX) {
      fullMs *= 2;
    }
    return paused(Math.min(fullMs, OUTAGE_PAUSE_MS_MAX) * (1 - JITTER * random));
  }

  /** Whether the service has said that the sale waits for the vendor, as during a move. */
  boolean needsClerk() {
    return fields.has("code", "NEEDS_CLERK");
  }

  /**
   * Returns this failed attempt with the first pause of an outage if its hosted seats are being
   * moved, so that their new servers are found soon.
   */
  Attempt pausedIfMoving() {
    double pauseMs = fields.number("pauseMs", 0);
    boolean isFirstPause = pauseMs > 0 && pauseMs <= OUTAGE_PAUSE_MS_MIN;
    return needsClerk() && !isFirstPause ? paused(OUTAGE_PAUSE_MS_MIN) : this;
  }

  /**
   * Returns this failed attempt with the first pause of an outage if it was hurried for a lost seat
   * and has got no answer, so that the seat is back soon after the network.
   */
  Attempt pausedIfCutOff(Retries retries, double random) {
    boolean isCutOff =
        retries == Retries.FOR_LOST_SEAT && fields.has("code", "ACTIVATION_UNAVAILABLE");
    return isCutOff ? paused(OUTAGE_PAUSE_MS_MIN * (1 - JITTER * random)) : this;
  }

  /** The error of the request, if it has failed. */
  Optional<LicenseException> error() {
    return Optional.ofNullable(fields.text("code", null))
        .map(code -> new LicenseException(code, fields.text("message", "")));
  }

  double atMs() {
    return fields.number("atMs", Double.NEGATIVE_INFINITY);
  }

  boolean takesHour(double nowMs) {
    return atMs() <= nowMs && nowMs < atMs() + HOUR_MS;
  }

  boolean isRunning(double nowMs) {
    return fields.has("processId")
        && atMs() <= nowMs
        && nowMs < atMs() + RUNNING_MS_MAX
        && !Processes.hasEnded(fields.text("processId"));
  }

  boolean isSame(Attempt other) {
    return fields.toMap().equals(other.fields.toMap());
  }

  boolean isRefused() {
    return fields.has("refusal");
  }

  Optional<String> problem(double nowMs) {
    boolean isLate = fields.has("issuedAtMs") && nowMs >= atMs() + WAIT_MS;
    return Optional.ofNullable(
        fields.text("code", isLate ? "ACTIVATION_UNAVAILABLE" : fields.text("refusal", null)));
  }

  /**
   * Returns an attempt in a state, which is empty if it was cut short. It keeps the refusal and the
   * pause.
   */
  Attempt next(Activated record, double atMs, JsonObject state) {
    JsonObject kept = succeeded(atMs).fields.with("refusal", fields.value("refusal"));
    return new Attempt(kept.with("issuedAtMs", (long) record.timeMs("issuedAtMs")).with(state));
  }

  /** Returns an attempt that has failed. */
  Attempt failed(Activated record, double atMs, LicenseException error) {
    Attempt failed = next(record, atMs, failure(error));
    return record instanceof HostedRecord ? failed.pausedIfMoving() : failed;
  }

  static JsonObject running() {
    return JsonObject.EMPTY.with("processId", Processes.ownId());
  }

  static JsonObject failure(LicenseException error) {
    return JsonObject.EMPTY
        .with("code", error.code())
        .with("message", error.getMessage())
        .with("refusal", isFinalRefusal(error) ? error.code() : null);
  }

  private double pauseMs(double nowMs) {
    return atMs() <= nowMs ? fields.number("pauseMs", 0) : 0;
  }

  private Attempt paused(double pauseMs) {
    return new Attempt(fields.with("pauseMs", (long) pauseMs));
  }
}
