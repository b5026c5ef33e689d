package lic.client.internal.wire;

import lic.client.internal.json.JsonObject;

/**
 * What a server announces while many clients are connected (guarantee B4 Gradual reconnects).
 *
 * @param returnOverMs how long all clients need to reconnect
 * @param spreadOverMs the interval over which clients that only hold seats spread their reconnects
 */
public record Crowd(double returnOverMs, double spreadOverMs) {
  /** Few clients, which reconnect at once. */
  public static final Crowd NONE = new Crowd(0, 0);

  static Crowd read(JsonObject json) {
    return new Crowd(
        ServerMessage.duration(json, "returnOverMs", 0),
        ServerMessage.duration(json, "spreadOverMs", 0));
  }
}
