package lic.client.internal.json;

/** Text from outside the program is not what the protocol or a file format prescribes. */
public final class MalformedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The message completes the sentence "The text is malformed: ...". */
  public MalformedException(String message) {
    super(message);
  }
}
