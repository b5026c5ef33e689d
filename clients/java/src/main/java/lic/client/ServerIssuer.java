package lic.client;

import java.util.OptionalDouble;
import lic.client.internal.borrow.Borrowing;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.session.Call;
import lic.client.internal.sources.Sources;
import lic.client.internal.wire.Body;

/** Makes the requests of a borrow at a client's servers. */
record ServerIssuer(Sources sources, double timeoutMs) implements Borrowing.Issuer {
  @Override
  public OptionalDouble timeMs() {
    return ((Body.Status) sources.ask(() -> Call.status(timeoutMs))).timeMs();
  }

  @Override
  public String borrow(String id, Claim.Wanted wanted, JsonObject ends) {
    return ((Body.Borrowed) sources.ask(() -> Call.borrow(id, wanted, ends, timeoutMs))).token();
  }

  @Override
  public void giveBack(String id, String server) {
    sources.askIssuer(() -> Call.giveBack(id, timeoutMs), server);
  }
}
