package lic.client;

import java.util.Map;

/**
 * Work can't go on, because its seat was lost or has ended. A service should answer with 503.
 *
 * <p>The {@link #code()} is {@code LOST} or {@code ENDED} from {@link Seat#requireHeld()}, and
 * {@code GRANT_ENDED} from a checkout. The {@link #reason()} is {@code lost} if the seat may still
 * return, and otherwise the code of its {@link Seat.End}.
 */
public final class SeatLostException extends LicenseException {
  private static final long serialVersionUID = 1;

  /**
   * Makes an error.
   *
   * @param code the stable code
   * @param message a sentence for people
   * @param feature the feature of the seat
   * @param reason {@code lost}, or why the seat has ended
   */
  public SeatLostException(String code, String message, String feature, String reason) {
    this(code, message, Map.of("feature", feature, "reason", reason));
  }

  /**
   * Makes an error with further details.
   *
   * @param code the stable code
   * @param message a sentence for people
   * @param details the facts by name, including {@code feature} and {@code reason}
   */
  public SeatLostException(String code, String message, Map<String, Object> details) {
    super(code, message, details);
  }

  /** The error for a seat that is not held. */
  static SeatLostException of(Seat seat) {
    String feature = seat.feature();
    Seat.End end = seat.end().orElse(null);
    if (end == null) {
      String message = "The seat for \"" + feature + "\" was lost.";
      return new SeatLostException("LOST", message, feature, "lost");
    }
    String why = end.note().isEmpty() ? end.code() : end.code() + ": " + end.note();
    String message = "The checkout of \"" + feature + "\" ended (" + why + ").";
    return new SeatLostException("ENDED", message, feature, end.code());
  }
}
