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
    Attempt begun = pause.apply(last).succeeded(clocks.now().wallMs());
    last = begun;
    try {
      newest = post.get();
      // The pause before another first request must not delay a refresh of this record.
      last = record == null ? Attempt.at(begun.atMs()) : begun;
    } catch (LicenseException cause) {
      last = new Attempt(begun.fields().with(Attempt.failure(cause)));
    }
  }
}
