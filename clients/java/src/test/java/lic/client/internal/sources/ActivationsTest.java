package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import lic.client.Activation;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.site.Disk;
import lic.client.testing.Desktop;
import lic.client.testing.FakeService;
import org.junit.jupiter.api.Test;

/** Activation among threads. The rules that all clients share are tested in labs/conformance. */
class ActivationsTest extends ActivatedDesktop {
  @Test
  void refreshesOnceForEachUserAndHour() throws IOException {
    goTo(2);
    service.answer = FakeService.sending("<html>");
    checkout();
    clocks.advance(3_599_999);
    restart().features();
    assertEquals(Optional.of("ACTIVATION_UNAVAILABLE"), activation().problem());
    assertEquals(1, service.heads.size());
    clocks.advance(1);
    service.answer = FakeService.sending(recordOf(2));
    assertEquals(Dates.instantIfEver(dayMs(32)), checkout().expiresAt());
    assertEquals(Set.of("atMs"), attempt().names());
    assertEquals(Optional.empty(), activation().problem());
  }

  @Test
  void ignoresAnAttemptThatIsDamagedOrInTheFuture() throws IOException {
    goTo(2);
    service.answer = FakeService.sending("<html>");
    for (String text : List.of("{", "{\"atMs\":\"1\"}", Attempt.at(dayMs(3)).fields().toString())) {
      Files.writeString(attemptFile, text);
      sources.features();
    }
    assertEquals(3, service.heads.size());
  }

  @Test
  void keepsTheHourInMemoryIfTheAttemptCannotBeWritten() throws IOException {
    Files.createDirectories(attemptFile.resolve("obstacle"));
    goTo(2);
    service.answer = FakeService.sending("<html>");
    sources.features();
    sources.features();
    assertEquals(1, service.heads.size());
    assertEquals(Optional.of("ACTIVATION_UNAVAILABLE"), activation().problem());
  }

  @Test
  void letsOnlyADeniedCallWaitLongerThanFiveSeconds() throws Exception {
    goTo(35);
    var answered = new CountDownLatch(1);
    service.answer = after(answered, service.answer);
    var seat = inThread(this::checkout);
    service.nextHead();
    clocks.advance(4999);
    assertEquals(Optional.empty(), activation().problem());
    clocks.advance(1);
    assertEquals(1, sources.features().size());
    assertEquals(Optional.of("ACTIVATION_UNAVAILABLE"), activation().problem());
    var later = inThread(this::checkout);
    answered.countDown();
    assertTrue(seat.get().holds() && later.get().holds());
    assertEquals(0, service.heads.size());
  }

  @Test
  void sharesOneRefreshBetweenClients() throws Exception {
    goTo(35);
    var all = Stream.generate(this::restart).limit(6).toList();
    for (var seats :
        all.stream().map(one -> inThread(() -> one.checkout(Desktop.COMPARE))).toList()) {
      assertTrue(seats.get().get(0).holds());
    }
    assertEquals(1, service.heads.size());
  }

  @Test
  void takesOverARequestThatHasRunForFortySeconds() throws Exception {
    goTo(35);
    JsonObject other = Attempt.at(dayMs(35)).fields().with("issuedAtMs", dayMs(0));
    Files.writeString(attemptFile, other.with("processId", "elsewhere-1").toString());
    assertEquals(1, sources.features().size());
    var seat = inThread(this::checkout);
    clocks.advance(40_000);
    assertTrue(seat.get().holds());
    assertEquals(dayMs(35) + 40_000, attempt().number("atMs"));
  }

  @Test
  void retakesASeatThatHasSleptPastItsFile() throws Exception {
    var seat = new Retakes(threads).checkout(sources, Desktop.COMPARE).get(0);
    var states = new LinkedBlockingQueue<Seat.State>();
    seat.watch(states::add);
    goTo(35);
    assertEquals(Seat.State.LOST, seat.state());
    assertEquals(Seat.State.LOST, states.take());
    assertEquals(Seat.State.HOLDING, states.take());
    goTo(70);
    clocks.advance(10_000);
    service.answer = refusing("SALE_ENDED");
    seat.state();
    assertEquals(Seat.State.LOST, states.take());
    assertEquals(Seat.State.ENDED, states.take());
    assertEquals("expired", seat.end().orElseThrow().code());
  }

