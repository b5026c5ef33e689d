package lic.client.internal.sources;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import lic.client.internal.runtime.Retries;

/** A customer's right to hosted seats: an activation, or the key in the vendor's variable. */
interface HostedKey {
  /** How messages name it. */
  String name();

  /** Reads the newest record. The key in the variable has none until the service has answered. */
  Optional<HostedRecord> read();

  /** The last request for this key, with its error if it has failed. */
  Attempt attempt(HostedRecord record);

  /**
   * Asks the service for the present record, if the last attempt allows that. Returns whether it
   * has asked.
   *
   * @param record null if the key has none yet
   * @param pause gives the last attempt the pause that follows this request
   * @param retries applies if the key has a record
   */
  boolean requestIf(
      HostedRecord record,
      Predicate<Attempt> isFree,
      UnaryOperator<Attempt> pause,
      Retries retries);

  /** A key that was typed. All processes of a user share its record and its attempts. */
  record OfActivation(String id, Activations activations) implements HostedKey {
    @Override
    public String name() {
      return "activation " + id;
    }

    @Override
    public Optional<HostedRecord> read() {
      return activations.hosted.find(id);
    }

    @Override
    public Attempt attempt(HostedRecord record) {
      return activations.attempts.read(record);
    }

    @Override
    public boolean requestIf(
        HostedRecord record,
        Predicate<Attempt> isFree,
        UnaryOperator<Attempt> pause,
        Retries retries) {
      return activations.requestIf(record, isFree, pause, retries);
    }
  }
}
