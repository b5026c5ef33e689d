package lic.client.internal.wire;

import java.util.ArrayList;
import java.util.List;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;

/**
 * A grant as a server states it. Its {@code vendorData} and {@code expiresAtMs} are not read,
 * because only the license decides them.
 *
 * @param notOpen whether only a client that already holds the grant may keep it
 * @param ending null unless the servers are ending the grant
 */
public record Grant(
    String id,
    Claim.Given seats,
    double leaseMs,
    long checkoutSeq,
    boolean inGrace,
    boolean overdraft,
    boolean notOpen,
    Seat.End ending) {
  static Grant read(JsonObject json) {
    Seat.End ending =
        json.has("ending")
            ? ServerMessage.endIn(json.object("ending"))
            : new Seat.End("revoked", "");
    return new Grant(
        json.text("id"),
        Claim.Given.read(json),
        ServerMessage.duration(json, "leaseMs"),
        json.whole("checkoutSeq"),
        json.flag("inGrace"),
        json.flag("overdraft"),
        json.flag("notOpen"),
        json.text("state").equals("ending") ? ending : null);
  }

  static List<Grant> readAll(List<JsonObject> list) {
    var grants = new ArrayList<Grant>();
    for (JsonObject json : list) {
      grants.add(read(json));
    }
    return grants;
  }
}
