package lic.client.internal.wire;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;

/** The content of a server's message that is specific to its type. */
public sealed interface Body {
  /** {@code json} is the whole message, as it was signed. */
  record Welcome(
      JsonObject json,
      String serverName,
      String serverKey,
      double repeatAfterMs,
      double leaseMs,
      ReconnectStorm storm,
      boolean hasBookings,
      boolean hasExits,
      Control control,
      Map<String, List<String>> addressesByKey)
      implements Body {}

  /**
   * A server's state, and the addresses of the leader if it knows one.
   *
   * @param leaderName null if it knows none
   * @param hasHolderFields whether the servers honor a request's user, project and label
   */
  record Control(
      String state,
      long term,
      List<String> leader,
      String leaderName,
      boolean relays,
      boolean avoid,
      boolean hasHolderFields)
      implements Body {
    /** Whether the server is the leader. */
    public boolean isLeader() {
      return state.equals("in-control");
    }
  }

  /** One grant for each feature of the checkout. */
  record Granted(List<Grant> grants) implements Body {}

  /** The checkout waits. */
  record Queued(int position) implements Body {}

  /** {@code leftMs} is the time until checkouts open, or 0. */
  record Denied(String code, String message, double leftMs, JsonObject details) implements Body {}

  /** Units are used. */
  record Consumed(Claim.Given units, long left) implements Body {}

  /** The time of the servers, if they have agreed on one. */
  record Status(OptionalDouble timeMs) implements Body {}

  /** Seats are borrowed. */
  record Borrowed(String token) implements Body {}

  /**
   * Everything that still exists. {@code queue} has the position for the sequence number of each
   * checkout.
   */
  record Resumed(List<Grant> grants, Map<Long, Integer> queue, Map<String, Seat.End> ended)
      implements Body {}

  /** A quorum has confirmed the session. */
  record HeartbeatAnswer(long number, double leaseMs, ReconnectStorm storm, Ends ending)
      implements Body {}

  /** The heartbeat has extended nothing. */
  record HeartbeatRefused(long number, String code) implements Body {}

  /**
   * Ends of grants, by id. Unless they are over, their seats stay taken until the client
   * acknowledges.
   */
  record Ends(Map<String, Seat.End> grants, boolean areOver) implements Body {}

  /** The leader asks which of these processes of the client's machine have ended. */
  record CheckProcesses(long number, List<Long> ids) implements Body {}

  /** An {@code error}. {@code reason} may be null. */
  record Refusal(
      String code, String message, boolean isRetryable, String reason, JsonObject details)
      implements Body {}

  /** A message without further content, or of a type that this client does not know. */
  record Empty() implements Body {}
}
