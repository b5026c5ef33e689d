package lic.client;

import java.util.Optional;

/**
 * Whether a client can ask for seats. It does not say whether seats are free.
 *
 * @param state the client's state
 * @param server the leader's name, while the client is connected to it
 * @param error in the state {@link State#UNAVAILABLE}, the error that a checkout would get
 */
public record Health(State state, Optional<String> server, Optional<LicenseException> error) {
  /** The states of a client. */
  public enum State {
    /** The client is looking for its first source of seats. */
    CONNECTING,
    /** It is connected to the leader, or has a valid license that needs no servers. */
    AVAILABLE,
    /** It lost the leader less than 10 s ago, as in a failover. Calls wait for the next leader. */
    RECONNECTING,
    /** It has had no leader for 10 s, or can't use any of its sources. It keeps trying. */
    UNAVAILABLE,
    /** The client was closed. */
    CLOSED
  }

  /**
   * Makes a health without a server and an error.
   *
   * @param state the client's state
   */
  public Health(State state) {
    this(state, Optional.empty(), Optional.empty());
  }

  /**
   * Makes the health of a client that is unavailable.
   *
   * @param error what a checkout would get
   */
  public Health(LicenseException error) {
    this(State.UNAVAILABLE, Optional.empty(), Optional.of(error));
  }

  /** {@return the answer for a readiness probe: whether the client is available or reconnecting} */
  public boolean isReady() {
    return state == State.AVAILABLE || state == State.RECONNECTING;
  }
}
