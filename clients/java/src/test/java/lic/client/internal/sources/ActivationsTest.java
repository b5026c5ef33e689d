package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import lic.client.Activation;
import lic.client.LicenseClient;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.runtime.Threads;
import lic.client.internal.site.Disk;
import lic.client.testing.Desktop;
import lic.client.testing.FakeService;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Activation among threads. The rules that all clients share are tested in labs/conformance. */
class ActivationsTest {
  private final VirtualClocks clocks = new VirtualClocks(dayMs(0));
  private final Threads threads = new Threads();
  private FakeService service;
  private Sources sources;
  private Path file;

  @BeforeEach
  void saveARecord(@TempDir Path home) throws IOException {
    service = new FakeService();
    var desktop = new Desktop(home);
    desktop.activation = URI.create(service.at("http://127.0.0.1"));
    sources = new Sources(desktop.options(), clocks, threads);
    file = home.resolve(".config/acme/licenses/activated-ACME-1.k1.json");
    Files.createDirectories(file.getParent());
    Files.writeString(file, recordOf(0).toString());
  }

  @AfterEach
  void close() throws IOException {
    sources.close();
    threads.join(Duration.ofMinutes(1));
    service.close();
  }

  private static double dayMs(int day) {
    return Dates.startMs("2030-01-01") + day * Dates.DAY_MS;
  }

  private static JsonObject recordOf(int day) {
    var license =
        Signer.localLicense("\"count\":9,\"expiresAt\":\"" + Dates.instant(dayMs(day + 30)) + "\"");
    license = Signer.changed(license, "issuedAt", Dates.instant(dayMs(day)).toString());
    return JsonObject.EMPTY
        .with("license", license.toString())
        .with("licenseId", "ACME-1")
        .with("keyId", "k1")
        .with("hostId", LicenseClient.hostId())
        .with("licensee", "Contoso")
        .with("token", "secret")
        .with("issuedAtMs", dayMs(day))
        .with("refreshAtMs", dayMs(day + 1))
        .with("urgentAtMs", dayMs(day + 20))
        .with("fileEndsAtMs", dayMs(day + 30));
  }

  private void goTo(int day) {
    service.answer = FakeService.sending(recordOf(day));
    clocks.shiftWall(dayMs(day) - clocks.now().wallMs());
  }

  private Seat checkout() {
    return sources.checkout(Desktop.COMPARE).get(0);
  }

  private <T> Future<T> inThread(Callable<T> call) {
    var task = new FutureTask<>(call);
    threads.start("caller", task);
    return task;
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
    refresher.close();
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
  void triesASpentFileAgainAfterTenSeconds() {
    goTo(35);
    service.answer = FakeService.sending("<html>");
    assertTrue(
        assertFails("EXPIRED", this::checkout).getMessage().contains("could not be refreshed"));
    goTo(35);
    clocks.advance(9999);
    assertFails("EXPIRED", this::checkout);
    clocks.advance(1);
    assertTrue(checkout().holds());
  }

  @Test
  void leavesNoThreadAndNoPauseWhenItIsClosed() throws Exception {
    goTo(2);
    service.answer = FakeService.HANGING;
    checkout();
    var refresh = inThread(() -> assertFails("CLOSED", sources.activations()::refresh));
    service.nextHead();
    service.nextHead();
    close();
    refresh.get();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().matches("lic-(refresh|post|disconnect)")) {
        thread.join(25_000);
        assertFalse(thread.isAlive(), thread.getName());
      }
    }
    assertEquals(List.of(file), Disk.list(file.getParent(), name -> true));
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
    sources.activations().deactivate(null);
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
