package lic.client.internal.borrow;

import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;

/** The content of a borrow file, in the format of all clients and of {@code lic borrow}. */
sealed interface StoredBorrow {
  /** Requested under this id. The outcome is unknown. */
  record Pending(String id) implements StoredBorrow {}

  /**
   * Borrowed. {@code markMs} is the latest time that was observed (guarantee L7 Borrowed seats).
   */
  record Usable(String token, double markMs) implements StoredBorrow {}

  /**
   * Disabled here. The return may not have reached the servers. {@code disabled} is restored if
   * they refuse it; it may be null.
   */
  record Returning(String id, Usable disabled) implements StoredBorrow {}

  /** Throws {@link MalformedException}. */
  static StoredBorrow parse(String text) {
    JsonObject json = JsonParser.object(text);
    if (json.has("token")) {
      return new Usable(json.text("token"), json.number("markMs"));
    } else if (json.has("pending")) {
      return new Pending(json.text("pending"));
    }
    Usable disabled =
        json.has("disabled") ? new Usable(json.text("disabled"), json.number("markMs")) : null;
    return new Returning(json.text("returning"), disabled);
  }

  /** The reverse of {@link #parse}. */
  default String text() {
    if (this instanceof Usable usable) {
      return JsonObject.EMPTY.with("token", usable.token).with("markMs", usable.markMs).toString();
    } else if (this instanceof Pending pending) {
      return JsonObject.EMPTY.with("pending", pending.id).toString();
    }
    Usable disabled = ((Returning) this).disabled;
    JsonObject json = JsonObject.EMPTY.with("returning", ((Returning) this).id);
    return (disabled == null
            ? json
            : json.with("disabled", disabled.token).with("markMs", disabled.markMs))
        .toString();
  }
}