  @Test
  void keepsRetakingWhileTheVendorIsUnreachable() throws Exception {
    var seat = new Retakes(threads).checkout(sources, Desktop.COMPARE).get(0);
    goTo(35);
    service.answer = FakeService.sending("<html>");
    seat.state();
    service.nextHead();
    // The thread either pauses before its next checkout, or has given up.
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      while (thread.getName().equals("lic-retake") && thread.isAlive() && !isSleeping(thread)) {
        thread.join(10);
      }
    }
    assertEquals(Seat.State.LOST, seat.state());
    seat.close();
  }

  private static boolean isSleeping(Thread thread) {
    return Stream.of(thread.getStackTrace()).anyMatch(at -> at.getMethodName().equals("sleep"));
  }

  @Test
  void sharesOneRefreshBetweenThreads() throws Exception {
    goTo(35);
    for (Future<Seat> seat : Stream.generate(() -> inThread(this::checkout)).limit(8).toList()) {
      assertEquals(Dates.instantIfEver(dayMs(65)), seat.get().expiresAt());
    }
    assertEquals(1, service.heads.size());
  }

  @Test
  void refreshesWithoutFurtherCalls() throws Exception {
    var refresher = new Refresher(sources.activations(), clocks, threads, 10);
    refresher.beforeCall();
    goTo(2);
    assertTrue(service.nextHead().startsWith("POST /v1/refresh "));
    refresher.beginClose().forEach(Runnable::run);
  }

  @Test
  void letsAnIdleHolderContinueUnderTheFileOfAnotherProcess() throws Exception {
    var seat = sources.checkout(Desktop.COMPARE).get(0);
    var states = new LinkedBlockingQueue<Seat.State>();
    seat.watch(states::add);
    Disk.replace(file, recordOf(25).toString(), "rw-------");
    goTo(31);
    while (seat.state() == Seat.State.LOST) {
      assertNotNull(states.poll(1, TimeUnit.MINUTES));
    }
    assertEquals(Seat.State.HOLDING, seat.state());
  }

  @Test
  void triesAnExpiredFileAgainAfterTenSeconds() {
    goTo(35);
    service.answer = FakeService.sending("<html>");
    assertDenied(
        "EXPIRED",
        "This machine's license file expired on 2030-01-30 UTC, and could not be refreshed. Go"
            + " online, and try again. The vendor's service at ");
    goTo(35);
    clocks.advance(9999);
    assertFails("EXPIRED", this::checkout);
    clocks.advance(1);
    assertTrue(checkout().holds());
  }

  @Test
  void leavesNoThreadAndNoRunningAttemptWhenItIsClosed() throws Exception {
    goTo(2);
    service.answer = FakeService.HANGING;
    var seat = inThread(() -> assertFails("CLOSED", this::checkout));
    var refresh = inThread(() -> assertFails("CLOSED", sources.activations()::refresh));
    service.nextHead();
    service.nextHead();
    close();
    assertEquals(Set.of("atMs", "issuedAtMs"), attempt().names());
    seat.get();
    refresh.get();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().matches("lic-(refresh|post|disconnect)")) {
        thread.join(25_000);
        assertFalse(thread.isAlive(), thread.getName());
      }
    }
    assertEquals(Set.of(file, attemptFile), Set.copyOf(Disk.list(file.getParent(), name -> true)));
  }

  @Test
  void cancelsACheckoutThatWaitsForARefresh() {
    goTo(35);
    service.answer = FakeService.HANGING;
    Thread.currentThread().interrupt();
    assertFails("CANCELLED", this::checkout);
    assertTrue(Thread.interrupted());
  }

  @Test
  void letsNoLateRefreshUndoADeactivation() throws Exception {
    var released = new CountDownLatch(1);
    service.answer =
        client -> {
          released.await();
          FakeService.sending(recordOf(0)).to(client);
        };
    var refresh = inThread(sources.activations()::refresh);
    service.nextHead();
    service.answer = FakeService.sending("{\"isReleased\":true}");
    sources.activations().deactivate("ACME-1");
    released.countDown();
    assertEquals(List.of(), refresh.get());
    assertEquals(List.of(), Disk.list(file.getParent(), name -> true));
  }

  @Test
  void letsNoDamagedRecordBreakACall() throws IOException {
    var random = new Random(1);
    JsonObject fields = recordOf(0).with("paidUntilMs", dayMs(365));
    List<String> names = List.copyOf(fields.names());
    List<Object> values =
        List.of(true, -1, 0.5, 1e300, 4e15, "", "../x", "host:", "x".repeat(1025), List.of());
    var results = new HashSet<List<String>>();
    for (int run = 0; run < 200; run++) {
      String name = names.get(random.nextInt(names.size()));
      String text = fields.with(name, values.get(random.nextInt(values.size()))).toString();
      Files.writeString(
          file, text.substring(0, Math.min(text.length(), random.nextInt(4 * text.length()))));
      results.add(sources.activations().current().stream().map(Activation::licenseId).toList());
    }
    assertEquals(Set.of(List.of(), List.of("ACME-1")), results);
  }
}
