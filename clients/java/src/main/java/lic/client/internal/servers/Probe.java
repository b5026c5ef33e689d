package lic.client.internal.servers;

import lic.client.internal.json.JsonObject;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;

/**
 * Finds out whether the server of a quiet connection is alive (docs/reference/protocol.md, Probing
 * a connection). Times are monotonic.
 */
final class Probe {
  private static final double QUIET_MS = 5000;
  private static final double ANSWER_MS = 5000;
  private static final int NUMBER = Integer.MAX_VALUE;

  private double heardMs;

  /** When a probe was sent that no message has followed. Infinite if there is none. */
  private double sentMs = Double.POSITIVE_INFINITY;

  static boolean isAnswer(Body body) {
    return body instanceof Body.HeartbeatRefused refusal && refusal.number() == NUMBER;
  }

  /** When the last message arrived. */
  double heardMs() {
    return heardMs;
  }

  void heard(double nowMs) {
    heardMs = nowMs;
    sentMs = Double.POSITIVE_INFINITY;
  }

  void sendIfDue(Connection connection, Step step) {
    if (sentMs == Double.POSITIVE_INFINITY && step.reached(heardMs + QUIET_MS)) {
      sentMs = step.nowMs();
      // Every server refuses this heartbeat, and no session waits for its number.
      JsonObject heartbeat =
          JsonObject.EMPTY
              .with("t", "heartbeat")
              .with("session", "AAAAAAAAAAAAAAAAAAAAAA")
              .with("epoch", 1)
              .with("number", NUMBER);
      connection.send(heartbeat.toString());
    }
  }

  boolean isOverdue(Step step) {
    return step.waited(sentMs, ANSWER_MS);
  }
}
