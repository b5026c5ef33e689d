package lic.client.internal.sources;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.runtime.Retries;
import lic.client.internal.time.Clocks;

/** The hosted key in the vendor's variable. Its record and its last attempt stay in memory. */
final class VariableKey implements HostedKey {
  /** For so long, calls repeat the refusal of a key that has no record. */
  private static final long RETRY_MS = 10_000;

  /** After these errors, the next call asks again for a key that has no record. */
  private static final Set<String> TEMPORARY = Set.of("ACTIVATION_UNAVAILABLE", "NEEDS_CLERK");

  private final String variable;
  private final Function<Retries, HostedRecord> post;
  private final Retries firstRetries;
  private final Clocks clocks;
  private volatile HostedRecord newest;
  private volatile Attempt last = new Attempt(JsonObject.EMPTY);

  /** {@code post} sends the key to the service. */
  VariableKey(
      String variable, Function<Retries, HostedRecord> post, double controlWaitMs, Clocks clocks) {
    this.variable = variable;
    this.post = post;
    firstRetries = Retries.forJob(controlWaitMs);
    this.clocks = clocks;
  }

  @Override
  public String name() {
    return "the key in " + variable;
  }

  @Override
  public Optional<HostedRecord> read() {
    return Optional.ofNullable(newest);
  }

  @Override
  public Attempt attempt(HostedRecord record) {
    return last;
  }

  @Override
  public boolean requestIf(
      HostedRecord record,
      Predicate<Attempt> isFree,
      UnaryOperator<Attempt> pause,
      Retries retries) {
    if (!isFree.test(last)) {
      return false;
    }
    double nowMs = clocks.now().wallMs();
    // The pause after a failed first request must not delay a refresh of the record.
    Attempt kept = record == null ? Attempt.at(0) : pause.apply(last.withoutOldPause(nowMs));
    last = kept.succeeded(nowMs);
    try {
      newest = post.apply(record == null ? firstRetries : retries);
    } catch (LicenseException cause) {
      double jitter = ThreadLocalRandom.current().nextDouble();
      last =
          record == null
              ? firstFailure(cause)
              : new Attempt(last.fields().with(Attempt.failure(cause)))
                  .pausedIfMoving()
                  .pausedIfCutOff(retries, jitter);
    }
    return true;
  }

  private Attempt firstFailure(LicenseException cause) {
    long pauseMs = TEMPORARY.contains(cause.code()) ? 0 : RETRY_MS;
    JsonObject begun = Attempt.at(clocks.now().wallMs()).fields();
    return new Attempt(begun.with("pauseMs", pauseMs).with(Attempt.failure(cause)));
  }
}
