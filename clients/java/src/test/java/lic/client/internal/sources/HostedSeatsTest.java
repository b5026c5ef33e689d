package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import lic.client.Activation;
import lic.client.Source;
import lic.client.internal.Log;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.license.Dates;
import lic.client.internal.runtime.Retries;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.servers.Access;
import lic.client.testing.Certificates;
import lic.client.testing.Desktop;
import lic.client.testing.FakeService;
import lic.client.testing.RefusingHosting;
import lic.client.testing.Repository;
import lic.client.testing.Signer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class HostedSeatsTest extends ActivatedDesktop {
  private static final String HOST = "k3v9x0c2m7q1w5e8r4t6.seats.test";
  private static final String ID = "hosted-k3v9x0c2m7q1w5e8r4t6";
  private static final String SECRET = "the-secret-of-the-record";

  private SSLContext tls;
  private RefusingHosting hosting;
  private Path hostedFile;

  @BeforeEach
  void startHosting(@TempDir Path directory) throws Exception {
    tls = Certificates.ofVendor(directory);
    hosting = new RefusingHosting(tls);
    hostedFile = file.resolveSibling("hosted-" + ID + ".json");
    attemptFile = file.resolveSibling(attemptFile.getFileName().toString().replace("ACME-1", ID));
    Files.delete(file);
    // A call that is to end immediately would otherwise outlast the test.
    desktop.controlWaitMs = 60_000;
  }

  @AfterEach
  void stopHosting() throws IOException {
    hosting.close();
  }

  private static JsonObject recordAt(String address) {
    return recordOf(0)
        .without("license", "keyId", "hostId", "urgentAtMs", "fileEndsAtMs")
        .with("kind", "hosted")
        .with("licenseId", ID)
        .with("addresses", List.of("wss://127.0.0.1:1", address))
        .with("access", JsonObject.EMPTY.with("id", "customer").with("secret", SECRET));
  }

  private void activate(JsonObject record) {
    service.answer = FakeService.sending(record);
    assertTrue(restart().activations().activate("KEY").isHosted());
    service.heads.clear();
  }

  private String addressOfNobody() throws IOException {
    hosting.close();
    return hosting.at("tls://127.0.0.1");
  }

  private static void needsHostsFile() {
    assumeTrue(
        System.getProperty("jdk.net.hosts.file") != null,
        "needs jdk.net.hosts.file, to ask no DNS");
  }

  @TestFactory
  Stream<DynamicTest> provesTheAccess() {
    return Repository.testEach(
        "packages/core/vectors/access-proofs.json",
        vector -> {
          var access = new Access(vector.text("id"), vector.text("secret"));
          JsonObject sent = access.prove(vector.text("nonce"), vector.text("certificateSha256"));
          assertEquals(vector.text("proof"), sent.text("proof"));
        });
  }

  @Test
  void savesAPrivateRecordAndRemovesItWithoutARequest() throws IOException {
    activate(recordAt(hosting.at("tls://127.0.0.1")));
    assertTrue(JsonParser.object(service.lastBody).flag("hosted"));
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(hostedFile)));
    JsonObject saved = JsonParser.object(Files.readString(hostedFile));
    assertEquals(desktop.activation.toString(), saved.object("service").text("url"));
    restart().activations().deactivate(ID);
    assertFalse(Files.exists(hostedFile));
    assertEquals(0, service.heads.size());
  }

  @Test
  void tellsTheKindByTheIdSoThatRecordPatternsStillCompile() {
    assertEquals(6, Activation.class.getRecordComponents().length);
    // A customer may be named "hosted".
    for (String id : List.of(ID, "hosted-0001", "hosted-m0123456789ab", "hosted-abcdefg-0001")) {
      var one = new Activation(id, "", Optional.empty(), Optional.empty(), false, Optional.empty());
      assertEquals(id.equals(ID), one.isHosted(), id);
    }
  }

  @Test
  void ignoresDamagedRecords() throws IOException {
    JsonObject record = recordAt("tls://127.0.0.1:1");
    for (String field : record.without("access").names()) {
      for (JsonObject damaged : List.of(record.without(field), record.with(field, List.of(1)))) {
        Files.writeString(hostedFile, damaged.toString());
        assertEquals(List.of(), sources.activations().current(), field);
      }
    }
  }

  @Test
  void failsAtOnceIfTheServiceConfirmsARefusal() {
    for (String code : List.of("LICENSE_KEY_UNKNOWN", "SALE_ENDED")) {
      activate(recordAt(hosting.at("tls://127.0.0.1")));
      service.answer = refusing(code);
      assertDenied(code, "activation " + ID);
      // Another process learns the answer from the attempt.
      restart();
      assertDenied(code, "activation " + ID);
      assertEquals(1, service.heads.size());
      assertTrue(Files.exists(hostedFile));
    }
  }

  @Test
  void saysAtOnceThatTheSeatsArePausedAndDoesNotDoubleThePause() throws IOException {
    activate(recordAt(hosting.at("tls://127.0.0.1")));
    service.answer = refusing("NEEDS_CLERK");
    for (int requests = 1; requests <= 3; requests++) {
      for (int process = 0; process < 2; process++) {
        restart();
        hosting.visitors.clear();
        String message = assertFails("NO_SERVER", this::checkout).getMessage();
        assertEquals("The hosted seats of activation " + ID + " are paused. No.", message);
        assertFalse(hosting.visitors.isEmpty());
        sources.close();
      }
      assertEquals(requests, service.heads.size());
      assertTrue(attempt().number("pauseMs") <= 10_000);
      clocks.shiftWall(10_000);
    }
  }

  @Test
  void keepsTheFirstPauseWhileALostSeatGetsNoAnswer() throws IOException {
    activate(recordAt(addressOfNobody()));
    var key = new HostedKey.OfActivation(ID, sources.activations());
    JsonObject outage = Attempt.at(clocks.now().wallMs()).fields().with("pauseMs", 300_000);
    Files.writeString(attemptFile, outage.toString());
    service.answer = FakeService.sending("<html>");
    key.requestIf(key.read().orElseThrow(), last -> true, last -> last, Retries.HURRIED);
    assertEquals(300_000, attempt().number("pauseMs"));
    key.requestIf(key.read().orElseThrow(), last -> true, last -> last, Retries.FOR_LOST_SEAT);
    double pauseMs = attempt().number("pauseMs");
    assertTrue(pauseMs >= 8000 && pauseMs <= 10_000, "pause " + pauseMs);
  }

  @Test
  void asksForARefusedCallAfterTenSecondsAndKeepsThePause() throws IOException {
    desktop.controlWaitMs = 1000;
    activate(recordAt(hosting.at("tls://127.0.0.1")));
    JsonObject outage = Attempt.at(clocks.now().wallMs()).fields().with("pauseMs", 300_000);
    Files.writeString(attemptFile, outage.toString());
    service.answer = refusing("SALE_ENDED");
    assertFails("NO_SERVER", this::checkout);
    clocks.shiftWall(10_000);
    assertDenied("SALE_ENDED", "have ended");
    assertEquals(1, service.heads.size());
    assertEquals(300_000, attempt().number("pauseMs"));
  }

  @Test
  void keepsOnlyThePauseOfTheLastHour() throws IOException {
    activate(recordAt(addressOfNobody()));
    JsonObject outage = Attempt.at(clocks.now().wallMs()).fields().with("pauseMs", 300_000);
    Files.writeString(attemptFile, outage.toString());
    clocks.shiftWall(300_000);
    sources.activations().refresh();
    assertEquals(300_000, attempt().number("pauseMs"));
    clocks.shiftWall(3_600_001);
    sources.activations().refresh();
    assertFalse(attempt().has("pauseMs"));
  }

  @Test
  void asksAgainForTheKeyInTheVariableUnlessItWasRefused() {
    desktop.env.put("ACME_LICENSE_KEY", "KEY");
    restart();
    service.answer = FakeService.sending("<html>");
    assertFails("ACTIVATION_UNAVAILABLE", this::checkout);
    service.answer = refusing("NEEDS_CLERK");
    assertDenied("NO_SERVER", "The hosted seats of the key in ACME_LICENSE_KEY are paused. No.");
    service.answer = refusing("SALE_ENDED");
    assertFails("SALE_ENDED", this::checkout);
    assertFails("SALE_ENDED", this::checkout);
    assertEquals(3, service.heads.size());
  }

  @Test
  void takesAWaitingCallToTheCustomersOwnServersWithoutAProof() throws Exception {
    try (var own = new RefusingHosting(tls)) {
      activate(recordAt(hosting.at("tls://127.0.0.1")));
      service.answer = FakeService.sending(recordAt(own.at("tls://127.0.0.1")).without("access"));
      inThread(this::checkout);
      assertEquals("customer", hosting.visitors.take().hello().object("access").text("id"));
      assertFalse(own.visitors.take().hello().has("access"));
    }
  }

  @Test
  void doublesThePauseOfAnOutageForAllProcesses() throws IOException {
    desktop.controlWaitMs = 1;
    activate(recordAt(addressOfNobody()));
    for (double fullMs : List.of(10e3, 20e3, 40e3, 80e3, 160e3, 300e3, 300e3)) {
      for (int process = 0; process < 2; process++) {
        restart();
        assertDenied("NO_SERVER", "The hosted seats are unreachable.");
      }
      assertEquals(1, service.heads.size());
      service.heads.clear();
      double pauseMs = attempt().number("pauseMs");
      assertTrue(pauseMs >= 0.8 * fullMs && pauseMs <= fullMs, pauseMs + " for " + fullMs);
      clocks.shiftWall(pauseMs);
    }
    clocks.shiftWall(3_600_000);
    service.answer = refusing("SALE_ENDED");
    restart();
    assertDenied("SALE_ENDED", "have ended");
    assertTrue(attempt().number("pauseMs") <= 10_000);
  }

  @Test
  void waitsForNoRefreshIfAnotherSourceCanGrant() throws Exception {
    desktop.controlWaitMs = 1;
    Path license = file.resolveSibling("../other.lic").normalize();
    Files.writeString(license, recordOf(0).text("license"));
    desktop.env.put("ACME_LICENSE_SERVERS", license.toString());
    activate(recordAt(addressOfNobody()));
    service.answer = after(new CountDownLatch(1), refusing("SALE_ENDED"));
    assertEquals(Source.Kind.FILE, checkout().source().kind());
    service.nextHead();
    assertTrue(attempt().has("processId"));
  }

  /** Waits for a full local license, and polls once, after every pause and refresh time. */
  private void pollOnce() throws IOException {
    Path license = file.resolveSibling("../other.lic").normalize();
    Files.writeString(license, Signer.localLicense("\"count\":1").toString());
    desktop.env.put("ACME_LICENSE_SERVERS", license.toString());
    desktop.controlWaitMs = 1;
    restart();
    checkout();
    IntConsumer onQueued =
        position -> {
          service.heads.clear();
          clocks.advance(2 * Dates.DAY_MS);
        };
    var order = new SeatSource.Order(Desktop.COMPARE.wanted(), 1, onQueued, null);
    assertFails("WAIT_OVER", () -> sources.checkout(order));
    // Closing waits until a request in the background has saved its attempt.
    sources.close();
  }

  @Test
  void refreshesNoRecordInThePollOfAWaitingCheckout() throws IOException {
    activate(recordAt(addressOfNobody()));
    pollOnce();
    assertEquals(dayMs(0), attempt().number("atMs"));
    assertEquals(0, service.heads.size());
  }

  @Test
  void postsNoKeyInThePollOfAWaitingCheckout() throws IOException {
    desktop.env.put("ACME_LICENSE_KEY", "KEY");
    service.answer = refusing("NEEDS_CLERK");
    pollOnce();
    assertEquals(0, service.heads.size());
  }

  @Test
  void storesAndLogsNothingOfTheKeyInTheVariable() throws IOException {
    Path log = file.resolveSibling("../log").normalize();
    desktop.log = new Log(log.toString());
    desktop.env.put("ACME_LICENSE_KEY", " KEY-OF-THE-JOB\n");
    desktop.controlWaitMs = 1;
    service.answer = refusing("LICENSE_KEY_UNKNOWN");
    restart();
    assertDenied("LICENSE_KEY_UNKNOWN", "the key in ACME_LICENSE_KEY");
    JsonObject request = JsonParser.object(service.lastBody);
    assertEquals("KEY-OF-THE-JOB", request.text("key"));
    assertFalse(request.has("hostId"));
    service.answer = FakeService.sending(recordAt(addressOfNobody()));
    restart();
    String message = assertFails("NO_SERVER", this::checkout).getMessage();
    desktop.log.flush(10_000);
    String said = message + Files.readString(log);
    assertFalse(said.contains("KEY-OF-THE-JOB") || said.contains(SECRET), said);
    assertEquals(List.of(), sources.activations().current());
    assertEquals(0, file.getParent().toFile().list().length);
  }

  @Test
  void namesTheHostInTlsThroughAProxy() throws Exception {
    needsHostsFile();
    hosting.isProxy = true;
    desktop.env.put("https_proxy", hosting.at("http://127.0.0.1"));
    for (String host : List.of(HOST, "seats")) {
      activate(recordAt("tls://" + host + ":443"));
      service.answer = refusing("SALE_ENDED");
      assertFails("SALE_ENDED", this::checkout);
      sources.close();
      RefusingHosting.Visitor visitor =
          hosting.visitors.stream()
              .filter(one -> one.tunnel().startsWith("CONNECT " + host + ":443 "))
              .findFirst()
              .orElseThrow();
      assertEquals(List.of(host), visitor.tlsNames());
      assertTrue(visitor.tunnel().contains("\r\nUser-Agent: "));
    }
  }

  @Test
  void dialsDirectlyBesideASilentProxy() throws Exception {
    needsHostsFile();
    try (var proxy = new FakeService()) {
      proxy.answer = FakeService.HANGING;
      desktop.env.put("https_proxy", proxy.at("http://127.0.0.1"));
      activate(recordAt(hosting.at("tls://direct.test")));
      inThread(this::checkout);
      assertEquals(List.of("direct.test"), hosting.visitors.take().tlsNames());
      assertTrue(proxy.nextHead().startsWith("CONNECT direct.test:"));
    }
  }

  @Test
  void dialsDirectlyAfterAProxyThatInspectsTls() throws Exception {
    needsHostsFile();
    try (var proxy = new RefusingHosting(tls)) {
      proxy.isProxy = true;
      desktop.env.put("https_proxy", proxy.at("http://127.0.0.1"));
      activate(recordAt(hosting.at("tls://direct.test")));
      inThread(this::checkout);
      assertEquals("", hosting.visitors.take().tunnel());
    }
  }

  @Test
  void namesTheDomainToExemptFromInspection() {
    needsHostsFile();
    desktop.controlWaitMs = 1000;
    hosting.isProxy = true;
    desktop.env.put("https_proxy", hosting.at("http://127.0.0.1"));
    for (boolean isSilent : List.of(true, false)) {
      hosting.isSilent = isSilent;
      activate(recordAt("tls://" + HOST + ":443"));
      assertDenied("NO_SERVER", "exempt seats.test from inspection.");
    }
  }

  @Test
  void advisesAProxyIfNoAddressIsReached() {
    needsHostsFile();
    desktop.controlWaitMs = 1000;
    activate(recordAt("tls://" + HOST + ":443"));
    assertDenied("NO_SERVER", "set HTTPS_PROXY.");
  }
}
