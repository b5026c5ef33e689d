package lic.client.internal.session;

import lic.client.internal.json.JsonObject;

/**
 * Who asks for seats.
 *
 * @param opening the user, host, project and product, as in the first request of a session
 * @param booking the key of a scheduler's booking, or null
 */
public record Identity(JsonObject opening, String booking) {
  /** Leaves out the booking key, which is a secret. */
  @Override
  public String toString() {
    return opening.toString();
  }
}
