package lic.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import lic.client.testing.Failures;
import lic.client.testing.Signer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LicenseFilesTest {
  private static final Request COMPARE = Request.of("compare");
  private static final String SINGLE = Signer.localLicense("\"count\":1").toString();

  @TempDir Path directory;

  private LicenseClient open(byte[] license) throws IOException {
    Files.write(directory.resolve("a.lic"), license);
    return LicenseClient.builder("acme", Signer.VENDOR.key())
        .servers(directory.toString())
        .localLicenses(true)
        .retake(true)
        .licenseStore(directory.resolve("store"))
        .build();
  }

  private String refusal(String code, String license) throws IOException {
    try (LicenseClient client = open(license.getBytes(StandardCharsets.UTF_8))) {
      return Failures.assertFails(code, () -> client.checkout(COMPARE)).getMessage();
    }
  }

  @Test
  void namesAnUnsupportedTerm() throws IOException {
    String license = Signer.localLicense("\"count\":1,\"overdraft\":1").toString();
    assertTrue(
        refusal("LICENSE_TERM_UNSUPPORTED", license)
            .contains("\"compare\" has the term \"overdraft\""));
  }

  @Test
  void limitsFilesAndDirectories() throws IOException {
    refusal("LICENSE_INVALID", "");
    refusal("LICENSE_UNREADABLE", SINGLE + " ".repeat(1_250_000));
    for (int at = 0; at < 256; at++) {
      Files.createFile(directory.resolve(at + ".lic"));
    }
    refusal("LICENSE_UNREADABLE", SINGLE);
  }

  @Test
  void endsAWaitWithoutServers() throws IOException {
    try (LicenseClient client = open(SINGLE.getBytes(StandardCharsets.UTF_16))) {
      Seat seat = client.checkout(COMPARE);
      Failures.assertFails("SERVERS_NOT_CONFIGURED", () -> client.consume(COMPARE));
      Failures.assertFails(
          "WAIT_OVER", () -> client.checkout(COMPARE.waitFor(Duration.ofMillis(1))));
      Request patient = COMPARE.waitFor(Duration.ofHours(1));
      Failures.assertFails(
          "CANCELLED",
          () -> client.checkout(patient.onQueued(position -> Thread.currentThread().interrupt())));
      assertTrue(Thread.interrupted());
      Runnable close = client::close;
      Failures.assertFails(
          "CLOSED", () -> client.checkout(patient.onQueued(position -> close.run())));
      assertEquals(Optional.of(Seat.End.CHECKED_IN), seat.end());
    }
  }
}
