package lic.client;

import java.util.Map;
import java.util.Optional;

/**
 * Any failure of this library, and any denial by the servers. Programs decide by {@link #code()},
 * and show the message to people.
 */
public sealed class LicenseException extends RuntimeException permits SeatLostException {
  private static final long serialVersionUID = 1;

  /** The stable code. */
  private final String code;

  private final transient Map<String, Object> details;

  /**
   * Makes an error without details.
   *
   * @param code the stable code
   * @param message a sentence for people
   */
  public LicenseException(String code, String message) {
    this(code, message, Map.of());
  }

  /**
   * Makes an error.
   *
   * @param code the stable code
   * @param message a sentence for people
   * @param details the facts, by name
   */
  public LicenseException(String code, String message, Map<String, Object> details) {
    this(code, message, details, null);
  }

  /**
   * Makes an error that another has caused.
   *
   * @param code the stable code
   * @param message a sentence for people
   * @param details the facts, by name
   * @param cause the cause, or null
   */
  public LicenseException(
      String code, String message, Map<String, Object> details, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.details = Map.copyOf(details);
  }

  /** {@return the stable code, such as NO_SEATS or NO_SERVER} */
  public String code() {
    return code;
  }

  /** {@return the more specific code of NOT_COVERED, such as VERSION, or why a seat was lost} */
  public Optional<String> reason() {
    return Optional.ofNullable(details().get("reason")).map(Object::toString);
  }

  /** {@return the facts by name, such as the count and the holders of a denial} */
  public Map<String, Object> details() {
    return details == null ? Map.of() : details;
  }

  @Override
  public String toString() {
    return super.toString() + " (" + code + ")";
  }
}
