package lic.client.internal.sources;

import java.nio.file.Path;
import lic.client.internal.json.JsonObject;

/** What the records of a desktop and of hosted seats have in common. */
sealed interface Activated permits ActivationRecord, HostedRecord {
  JsonObject fields();

  /** Null until the record is saved. */
  Path directory();

  default String id() {
    return fields().text("licenseId");
  }

  default String token() {
    return fields().text("token");
  }

  /** A time that is absent is infinite. */
  default double timeMs(String field) {
    return fields().number(field, Double.POSITIVE_INFINITY);
  }
}
