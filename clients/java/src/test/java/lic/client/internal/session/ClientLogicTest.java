package lic.client.internal.session;

import static lic.client.Seat.State.ENDED;
import static lic.client.Seat.State.HOLDING;
import static lic.client.Seat.State.LOST;
import static lic.client.internal.session.ScriptedServer.LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.runtime.Engine;
import lic.client.internal.servers.Connection;
import lic.client.testing.Samples;
import lic.client.testing.Signer;
import org.junit.jupiter.api.Test;

class ClientLogicTest {
  private static final Claim.Wanted COMPARE =
      new Claim.Wanted("compare", null, null, null, null, 1, 1);
  private static final double TIMEOUT_MS = 10_000;
  private static final String BUSY =
      "{'t':'error','code':'BUSY','message':'Too many.','retryable':true}";

  private final List<Seat.State> changes = new ArrayList<>();
  private ScriptedServer server = new ScriptedServer(1);

  private Call begin(Call call, double forMs) {
    server.client.begin(call);
    server.run(forMs);
    return call;
  }

  private Call checkout(double forMs) {
    return begin(Call.checkout(List.of(COMPARE), TIMEOUT_MS, 0), forMs);
  }

  private List<Call> checkouts(int count, double waitMs) {
    List<Call> calls =
        Stream.generate(() -> Call.checkout(List.of(COMPARE), TIMEOUT_MS, waitMs))
            .limit(count)
            .toList();
    calls.forEach(server.client::begin);
    server.run(0);
    return calls;
  }

  private void ignoreNext(String type, int count) {
    IntStream.range(0, count).forEach(each -> server.answerNext(type, "{}"));
  }

  private Holding hold() {
    Holding holding =
        assertInstanceOf(Call.Done.class, checkout(0).updates().poll()).holdings().get(0);
    holding.watch(changes::add);
    return holding;
  }

  private static String errorOf(Call call) {
    return assertInstanceOf(Call.Failed.class, call.updates().poll()).error().code();
  }

  private List<Long> sent(String type, String field) {
    return server.heard(type).stream().map(message -> message.whole(field)).toList();
  }

  @Test
  void serversHaveTheWholeTimeoutAfterSlowLookup() {
    server.isResolverSilent = true;
    Call call = checkout(TIMEOUT_MS + 5000);
    server.resolve();
    server.run(TIMEOUT_MS - 1);
    assertEquals(0, call.updates().size());
    server.run(2);
    assertEquals("NO_SERVER", errorOf(call));
  }

  @Test
  void lookupThatHangsIsLimitedAndNamed() {
    server.isResolverSilent = true;
    Call call = checkout(TIMEOUT_MS + Connection.LOOKUP_MS_MAX);
    var error = assertInstanceOf(Call.Failed.class, call.updates().poll()).error();
    assertTrue(error.getMessage().contains("DNS resolver"), error.getMessage());
  }

  @Test
  void wakesOnlyForHeartbeatsAndNeverWithoutSeats() {
    Holding holding = hold();
    server.run(10 * LEASE_MS);
    assertEquals(40, server.heard("heartbeat").size());
    assertEquals(40, server.wakeUps);
    server.client.checkin(holding, Call.checkin("g1", TIMEOUT_MS));
    server.run(0);
    assertEquals(Double.POSITIVE_INFINITY, server.client.advance());
  }

  @Test
  void holdsNothingAfterASleepUntilAHeartbeatIsAnswered() {
    Holding holding = hold();
    server.clocks.shiftWall(2000);
    assertEquals(LOST, holding.state(server.clocks.now()));
    holding.seenLost(server.clocks.now());
    server.run(0);
    assertEquals(HOLDING, holding.state(server.clocks.now()));
    assertEquals(List.of(HOLDING), changes);
  }

  @Test
  void endsASeatTwoDaysAfterItsLicenseUnlessThatWasRenewed() {
    server.license = Signer.license("\"count\":1,\"expiresAt\":\"2029-12-30T00:10:00Z\"");
    Holding holding = hold();
    server.license = Signer.license("\"count\":1,\"expiresAt\":\"2029-12-30T00:20:00Z\"");
    server.run(1_199_999);
    assertEquals(List.of(), changes);
    server.run(1);
    assertEquals(ENDED, changes.get(changes.size() - 1));
    assertEquals("expired", holding.end().code());
    assertEquals(1, server.heard("checkin").size());
  }

