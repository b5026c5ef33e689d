package lic.client.internal.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Verdict;

/**
 * A grant as a server states it. Only the license decides {@code vendorData} and {@code
 * expiresAtMs}: the server's values merely show whether the client's license is outdated.
 *
 * @param expiresAtMs NaN if the server states none
 * @param ending null unless the servers are ending the grant
 */
public record Grant(
    String id,
    Claim.Given seats,
    double leaseMs,
    long checkoutSeq,
    boolean inGrace,
    boolean overdraft,
    String vendorData,
    double expiresAtMs,
    Seat.End ending) {
  /** Whether the server has stated the values of this license. Servers of 0.0.0 state no expiry. */
  public boolean agreesWith(Verdict.Covered terms) {
    return Objects.equals(vendorData, terms.vendorData())
        && Objects.equals(seats.takes(), terms.takes())
        && (Double.isNaN(expiresAtMs) || expiresAtMs == terms.expiresAtMs());
  }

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
        json.text("vendorData", null),
        json.number("expiresAtMs", Double.NaN),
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
