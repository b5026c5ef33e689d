package lic.client.internal.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import lic.client.LicenseException;
import lic.client.LicensedFeature;
import lic.client.Seat;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.testing.Desktop;
import lic.client.testing.Failures;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourcesTest {
  private static final JsonObject PAID = Signer.localLicense("\"count\":1");

  private final VirtualClocks clocks = new VirtualClocks(Dates.startMs("2030-01-01"));
  private final Threads threads = new Threads();
  private final List<Sources> opened = new ArrayList<>();
  @TempDir Path home;
  private Desktop desktop;

  @BeforeEach
  void shipATrial() {
    desktop = new Desktop(home);
    desktop.trial =
        Signer.changed(Signer.localLicense("\"count\":9,\"days\":30"), "id", "TRIAL").toString();
  }

  @AfterEach
  void close() {
    opened.forEach(Sources::close);
    threads.join(Duration.ofMinutes(1));
  }

  private Sources open() {
    var sources = new Sources(desktop.options(), clocks, threads);
    opened.add(sources);
    return sources;
  }

  private static Seat checkout(Sources sources) {
    return sources.checkout(Desktop.COMPARE).get(0);
  }

  private Path install(Object text) {
    return new Installer(desktop.options())
        .install(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void noticesAPurchaseAndItsRemoval() throws IOException {
    Sources sources = open();
    assertEquals("TRIAL", checkout(sources).licenseId());
    Path path = install("Dear Ann,\n" + PAID + "\nBest regards");
    assertEquals(home.resolve(".config/acme/licenses/installed-ACME-1.lic"), path);
    assertEquals(
        List.of("ACME-1"), sources.features().stream().map(LicensedFeature::licenseId).toList());
    Seat paid = checkout(sources);
    assertEquals(Optional.of(path), paid.source().path());
    Failures.assertFails("NO_SEATS", () -> checkout(sources));
    Files.delete(path);
    assertEquals("TRIAL", checkout(sources).licenseId());
    assertTrue(paid.holds());
  }

  @Test
  void installsAllOrNothingAndKeepsALaterEdition() throws IOException {
    Failures.assertFails(
        "EXPIRED",
        () ->
            install(PAID + "\n" + Signer.localLicense("\"count\":1,\"expiresAt\":\"2020-02-01\"")));
    Failures.assertFails(
        "LICENSE_SIGNATURE", () -> install(Signer.changed(PAID, "vendor", "globex")));
    Failures.assertFails(
        "LICENSE_INVALID", () -> install(PAID + " ".repeat(LicenseChecks.FILE_BYTES_MAX)));
    assertFalse(Files.exists(home.resolve(".config")));
    JsonObject renewed = Signer.changed(PAID, "issuedAt", "2021-01-01T00:00:00Z");
    install(renewed);
    assertEquals(renewed + "\n", Files.readString(install(PAID)));
    assertTrue(
        install(Signer.changed(PAID, "id", "../\u00e4")).endsWith("installed-..%2F%C3%A4.lic"));
  }

  @Test
  void startsTheTrialBesideAnotherVendorButOnlyContinuesItBesideDamage() throws IOException {
    Path general =
        Files.writeString(home.resolve("general.lic"), PAID.with("licensee", "changed").toString());
    desktop.env.put("LIC_SERVERS", general.toString());
    Failures.assertFails("LICENSE_SIGNATURE", () -> checkout(open()));
    Files.writeString(general, PAID.with("vendor", "globex").toString());
    assertEquals("TRIAL", checkout(open()).licenseId());
    Files.delete(general);
    assertEquals("TRIAL", checkout(open()).licenseId());
    desktop.env.put("ACME_LICENSE_SERVERS", general.toString());
    Failures.assertFails("LICENSE_UNREADABLE", () -> checkout(open()));
  }

  @Test
  void usesTheFallbackBesideGeneralSettingsOnly() throws IOException {
    desktop.fallback =
        Desktop.setting(Files.writeString(home.resolve("a.lic"), PAID.toString()).toString());
    desktop.env.put("LIC_SERVERS", "lic1:99999");
    assertEquals("ACME-1", checkout(open()).licenseId());
    desktop.env.put("ACME_LICENSE_SERVERS", home + "/missing.lic");
    Failures.assertFails("ADDRESS_INVALID", () -> checkout(open()));
  }

  @Test
  void asksServersWithAnOutageLastForAMinute() {
    var servers =
        new FixedServers(List.of(), "LIC_SERVERS", null, desktop.options(), clocks, threads);
    var file = new FailedSource(new Source(Source.Kind.FILE), null, TrialUse.NEVER);
    var asked = new StringJoiner(" ");
    for (double ms : new double[] {0, 59_999, 60_000}) {
      clocks.advance(ms);
      var round =
          new Round<Void>() {
            @Override
            Void call(SeatSource source) {
              asked.add(source.name().toString());
              throw new LicenseException("NO_SERVER", "Down.");
            }
          };
      round.run(new SourceList.Plan(List.of(servers, file), List.of()), true);
      assertEquals(
          "Down. The addresses are from LIC_SERVERS.",
          round.failures().get(0).error().getMessage());
    }
    assertEquals("server file file server server file", asked.toString());
  }
}
