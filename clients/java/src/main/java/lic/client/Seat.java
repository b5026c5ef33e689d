package lic.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One or more seats of a feature. The client never interrupts your code: ask {@link #holds()}
 * between pieces of work, or listen with {@link #onChange}.
 *
 * <p>The licensee, the vendor's data and the expiry come from the verified license, whatever a
 * server says. You may implement this interface in tests; later versions add only default methods.
 */
public interface Seat extends AutoCloseable {
  /** Whether seats may be used. */
  enum State {
    /** The seats are certainly yours. */
    HOLDING,
    /**
     * No server has answered for a whole lease, or the machine slept. Pause: one of the other
     * states follows.
     */
    LOST,
    /** The seats are permanently gone. {@link Seat#end()} says why. */
    ENDED
  }

  /**
   * Why seats have ended.
   *
   * @param code {@code checkedIn}, {@code revoked}, {@code removed}, {@code idle}, {@code expired},
   *     {@code reclaimed}, or another reason of the protocol; {@code failed} after an error in the
   *     client, such as a full heap
   * @param note an explanation for people, such as that of the administrator; may be empty
   */
  record End(String code, String note) {
    /** The product has given the seats back. */
    public static final End CHECKED_IN = new End("checkedIn", "");
  }

  /**
   * {@return whether the seats are certainly held at this moment} It only reads clocks, so ask as
   * often as you like.
   */
  default boolean holds() {
    return state() == State.HOLDING;
  }

  /**
   * Stops work whose seats are not held. It is as cheap as {@link #holds()}.
   *
   * @throws SeatLostException {@code LOST} or {@code ENDED}
   */
  default void requireHeld() {
    if (!holds()) {
      throw SeatLostException.of(this);
    }
  }

  /** {@return the state at this moment} */
  State state();

  /** {@return why the seats have ended, if they have} */
  Optional<End> end();

  /**
   * Adds a listener for changes of the state. If the seats are not held now, it is told so
   * immediately. The listeners of a client run one at a time in a background thread, and can't
   * delay heartbeats.
   *
   * @param listener gets the new state; {@link State#ENDED} is the last, also after {@link
   *     #close()}
   * @throws LicenseException {@code SYSTEM} if that thread can't be started
   */
  void onChange(Consumer<State> listener);

  /**
   * Reports activity of the user. From the first call on, the administrator's policy may end the
   * seats as idle. It is cheap.
   */
  void active();

  /** {@return where the seats come from} */
  default Source source() {
    return new Source(borrowedUntil().isPresent() ? Source.Kind.BORROW : Source.Kind.SERVER);
  }

  /** {@return how long the checkout waited in the queue; zero if it did not} */
  default Duration waited() {
    return Duration.ZERO;
  }

  /** {@return the name of the feature} */
  String feature();

  /** {@return the licensed version, which is at least the requested one} */
  String version();

  /** {@return the number of seats} */
  int count();

  /** {@return the customer that the license is for} */
  String licensee();

  /** {@return the id of the license} */
  String licenseId();

  /** {@return what the vendor has written into the license for the product} */
  Optional<String> vendorData();

  /** {@return when the feature expires, without its grace period; empty if it is permanent} */
  Optional<Instant> expiresAt();

  /** {@return when the borrow expires; empty unless the seats are from a borrow} */
  Optional<Instant> borrowedUntil();

  /**
   * {@return whether the seats were granted in the grace period after the expiry} Tell the user to
   * renew.
   */
  boolean inGrace();

  /** {@return whether the seats exceed the licensed count} */
  boolean isOverdraft();

  /**
   * Checks the seats in; a borrow stays in its file. Waits at most 2 s, and not at all while an
   * earlier checkin is overdue, and then continues in the background. Idempotent; never throws.
   */
  @Override
  void close();
}
