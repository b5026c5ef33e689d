package lic.client.internal.sources;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.time.Clocks;

/** The hosted key in the vendor's variable. Its record and its last attempt stay in memory. */
final class VariableKey implements HostedKey {
  /** For so long, calls repeat the error of a key that has no record. */
  private static final long RETRY_MS = 10_000;

  private final String variable;
  private final Supplier<HostedRecord> post;
  private final Clocks clocks;
  private volatile HostedRecord newest;
  private volatile Attempt last = new Attempt(JsonObject.EMPTY);

  /** {@code post} sends the key to the service. */
  VariableKey(String variable, Supplier<HostedRecord> post, Clocks clocks) {
    this.variable = variable;
    this.post = post;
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
  public void requestIf(
      HostedRecord record, Predicate<Attempt> isFree, UnaryOperator<Attempt> pause) {
    if (!isFree.test(last)) {
      return;
    }
    // The pause after a failed first request must not delay a refresh of the record.
    Attempt kept = record == null ? Attempt.at(0) : pause.apply(last);
    last = kept.succeeded(clocks.now().wallMs());
    try {
      newest = post.get();
    } catch (LicenseException cause) {
      JsonObject failed =
          record == null
              ? Attempt.at(clocks.now().wallMs()).fields().with("pauseMs", RETRY_MS)
              : last.fields();
      last = new Attempt(failed.with(Attempt.failure(cause)));
    }
  }
}