  @Test
  void asksAgainForAGrantThatArrivesAsEnding() {
    server.answerNext(
        "checkout",
        "{'t':'granted','grant':{'id':'g1','feature':'compare','version':'12.0','count':1,"
            + "'leaseMs':60000,'state':'ending','checkoutSeq':1}}");
    assertEquals("g3", hold().grant().id());
    assertEquals(1, server.heard("acknowledge").size());
  }

  @Test
  void staysWithABusyServerAndSaysSoInTheEnd() {
    IntStream.range(0, 100).forEach(count -> server.answerNext("checkout", BUSY));
    assertEquals("BUSY", errorOf(checkout(TIMEOUT_MS)));
    assertEquals(1, server.dialsMs.size());
    assertTrue(server.heard("checkout").size() < 25);
  }

  @Test
  void reusesTheNumberOfARequestThatWasNotCarriedOut() {
    hold();
    server.answerNext(
        "checkout", "{'t':'error','code':'BAD_MESSAGE','message':'No.','retryable':false}");
    assertEquals("REFUSED", errorOf(checkout(0)));
    hold();
    assertEquals(List.of(1L, 2L, 2L), sent("checkout", "seq"));
  }

  @Test
  void beginsANewSessionWhenTheServersHaveEndedItsOwn() {
    Holding holding = hold();
    String ended =
        "{'t':'error','code':'ENDED','message':'Over.','retryable':false,'reason':'sessionEnded'}";
    server.answerNext("checkout", ended);
    server.answerNext("resume", ended);
    hold();
    assertEquals("sessionEnded", holding.end().code());
    assertEquals(List.of(1L, 2L, 1L), sent("checkout", "seq"));
    assertNotEquals(
        server.heard("checkout").get(0).text("session"),
        server.heard("checkout").get(2).text("session"));
  }

  @Test
  void resetsTheConnectionOfASessionThatItGivesUp() {
    server.answerNext("checkout", BUSY);
    Call call = begin(Call.checkout(List.of(COMPARE), 2 * LEASE_MS, 0), 0);
    server.clocks.advance(LEASE_MS + 1);
    server.run(1000);
    assertInstanceOf(Call.Done.class, call.updates().poll());
    assertEquals(
        List.of("hello", "checkout", "hello", "checkout"),
        server.heard.stream().map(message -> message.text("t")).toList());
  }

  @Test
  void finishesACheckinAfterItsCallerHasStoppedWaiting() {
    Holding holding = hold();
    server.isDown = true;
    server.disconnect();
    server.run(0);
    Call checkin = Call.checkin("g1", 2000);
    server.client.checkin(holding, checkin);
    server.run(2000);
    assertInstanceOf(Call.Done.class, checkin.updates().poll());
    server.isDown = false;
    server.run(LEASE_MS);
    assertEquals(1, server.heard("checkin").size());
  }

  @Test
  void refundsUnitsThatNobodyWaitsFor() {
    server.answerNext("consume", "{}");
    server.answerNext(
        "consume",
        "{'t':'consumed','consumption':{'feature':'compare','version':'12.0','count':1,'left':0}}");
    server.client.abandon(begin(Call.consume("units", COMPARE, TIMEOUT_MS), 0));
    server.run(TIMEOUT_MS);
    assertEquals("units", server.heard("return").get(0).text("borrow"));
  }

  @Test
  void waitsForServersThatHaveNotOpenedYet() {
    server.answerNext(
        "checkout",
        "{'t':'denied','epoch':0,'denial':{'code':'NOT_OPEN_YET','message':'Later.','leftMs':30000}}");
    Call call = begin(Call.checkout(List.of(COMPARE), TIMEOUT_MS, 60_000), 30_000);
    assertEquals(new Call.Waiting(1), call.updates().poll());
    assertInstanceOf(Call.Done.class, call.updates().poll());
    assertEquals(List.of(60_000L, 30_000L), sent("checkout", "waitMs"));
  }

  @Test
  void returnsAtARandomTimeInAReconnectStormAndShowsItsReceipt() {
    var delaysMs = new HashSet<Double>();
    Samples.forSeeds(
        4,
        random -> {
          server = new ScriptedServer(random.nextLong());
          server.extras = JsonObject.EMPTY.with("spreadOverMs", 10_000).with("receipt", "signed");
          hold();
          server.run(LEASE_MS / 4);
          server.disconnect();
          server.run(10_000);
          delaysMs.add(server.dialsMs.get(1));
          assertEquals("signed", server.heard("hello").get(1).text("receipt"));
        });
    assertEquals(4, delaysMs.size());
    assertEquals(List.of(), changes);
  }

