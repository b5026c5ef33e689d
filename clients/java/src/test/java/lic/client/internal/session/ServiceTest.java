package lic.client.internal.session;

import static lic.client.internal.session.ScriptedServer.LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.SeatLostException;
import lic.client.internal.Log;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Holder;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.GrantedSeat;
import lic.client.internal.runtime.Threads;
import lic.client.testing.Signer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logic of a client that works for many users. */
class ServiceTest implements GrantedSeat.Owner {
  private static final int USERS = 10_000;
  private static final int BURST = 2000;
  private static final double TIMEOUT_MS = Call.TIMEOUT_MS_DEFAULT;

  private ScriptedServer server = upgraded(Log.NONE);

  private static ScriptedServer upgraded(Log log) {
    var server = new ScriptedServer(1, log);
    server.extras = JsonObject.EMPTY.with("holderFields", true);
    return server;
  }

  @Override
  public void checkin(Holding holding) {
    server.client.checkin(holding, Call.checkin(holding.grant().id(), Engine.RELEASE_WAIT_MS));
    server.run(0);
  }

  @Override
  public void wake() {
    server.run(0);
  }

  private Call checkout(String user, double waitMs) {
    var holder = new Holder(user, null, null);
    var wanted = new Claim.Wanted("compare", null, null, null, null, 1, 1, holder);
    Call call = Call.checkout(List.of(wanted), TIMEOUT_MS, waitMs);
    server.client.begin(call);
    server.run(0);
    return call;
  }

  private Seat hold(String user) {
    var done = assertInstanceOf(Call.Done.class, checkout(user, 0).updates().poll());
    return new GrantedSeat(done.holdings().get(0), this, server.clocks, new Threads());
  }

  /** The checkouts have the sequence numbers from 1 on. */
  private List<Call> queueBurst() {
    var calls = new ArrayList<Call>();
    for (int at = 0; at < BURST; at++) {
      server.answerNext("checkout", "{'t':'queued','place':{'position':1}}");
      calls.add(checkout("user" + at, LEASE_MS));
      assertInstanceOf(Call.Waiting.class, calls.get(at).updates().poll());
    }
    return calls;
  }

  private static String errorOf(Call call) {
    return assertInstanceOf(Call.Failed.class, call.updates().poll()).error().code();
  }

  private static String lossOf(Seat seat) {
    SeatLostException error = assertThrows(SeatLostException.class, seat::requireHeld);
    return error.code() + " " + error.reason().orElseThrow();
  }

  @Test
  void holdsANamedSeatForEachOfManyUsersThroughAResume() {
    String named = "\"named\":{\"changesMax\":1,\"per\":\"month\"}";
    server.license = Signer.license("\"count\":" + USERS + "," + named);
    var seats = new ArrayList<Seat>();
    for (int at = 0; at < USERS; at++) {
      seats.add(hold("user" + at));
    }
    server.disconnect();
    server.run(2 * LEASE_MS);
    assertEquals(1, server.heard("resume").size());
    assertTrue(seats.stream().allMatch(Seat::holds));
    assertEquals("NOT_COVERED", errorOf(checkout("another", 0)));
    seats.forEach(Seat::close);
    assertEquals(USERS + 1, server.heard("checkin").size());
    assertTrue(hold("another").holds());
  }

  @Test
  void endsTheWaitOfEachOfManyUsers() {
    var calls = new ArrayList<Call>();
    for (int at = 0; at < USERS; at++) {
      server.answerNext("checkout", "{'t':'queued','place':{'position':1}}");
      calls.add(checkout("user" + at, LEASE_MS));
      server.run(1);
    }
    server.run(2 * LEASE_MS);
    for (Call call : calls) {
      assertInstanceOf(Call.Waiting.class, call.updates().poll());
      assertEquals("WAIT_OVER", errorOf(call));
    }
    assertEquals(USERS, server.heard("cancel").size());
  }

  @Test
  void noticesForManyWaitersCauseNoResumeWhileARequestIsUnanswered() {
    List<Call> waiting = queueBurst();
    server.answerNext("checkout", "{}");
    checkout("late", 0);
    for (int seq = 1; seq <= BURST; seq++) {
      String denial = "{'code':'WAIT_OVER','message':'No seat.'}";
      server.send("{'t':'denied','epoch':1,'seq':" + seq + ",'denial':" + denial + "}");
    }
    assertEquals(List.of(), server.heard("resume"));
    waiting.forEach(call -> assertEquals("WAIT_OVER", errorOf(call)));
  }

  @Test
  void keepsItsConnectionWhileGrantsForManyWaitersAwaitANewLicense() {
    List<Call> waiting = queueBurst();
    server.license = Signer.license("\"count\":" + BURST);
    server.isResolverSilent = true;
    for (int seq = 1; seq <= BURST; seq++) {
      server.grantQueued(seq);
    }
    server.reachAll();
    assertEquals(List.of(), server.heard("resume"));
    waiting.forEach(call -> assertInstanceOf(Call.Done.class, call.updates().poll()));
  }

  @Test
  void aSeatThatIsNotHeldThrowsWithTheReason() {
    Seat seat = hold("bob");
    seat.requireHeld();
    server.isDown = true;
    server.disconnect();
    server.run(LEASE_MS);
    assertEquals("LOST lost", lossOf(seat));
    server.isDown = false;
    server.run(LEASE_MS);
    seat.requireHeld();
    server.send("{'t':'ended','grants':[{'grant':'g1','reason':'revoked'}]}");
    assertEquals("ENDED revoked", lossOf(seat));
  }

  @Test
  void logsEachOutageOnceAndNoClose(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("log");
    var log = new Log(file.toString());
    server = upgraded(log);
    hold("bob");
    server.isDown = true;
    server.disconnect();
    server.run(LEASE_MS / 2);
    server.isDown = false;
    server.run(LEASE_MS);
    server.client.sayGoodbye(Call.goodbye(Engine.RELEASE_WAIT_MS), Engine::closed);
    server.disconnect();
    server.run(LEASE_MS);
    log.close(60_000);
    assertEquals(
        List.of("lost the connection to the license server", "reconnected to a license server"),
        Files.readAllLines(file).stream()
            .filter(line -> line.contains("license server {"))
            .map(line -> line.replaceAll(".*] | \\{.*", ""))
            .toList());
  }

  @Test
  void aLateAnswerToAProbeEndsTheSilence() {
    server.client.watch();
    server.run(0);
    server.isResolverSilent = true;
    server.answerNext("heartbeat", "{}");
    server.run(10_000);
    assertEquals(Health.State.RECONNECTING, server.client.health().state());
    server.send("{'t':'heartbeatRefused','number':2147483647,'code':'ENDED'}");
    assertEquals(Health.State.AVAILABLE, server.client.health().state());
    int dials = server.dialsMs.size();
    server.run(LEASE_MS);
    assertEquals(dials, server.dialsMs.size());
    assertTrue(hold("bob").holds());
  }

  @Test
  void aRefusalMakesItUnavailableImmediatelyButFailsNoLaterCall() {
    JsonObject signed = server.license;
    server.license = signed.with("licensee", "changed");
    server.client.watch();
    server.run(0);
    assertEquals(
        Optional.of("SERVER_NOT_TRUSTED"),
        server.client.health().error().map(LicenseException::code));
    server.run(1);
    server.license = signed;
    assertTrue(hold("bob").holds());
    assertTrue(server.client.health().isReady());
  }
}
