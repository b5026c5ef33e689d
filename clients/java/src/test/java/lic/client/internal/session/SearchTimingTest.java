package lic.client.internal.session;

import static lic.client.internal.session.ScriptedServer.LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import org.junit.jupiter.api.Test;

/** What the shared scenarios leave open about the delay after the loss of a server. */
class SearchTimingTest {
  private static final JsonObject STORM = JsonObject.EMPTY.with("returnOverMs", 2000);
  private static final JsonObject HUGE_STORM = STORM.with("spreadOverMs", 1_800_000);

  private static final int CLIENTS = 8;

  /** A client whose first heartbeat has just got an answer with these fields. */
  private static ScriptedServer holder(int seed, JsonObject announced) {
    var server = new ScriptedServer(seed);
    server.extras = announced;
    var wanted = new Claim.Wanted("compare", null, null, null, null, 1, 1);
    server.client.begin(Call.checkout(List.of(wanted), Call.TIMEOUT_MS_DEFAULT, 0));
    server.run(LEASE_MS / 4);
    return server;
  }

  private static double delayAfterLossMs(ScriptedServer server) {
    double lostMs = server.clocks.now().monotonicMs();
    int dials = server.dialsMs.size();
    server.disconnect();
    while (server.dialsMs.size() == dials) {
      server.run(1000);
    }
    return server.dialsMs.get(dials) - lostMs;
  }

  private static void assertSpreadOver(double spreadMs, JsonObject announced) {
    var delaysMs = new DoubleSummaryStatistics();
    for (int seed = 0; seed < CLIENTS; seed++) {
      delaysMs.accept(delayAfterLossMs(holder(seed, announced)));
    }
    assertTrue(delaysMs.getMin() < spreadMs / 2, delaysMs::toString);
    assertTrue(delaysMs.getMax() > spreadMs / 2, delaysMs::toString);
    assertTrue(delaysMs.getMax() <= spreadMs, delaysMs::toString);
  }

  @Test
  void spreadsOverWhatIsAnnounced() {
    assertSpreadOver(6000, STORM.with("spreadOverMs", 6000));
    assertSpreadOver(6000, JsonObject.EMPTY.with("spreadOverMs", 6000));
  }

  @Test
  void spreadsOverAQuarterOfTheLeaseWithItsExtension() {
    assertSpreadOver(LEASE_MS / 4, HUGE_STORM);
    assertSpreadOver(LEASE_MS, HUGE_STORM.with("leaseExtensionMs", 3 * LEASE_MS));
  }

  @Test
  void forgetsTheSpreadWhenAHeartbeatsAnswerHasNone() {
    ScriptedServer server = holder(1, HUGE_STORM);
    server.extras = JsonObject.EMPTY;
    server.run(LEASE_MS / 4);
    // Only the shortest pause for an address that has just failed remains.
    assertTrue(delayAfterLossMs(server) <= 100);
  }

  @Test
  void isNotPushedPastHalfOfItsLeaseByASecondLoss() {
    for (int seed = 0; seed < CLIENTS; seed++) {
      ScriptedServer server = holder(seed, HUGE_STORM);
      server.settings = HUGE_STORM;
      // The new server is not given up, although it answers no resume.
      server.repeatAfterMs = LEASE_MS;
      double halfMs = server.clocks.now().monotonicMs() + LEASE_MS / 2;
      server.answerNext("resume", "{}");
      delayAfterLossMs(server);
      server.run(halfMs - 1000 - server.clocks.now().monotonicMs());
      assertTrue(delayAfterLossMs(server) <= 1000);
    }
  }
}