  @Test
  void failsACallThatFindsNoServerAndThenRests() {
    server.isDown = true;
    assertEquals("NO_SERVER", errorOf(checkout(TIMEOUT_MS)));
    assertEquals(Double.POSITIVE_INFINITY, server.client.advance());
  }

  @Test
  void doesNotCountTheTimeBehindOtherCallsAndStaysWithTheServer() {
    server.license = Signer.license("\"count\":2000");
    // Even the requests in flight take longer than the timeout.
    server.eventMs = 2 * TIMEOUT_MS / Requests.IN_FLIGHT_MAX;
    for (Call call : checkouts(2 * Requests.IN_FLIGHT_MAX, 0)) {
      assertInstanceOf(Call.Done.class, call.updates().poll());
    }
    assertTrue(server.clocks.now().monotonicMs() > TIMEOUT_MS);
    assertEquals(1, server.dialsMs.size());
  }

  @Test
  void limitsTheRequestsInFlightAndFailsAllCallsAtASilentServer() {
    hold();
    ignoreNext("checkout", Requests.IN_FLIGHT_MAX);
    List<Call> calls = checkouts(Requests.IN_FLIGHT_MAX + 1, 0);
    assertEquals(1 + Requests.IN_FLIGHT_MAX, server.heard("checkout").size());
    server.isDown = true;
    server.run(TIMEOUT_MS);
    calls.forEach(call -> assertEquals("NO_SERVER", errorOf(call)));
  }

  @Test
  void renumbersTheRequestsBehindOneThatWasNotCarriedOut() {
    hold();
    server.answerNext("checkout", "{'t':'error','code':'BAD_MESSAGE','message':'No.'}");
    server.answerNext("checkout", "{'t':'error','code':'REFUSED','message':'Too early.'}");
    List<Call> calls = checkouts(2, 0);
    assertEquals("REFUSED", errorOf(calls.get(0)));
    assertInstanceOf(Call.Done.class, calls.get(1).updates().poll());
    assertEquals(List.of(1L, 2L, 3L, 2L), sent("checkout", "seq"));
    assertEquals(List.of(0L, 1L, 1L, 2L), sent("checkout", "epoch"));
  }

  @Test
  void keepsANoticeThatHasOvertakenSeveralAnswers() {
    hold();
    ignoreNext("checkout", 2);
    Call last = checkouts(2, 1).get(1);
    server.send("{'t':'denied','seq':3,'epoch':1,'denial':{'code':'EXPIRED','message':'No.'}}");
    server.send("{'t':'queued','id':2,'seq':2,'epoch':1,'place':{'position':1}}");
    server.send("{'t':'queued','id':3,'seq':3,'epoch':1,'place':{'position':2}}");
    assertEquals(new Call.Waiting(2), last.updates().poll());
    assertEquals("EXPIRED", errorOf(last));
  }

  @Test
  void sendsNoRefundBeforeItsConsumptionIsAnswered() {
    hold();
    ignoreNext("consume", 1);
    server.client.abandon(begin(Call.consume("units", COMPARE, TIMEOUT_MS), 0));
    server.run(0);
    assertEquals(List.of(), server.heard("return"));
  }

  @Test
  void takesNoLeaseFromAStatus() {
    Holding holding = hold();
    server.run(1000);
    server.answerNext("status", "{'t':'statusAnswer','report':{'licenseTime':null}}");
    assertInstanceOf(Call.Done.class, begin(Call.status(TIMEOUT_MS), 0).updates().poll());
    server.clocks.advance(LEASE_MS - 1000);
    assertEquals(LOST, holding.state(server.clocks.now()));
  }

  @Test
  void waitsOnlyOnceForASilentServerWhenItQuits() {
    List<Holding> held = List.of(hold(), hold(), hold());
    ignoreNext("checkin", 1);
    server.isDown = true;
    for (Holding holding : held) {
      Call checkin = Call.checkin(holding.grant().id(), 2000);
      server.client.checkin(holding, checkin);
      server.run(holding == held.get(0) ? 2000 : 0);
      assertInstanceOf(Call.Done.class, checkin.updates().poll());
    }
    Call goodbye = Call.goodbye(2000);
    server.client.sayGoodbye(goodbye, Engine::closed);
    server.run(0);
    assertInstanceOf(Call.Done.class, goodbye.updates().poll());
  }

  @Test
  void failsFastOnceEveryAddressHasFailed() {
    server.isDown = true;
    assertEquals(
        "NO_SERVER",
        errorOf(begin(Call.checkout(List.of(COMPARE), TIMEOUT_MS, 0).failingFast(), 0)));
  }
}
