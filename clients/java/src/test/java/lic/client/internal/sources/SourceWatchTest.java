package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Holder;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.testing.Desktop;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceWatchTest {
  private static final Health AVAILABLE = new Health(Health.State.AVAILABLE);

  private final VirtualClocks clocks = new VirtualClocks(Dates.startMs("2030-01-01"));
  private final Threads threads = new Threads();
  private Desktop desktop;
  private Sources sources;
  private SourceWatch watch;

  @BeforeEach
  void shipATrial(@TempDir Path home) {
    desktop = new Desktop(home);
    desktop.trial =
        Signer.changed(Signer.localLicense("\"count\":1,\"days\":30"), "id", "TRIAL").toString();
  }

  @AfterEach
  void close() {
    if (sources != null) {
      sources.close();
    }
    threads.join(Duration.ofMinutes(1));
  }

  private void open() {
    sources = new Sources(desktop.options(), clocks, threads);
    watch = new SourceWatch(sources, threads);
  }

  private Health checked() {
    watch.check(Sources.Vendor.NOT_ASKED);
    return watch.current();
  }

  private Path install() {
    byte[] paid = Signer.localLicense("\"count\":1").toString().getBytes(StandardCharsets.UTF_8);
    return new Installer(desktop.options()).install(paid);
  }

  @Test
  void connectStartsNoTrial() {
    open();
    sources.connect();
    assertEquals(AVAILABLE, sources.health());
    assertFalse(Files.exists(desktop.store));
    sources.close();
    assertEquals(Health.State.CLOSED, sources.health().state());
  }

  @Test
  void aLocalLicenseIsAvailableUntilItExpiresOrIsRemoved() throws IOException {
    open();
    assertEquals(Health.State.CONNECTING, watch.current().state());
    sources.checkout(Desktop.COMPARE).get(0).close();
    assertEquals(AVAILABLE, checked());
    clocks.advance(31 * Dates.DAY_MS);
    assertEquals("EXPIRED", checked().error().orElseThrow().code());
    assertFails("EXPIRED", sources::connect);
    Path paid = install();
    assertEquals(AVAILABLE, checked());
    Files.delete(paid);
    assertFalse(checked().isReady());
  }

  @Test
  void aTrialDoesNotStandInForServersThatAreConnecting() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      desktop.env.put("LIC_SERVERS", "127.0.0.1:" + silent.getLocalPort());
      open();
      assertEquals(Health.State.CONNECTING, checked().state());
      assertFails("NO_SERVER", sources::connect);
      install();
      assertEquals(AVAILABLE, checked());
    }
  }

  @Test
  void hasTheBestStateOfItsSources() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      desktop.env.put("ACME_LICENSE_SERVERS", "127.0.0.1:" + silent.getLocalPort());
      desktop.env.put("LIC_SERVERS", "127.0.0.1:no-port");
      open();
      assertEquals(Health.State.CONNECTING, checked().state());
      Path paid = install();
      assertEquals(AVAILABLE, checked());
      Files.delete(paid);
      assertEquals(Health.State.CONNECTING, checked().state());
    }
  }

  @Test
  void prefersAvailableToReconnectingToConnectingToUnavailable() {
    var down = new Health(new LicenseException("NO_SERVER", "One source is down."));
    var ofAll = new LicenseException("NO_SERVER", "All sources are down.");
    var all = new ArrayList<>(List.of(down));
    assertEquals(down, SourceWatch.bestOf(all, null));
    assertEquals(new Health(ofAll), SourceWatch.bestOf(all, ofAll));
    for (Health better :
        List.of(
            new Health(Health.State.CONNECTING),
            new Health(Health.State.RECONNECTING),
            AVAILABLE)) {
      all.add(better);
      assertEquals(better, SourceWatch.bestOf(all, ofAll));
    }
  }

  @Test
  void withoutASourceItIsUnavailable() {
    desktop.trial = null;
    open();
    assertEquals("SERVERS_NOT_CONFIGURED", checked().error().orElseThrow().code());
  }

  @Test
  void aLocalSeatIgnoresItsHolderAndReportsItsWait() {
    open();
    Seat first = sources.checkout(Desktop.COMPARE).get(0);
    Claim.Wanted wanted = Desktop.COMPARE.wanted().get(0).withHolder(new Holder("bob", "x", "y"));
    var order =
        new SeatSource.Order(
            List.of(wanted),
            60_000,
            position -> {
              first.close();
              clocks.advance(1234);
            },
            null);
    Seat second = sources.checkout(order).get(0);
    assertTrue(second.holds());
    assertEquals(Duration.ZERO, first.waited());
    assertEquals(Duration.ofMillis(1234), second.waited());
  }
}
