package lic.client.internal.local;

import static lic.client.testing.Desktop.COMPARE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.LocalCount;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.runtime.RetakenSeat;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.site.Directories;
import lic.client.internal.site.Disk;
import lic.client.internal.time.Clocks;
import lic.client.testing.Desktop;
import lic.client.testing.Failures;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSourceTest {
  private static final double START_MS = Dates.startMs("2030-01-01");

  private final VirtualClocks clocks = new VirtualClocks(START_MS);
  private final Threads threads = new Threads();
  private final List<LocalSource> sources = new ArrayList<>();
  @TempDir Path directory;
  private Desktop desktop;
  private String terms = "\"count\":1,\"days\":30";

  @BeforeEach
  void makeDesktop() {
    desktop = new Desktop(directory);
  }

  private Seat checkout(Clocks time) {
    var source =
        new LocalSource(
            new LocalLicense(Signer.localLicense(terms)),
            new Source(Source.Kind.FILE),
            desktop.options(),
            time,
            threads,
            () -> {});
    sources.add(source);
    return source.checkout(COMPARE).get(0);
  }

  private StoreFile storeFile(Clocks time) {
    return new StoreFile(desktop.store, Directories.OF_PRODUCT, "acme ACME-1", time);
  }

  /** Closing does not wait for a slow disk, but a test must. */
  private static void checkin(Seat seat) throws InterruptedException {
    seat.close();
    assertTrue(((LocalSeat) seat).released.await(1, TimeUnit.MINUTES));
  }

  /** Renews the first client's seats in this thread. */
  private void renewFirst() {
    var other = new Claim.Wanted("other", null, null, null, null, 1, 1);
    Failures.assertFails(
        "UNKNOWN_FEATURE",
        () -> sources.get(0).checkout(new SeatSource.Order(List.of(other), 0, null, null)));
  }

  private static Clocks later(double ms) {
    return new VirtualClocks(START_MS + ms);
  }

  /** Looks at the seat, as a product does, and waits for its listener to hear of the end. */
  private static String awaitEnd(Seat seat) throws InterruptedException {
    var ended = new CountDownLatch(1);
    seat.onChange(
        state -> {
          if (state == Seat.State.ENDED) {
            ended.countDown();
          }
        });
    assertFalse(seat.holds());
    assertTrue(ended.await(1, TimeUnit.MINUTES));
    return seat.end().orElseThrow().code();
  }

  @AfterEach
  void endsItsThreads() {
    sources.forEach(LocalSource::beginClose);
    threads.join(Duration.ofMinutes(1));
    assertFalse(
        Thread.getAllStackTraces().keySet().stream()
            .anyMatch(thread -> thread.getName().equals("lic-local")));
  }

  @Test
  void losesItsSeatToAnotherClientDuringASleep() throws InterruptedException {
    Seat seat = checkout(clocks);
    Failures.assertFails("NO_SEATS", () -> checkout(later(72_999)));
    checkout(later(73_000));
    clocks.shiftWall(73_000);
    assertEquals("reclaimed", awaitEnd(seat));
  }

  @Test
  void takesOnlyTheSeatThatItNeedsFromTheLongestSilentHolder() throws InterruptedException {
    terms = "\"count\":3";
    Seat first = checkout(clocks);
    checkout(later(1000));
    checkout(later(3_600_000));
    assertEquals(3, storeFile(clocks).read().holders().names().size());
    checkout(later(3_600_000));
    assertEquals(3, storeFile(clocks).read().holders().names().size());
    clocks.shiftWall(3_600_000);
    assertEquals("reclaimed", awaitEnd(first));
  }

  @Test
  void keepsRetakingPastAnEndedTrialWhileServersAreDown() {
    var first = (LocalSeat) checkout(clocks);
    var attempts = new ArrayDeque<Consumer<LicenseException>>();
    var seat =
        new RetakenSeat(
            first,
            (afterMs, granted, failed) -> {
              attempts.add(failed);
              return () -> {};
            },
            source -> false,
            threads);
    first.end(new Seat.End("reclaimed", ""));
    for (String code : List.of("NO_SERVER", "UNKNOWN_FEATURE")) {
      assertEquals(Seat.State.LOST, seat.state());
      attempts
          .remove()
          .accept(
              new LicenseException(
                  "EXPIRED", "", Map.of("sources", List.of(Map.of("code", code)))));
    }
    assertEquals(Seat.State.ENDED, seat.state());
  }

  @Test
  void keepsAtMost64SilentHolders() {
    terms = "\"count\":\"uncounted\"";
    for (int at = 0; at < 66; at++) {
      checkout(later(at * 73_000));
    }
    assertEquals(64 + 1, storeFile(clocks).read().holders().names().size());
  }

  @Test
  void revivesNoTrialBehindItsLastSeat() throws InterruptedException {
    Seat seat = checkout(clocks);
    clocks.advance(29 * Dates.DAY_MS);
    renewFirst();
    clocks.advance(Dates.DAY_MS);
    assertEquals("expired", awaitEnd(seat));
    String message = Failures.assertFails("EXPIRED", () -> checkout(later(0))).getMessage();
    assertTrue(message.matches(".*2030-01-30.*2030-01-01.*host id.*"), message);
  }

  @Test
  void forgetsAWrongDate() throws InterruptedException {
    terms = "\"count\":1,\"expiresAt\":\"2030-12-16\"";
    checkin(checkout(clocks));
    Failures.assertFails("EXPIRED", () -> checkout(later(365 * Dates.DAY_MS)));
    assertTrue(checkout(clocks).holds());
  }

  @Test
  void movesATrialThatBeganUnderAWrongClock() throws InterruptedException {
    checkin(checkout(later(3 * Dates.DAY_MS)));
    assertEquals(Dates.instantIfEver(START_MS + 30 * Dates.DAY_MS), checkout(clocks).expiresAt());
  }

  @Test
  void refusesAClockBeforeTheIssue() {
    Failures.assertFails("CLOCK_SET_BACK", () -> checkout(new VirtualClocks(0)));
    assertFalse(Files.exists(desktop.store));
  }

  @Test
  void keepsASeatButGrantsNoTrialWhileTheStoreIsDamaged() throws IOException {
    Seat seat = checkout(clocks);
    Files.writeString(desktop.store, "damaged");
    Failures.assertFails("LICENSE_STORE_INVALID", () -> checkout(clocks));
    clocks.advance(60_000);
    renewFirst();
    assertTrue(seat.holds());
    assertEquals("damaged", Files.readString(desktop.store));
  }

  @Test
  void countsAPaidLicenseInMemory() throws IOException, InterruptedException {
    desktop.store = Files.createFile(directory.resolve("file")).resolve("store");
    assertTrue(
        Failures.assertFails("STORE_FAILED", () -> checkout(clocks))
            .getMessage()
            .contains("file is not a directory"));
    terms = "\"count\":1";
    Seat seat = checkout(clocks);
    Failures.assertFails("NO_SEATS", () -> checkout(clocks));
    checkin(seat);
    assertTrue(checkout(clocks).holds());
  }

  @Test
  void freesASeatWhoseCheckinTheFileHasMissed() throws IOException, InterruptedException {
    Seat seat = checkout(clocks);
    byte[] withSeat = Files.readAllBytes(desktop.store);
    Files.writeString(desktop.store, "damaged");
    checkin(seat);
    Files.write(desktop.store, withSeat);
    assertTrue(checkout(clocks).holds());
  }

  @Test
  void continuesASeatUnderANewEdition() {
    Seat seat = checkout(clocks);
    sources.get(0).replace(new LocalLicense(Signer.localLicense("\"count\":1")), seat.source());
    clocks.advance(31 * Dates.DAY_MS);
    renewFirst();
    assertTrue(seat.holds());
    assertEquals(Optional.empty(), seat.expiresAt());
  }

  @Test
  void checksInFromAnInterruptedThread() {
    Seat seat = checkout(clocks);
    Thread.currentThread().interrupt();
    seat.close();
    assertTrue(Thread.interrupted());
    assertTrue(checkout(clocks).holds());
  }

  @Test
  void countsASeatAgainstTheNextVersion() {
    var license = new LocalLicense(Signer.localLicense("\"count\":1"));
    var count = new LocalCount(license.from(START_MS), START_MS);
    count.count(JsonObject.EMPTY, new Claim.Takes("compare", "11", 1));
    Failures.assertFails("NO_SEATS", () -> count.take(JsonObject.EMPTY, COMPARE.wanted()));
  }

  @Test
  void waitsLongerForAWriterThatSyncsThanForOneThatHasNotWritten() throws IOException {
    Clocks racing =
        () -> {
          clocks.advance(1000);
          return clocks.now();
        };
    for (var patienceMs : Map.of("", 5000, "content", 20_000).entrySet()) {
      Files.writeString(directory.resolve(".store.draft.elsewhere-1.x"), patienceMs.getKey());
      double sinceMs = clocks.now().monotonicMs();
      Function<StoreRecords, Transaction> change =
          records -> {
            throw new LicenseException("ENTERED", "");
          };
      Failures.assertFails("ENTERED", () -> storeFile(racing).update(change));
      assertEquals(patienceMs.getValue() + 2000, clocks.now().monotonicMs() - sinceMs, 1000);
      assertEquals(List.of(), Disk.list(directory, name -> true));
    }
  }
}
