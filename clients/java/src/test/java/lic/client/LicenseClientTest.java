package lic.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Holder;
import lic.client.testing.Failures;
import lic.client.testing.Signer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class LicenseClientTest {
  private static final Request COMPARE = Request.of("compare");

  private static LicenseClientBuilder builder() {
    return LicenseClient.builder("acme", Signer.VENDOR.key() + "\n");
  }

  /**
   * Begins a checkout at a server that accepts the connection and stays silent. Returns its error
   * after {@code end}.
   */
  private static String pendingCheckout(BiConsumer<LicenseClient, Thread> end) throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var client =
            builder()
                .servers("127.0.0.1:" + server.getLocalPort())
                .controlWait(Duration.ofHours(1))
                .build()) {
      var outcome = new CompletableFuture<String>();
      var caller =
          new Thread(
              () ->
                  outcome.completeAsync(
                      () ->
                          assertThrows(LicenseException.class, () -> client.checkout(COMPARE))
                                  .code()
                              + " "
                              + Thread.interrupted(),
                      Runnable::run));
      caller.start();
      try (Socket accepted = server.accept()) {
        assertNotEquals(-1, accepted.getInputStream().read());
        List<Thread> threads =
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("lic-"))
                .toList();
        assertTrue(!threads.isEmpty() && threads.stream().allMatch(Thread::isDaemon));
        end.accept(client, caller);
        return outcome.join();
      }
    }
  }

  @Test
  void anInterruptCancelsACallAndStaysSet() throws IOException {
    assertEquals("CANCELLED true", pendingCheckout((client, caller) -> caller.interrupt()));
  }

  @Test
  void closingFailsPendingCallsAndEndsAllThreads() throws IOException, InterruptedException {
    assertEquals("CLOSED false", pendingCheckout((client, caller) -> client.close()));
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().matches("lic-(client|reader|writer)")) {
        thread.join(60_000);
        assertFalse(thread.isAlive(), thread.getName());
      }
    }
  }

  @Test
  void refusesCallsAfterItIsClosed() {
    LicenseClient client = builder().build();
    client.close();
    client.close();
    Failures.assertFails("CLOSED", () -> client.checkout(COMPARE));
    Failures.assertFails("CLOSED", client::connect);
    assertEquals(new Health(Health.State.CLOSED), client.health());
  }

  @Test
  void theHolderOfOneRequestAppliesToAllFeatures() {
    String label = "x".repeat(Arguments.LABEL_CHARS_MAX);
    Request first = COMPARE.user("bob").label(label).version("12.0").count(2);
    var order = Request.orderOfAll(first, Request.of("merge").project("apollo").label(""));
    var holder = new Holder("bob", "apollo", label);
    assertEquals(
        List.of(holder, holder), order.wanted().stream().map(Claim.Wanted::holder).toList());
  }

  @Test
  void refusesWrongArgumentsAtOnce() {
    Request[] tooMany =
        IntStream.rangeClosed(0, Arguments.FEATURES_MAX)
            .mapToObj(at -> Request.of("f" + at))
            .toArray(Request[]::new);
    try (LicenseClient client = builder().build()) {
      List<Executable> mistakes =
          List.of(
              () -> LicenseClient.builder("acme"),
              () -> LicenseClient.builder("acme", "vendor.pub"),
              () -> LicenseClient.builder("acme", Signer.VENDOR.key().substring(0, 40)),
              () -> LicenseClient.builder("../acme", Signer.VENDOR.key()),
              () -> builder().servers(),
              () -> builder().user(""),
              () -> builder().proxy("https://proxy:3128"),
              () -> builder().proxy("http://ann:pw@proxy:3128/path"),
              () -> client.checkoutAll(COMPARE.orBorrowed(Path.of("unused"))),
              () -> builder().booking("short"),
              () -> builder().revokedServerKeys("ed25519:9jjZsEmT"),
              () -> Request.of(null),
              () -> Request.of("x".repeat(Arguments.NAME_CHARS_MAX + 1)),
              () -> COMPARE.user(""),
              () -> COMPARE.user(null),
              () -> COMPARE.project("x".repeat(Arguments.NAME_CHARS_MAX + 1)),
              () -> COMPARE.label("x".repeat(Arguments.LABEL_CHARS_MAX + 1)),
              () -> client.checkoutAll(COMPARE.user("ann"), Request.of("merge").user("bob")),
              () -> client.borrow(COMPARE.user("bob"), Duration.ofHours(1), Path.of("unused")),
              () -> COMPARE.count(0),
              () -> COMPARE.count(8, 2),
              () -> COMPARE.count(1_000_001),
              () -> COMPARE.version("v12"),
              () -> COMPARE.releasedAt(LocalDate.MAX),
              () -> COMPARE.waitFor(Arguments.WAIT_MAX.plusMillis(1)),
              () -> client.checkoutAll(tooMany),
              () -> client.checkoutAll(COMPARE, COMPARE),
              () -> client.consume(COMPARE.waitFor(Duration.ofSeconds(1))),
              () -> client.borrow(COMPARE, Arguments.BORROW_MAX.plusDays(1), Path.of("unused")));
      mistakes.forEach(mistake -> Failures.assertFails("INVALID_ARGUMENT", mistake));
    }
  }
}
