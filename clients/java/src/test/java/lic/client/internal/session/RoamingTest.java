package lic.client.internal.session;

import static lic.client.Seat.State.HOLDING;
import static lic.client.internal.session.ScriptedServer.LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.runtime.Engine;
import lic.client.internal.servers.Access;
import lic.client.internal.servers.Address;
import lic.client.testing.Signer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the shared scenarios leave open about silent connections, moves and wrong dates. */
class RoamingTest {
  private static final Claim.Wanted COMPARE =
      new Claim.Wanted("compare", null, null, null, null, 1, 1);

  private final ScriptedServer server = new ScriptedServer(1);

  @BeforeEach
  void beDistant() {
    server.repeatAfterMs = 2500;
  }

  private Call checkout(double forMs) {
    Call call = Call.checkout(List.of(COMPARE), Call.TIMEOUT_MS_DEFAULT, 0);
    server.client.begin(call);
    server.run(forMs);
    return call;
  }

  private Holding hold() {
    return assertInstanceOf(Call.Done.class, checkout(0).updates().poll()).holdings().get(0);
  }

  private LicenseException failedCheckout() {
    Call call = checkout(3 * Call.TIMEOUT_MS_DEFAULT);
    return assertInstanceOf(Call.Failed.class, call.updates().poll()).error();
  }

  private void checkin(Holding holding) {
    server.client.checkin(holding, Call.checkin(holding.grant().id(), Engine.RELEASE_WAIT_MS));
    server.run(Engine.RELEASE_WAIT_MS);
  }

  private Call close(double forMs) {
    Call goodbye = Call.goodbye(Engine.RELEASE_WAIT_MS);
    server.client.sayGoodbye(goodbye, Engine::closed);
    server.run(forMs);
    return goodbye;
  }

  @Test
  void takesALateAnswerOnAConnectionThatItHasGivenUp() {
    hold();
    server.isDown = true;
    server.answerNext("status", "{}");
    Call status = Call.status(Call.TIMEOUT_MS_DEFAULT);
    server.client.begin(status);
    server.run(6000);
    assertTrue(server.dialsMs.size() > 1);
    server.send("{'t':'statusAnswer','id':2,'report':{'licenseTime':null}}");
    assertInstanceOf(Call.Done.class, status.updates().poll());
    int dials = server.dialsMs.size();
    hold();
    server.run(LEASE_MS);
    assertEquals(dials, server.dialsMs.size());
  }

  @Test
  void saysThatNoServerIsReachedIfItsConnectionIsSilent() {
    hold();
    server.roam();
    server.isDown = true;
    assertEquals("NO_SERVER", failedCheckout().code());
  }

  @Test
  void advisesASignInIfALoginPageAnswersBesideASilentDial() {
    server.answerNext("hello", "{}");
    Call first = checkout(1000);
    server.isLoginPage = true;
    server.run(20_000);
    // The silent dial times out during the third call.
    Call second = checkout(20_000);
    Call third = checkout(30_000);
    for (Call call : List.of(first, second, third)) {
      Call.Failed failed = assertInstanceOf(Call.Failed.class, call.updates().poll());
      String message = failed.error().getMessage();
      assertTrue(message.contains("sign in") && !message.contains("MTU"), message);
    }
  }

  /** A second server announces this state while the leader is silent, and then no dial works. */
  private String codeBeside(String state) {
    var addresses = List.of(new Address("tls", "lic1", 7411), new Address("tls", "lic2", 7411));
    server.client.moveTo(addresses, server);
    hold();
    server.roam();
    server.extras = JsonObject.EMPTY.with("state", state);
    Call call = checkout(3000);
    assertEquals(List.of("lic1", "lic2"), server.dialledHosts);
    server.roam();
    server.isDown = true;
    server.run(3 * Call.TIMEOUT_MS_DEFAULT);
    return assertInstanceOf(Call.Failed.class, call.updates().poll()).error().code();
  }

  @Test
  void blamesNoQuorumBesideTheStandbyOfASilentLeader() {
    assertEquals("NO_SERVER", codeBeside("standby"));
  }

  @Test
  void blamesTheQuorumBesideACandidate() {
    assertEquals("NO_QUORUM", codeBeside("candidate"));
  }

  @Test
  void closesAfterAnOverdueCheckinOverASlowNewConnection() {
    Holding holding = hold();
    server.roam();
    server.isResolverSilent = true;
    checkin(holding);
    Call goodbye = close(2000);
    assertEquals(0, goodbye.updates().size());
    server.isResolverSilent = false;
    server.disconnect();
    server.run(500);
    assertEquals(1, server.heard("goodbye").size());
  }

  @Test
  void quitsWithinFiveSecondsInAllIfNoConnectionAnswers() {
    Holding holding = hold();
    server.roam();
    server.isResolverSilent = true;
    checkin(holding);
    assertInstanceOf(Call.Done.class, close(3000).updates().poll());
  }

  @Test
  void closesWithinTwoSecondsIfNewConnectionsAreRefused() {
    hold();
    server.roam();
    server.isDown = true;
    assertInstanceOf(Call.Done.class, close(2000).updates().poll());
  }

  @Test
  void keepsAWorkingConnectionAfterAMoveAndThenResumesAtTheNewAddress() {
    Holding holding = hold();
    server.client.moveTo(List.of(new Address("tls", "own", 7411)), server);
    server.run(LEASE_MS);
    hold();
    assertEquals(List.of("lic1"), server.dialledHosts);
    server.roam();
    server.run(2 * LEASE_MS);
    assertEquals(List.of("lic1", "own"), server.dialledHosts);
    assertEquals(1, server.heard("resume").size());
    assertEquals(HOLDING, holding.state(server.clocks.now()));
  }

  @Test
  void mentionsNoQuorumOnHostedSeats() {
    server.access = new Access("customer", "secret");
    server.extras = JsonObject.EMPTY.with("state", "isolated");
    LicenseException error = failedCheckout();
    assertEquals("NO_SERVER", error.code());
    assertFalse(error.getMessage().matches(".*(quorum|control).*"), error.getMessage());
  }

  @Test
  void holdsANewSeatOnceAWrongDateIsCorrected() {
    server.license = Signer.license("\"count\":5,\"expiresAt\":\"2031-01-01\"");
    Holding first = hold();
    server.clocks.shiftWall(1000 * Dates.DAY_MS);
    server.run(0);
    assertEquals("expired", first.end().code());
    server.clocks.shiftWall(-1000 * Dates.DAY_MS);
    Holding second = hold();
    server.run(LEASE_MS);
    assertEquals(HOLDING, second.state(server.clocks.now()));
  }
}
