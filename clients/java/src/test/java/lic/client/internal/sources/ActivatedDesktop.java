package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import lic.client.Activation;
import lic.client.LicenseClient;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.license.Dates;
import lic.client.internal.runtime.Threads;
import lic.client.testing.Desktop;
import lic.client.testing.FakeService;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A desktop that was activated on day 0, and its vendor's service. */
abstract class ActivatedDesktop {
  final VirtualClocks clocks = new VirtualClocks(dayMs(0));
  final Threads threads = new Threads();
  FakeService service;
  Sources sources;
  Path file;
  Path attemptFile;
  Desktop desktop;
  private final List<Sources> clients = new ArrayList<>();

  @BeforeEach
  void saveARecord(@TempDir Path home) throws IOException {
    service = new FakeService();
    desktop = new Desktop(home);
    desktop.activation = URI.create(service.at("http://127.0.0.1"));
    restart();
    file = home.resolve(".config/acme/licenses/activated-ACME-1.k1.json");
    attemptFile =
        file.resolveSibling("activated-ACME-1." + desktop.vendor.keys().get(0).id() + ".attempt");
    Files.createDirectories(file.getParent());
    Files.writeString(file, recordOf(0).toString());
  }

  @AfterEach
  void close() throws IOException {
    clients.forEach(Sources::close);
    threads.join(Duration.ofMinutes(1));
    service.close();
  }

  static double dayMs(int day) {
    return Dates.startMs("2030-01-01") + day * Dates.DAY_MS;
  }

  static JsonObject recordOf(int day) {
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

  void goTo(int day) {
    service.answer = FakeService.sending(recordOf(day));
    clocks.shiftWall(dayMs(day) - clocks.now().wallMs());
  }

  Seat checkout() {
    return sources.checkout(Desktop.COMPARE).get(0);
  }

  <T> Future<T> inThread(Callable<T> call) {
    var task = new FutureTask<>(call);
    threads.start("caller", task);
    return task;
  }

  /** Makes a client that shares only the files with the earlier ones. */
  Sources restart() {
    sources = new Sources(desktop.options(), clocks, threads);
    clients.add(sources);
    return sources;
  }

  Activation activation() {
    return sources.activations().current().get(0);
  }

  JsonObject attempt() throws IOException {
    return JsonParser.object(Files.readString(attemptFile));
  }

  void assertDenied(String code, String part) {
    String message = assertFails(code, this::checkout).getMessage();
    assertTrue(message.contains(part), message);
  }

  static FakeService.Answer refusing(String code) {
    String body = "{\"error\":{\"code\":\"" + code + "\",\"message\":\"No.\"}}";
    return client -> FakeService.write(client, "HTTP/1.1 403 Forbidden\r\n\r\n" + body);
  }

  static FakeService.Answer after(CountDownLatch latch, FakeService.Answer answer) {
    return client -> {
      latch.await();
      answer.to(client);
    };
  }
}
