package lic.client.internal.wire;

import lic.client.internal.json.JsonObject;

/**
 * What a server announces while many clients are connected (guarantee B4 Gradual reconnects).
 *
 * @param returnOverMs how long all clients need to reconnect
 * @param spreadOverMs the interval over which clients that only hold seats spread their reconnects
 */
public record ReconnectStorm(double returnOverMs, double spreadOverMs) {
  /** Few clients, which reconnect immediately. */
  public static final ReconnectStorm NONE = new ReconnectStorm(0, 0);

  static ReconnectStorm read(JsonObject json) {
    return new ReconnectStorm(
        ServerMessage.duration(json, "returnOverMs", 0),
        ServerMessage.duration(json, "spreadOverMs", 0));
  }
}
