package lic.client.internal.servers;

import java.util.Optional;
import lic.client.internal.json.JsonObject;

/**
 * What a client knows of its machine's processes, so that the leader can free the seats of a
 * crashed program immediately. No method throws.
 */
public interface ProcessTable {
  /** For a system on which the client can't be sure. */
  ProcessTable UNKNOWN =
      new ProcessTable() {
        @Override
        public Optional<JsonObject> own() {
          return Optional.empty();
        }

        @Override
        public boolean hasEnded(long id) {
          return false;
        }
      };

  /** The {@code process} of a hello, as it is now. It is a secret, which no log or error has. */
  Optional<JsonObject> own();

  /** False in any doubt, since a living process would lose its seats. */
  boolean hasEnded(long id);
}
