package lic.client.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.LocalCount;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.runtime.Disk;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;
import lic.client.testing.Failures;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSourceTest {
  private static final SeatSource.Order COMPARE =
      new SeatSource.Order(
          List.of(new Claim.Wanted("compare", null, null, null, null, 1, 1)), 0, null, null);
  private static final double START_MS = Dates.startMs("2030-01-01");

  private final VirtualClocks clocks = new VirtualClocks(START_MS);
  private final Threads threads = new Threads();
  private final List<LocalSource> sources = new ArrayList<>();
  @TempDir Path directory;

  private Seat checkout(Clocks time) {
    var license = new LocalLicense(Signer.localLicense("\"count\":1,\"days\":30"));
    JsonObject who = JsonObject.EMPTY.with("user", "ann").with("host", "desk");
    var source =
        new LocalSource(
            license, new Source(Source.Kind.TRIAL), directory.resolve("store"), who, time, threads);
    sources.add(source);
    return source.checkout(COMPARE).get(0);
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
    sources.forEach(LocalSource::close);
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
  void endsATrialForGood() throws InterruptedException {
    Seat seat = checkout(clocks);
    clocks.advance(30 * Dates.DAY_MS);
    assertEquals("expired", awaitEnd(seat));
    Failures.assertFails("EXPIRED", () -> checkout(later(0)));
  }

  @Test
  void refusesAClockThatWasSetBack() {
    checkout(later(2 * Dates.DAY_MS)).close();
    Failures.assertFails("CLOCK_SET_BACK", () -> checkout(clocks));
  }

  @Test
  void isLostWhileTheStoreIsDamaged() throws IOException, InterruptedException {
    Seat seat = checkout(clocks);
    Path store = directory.resolve("store");
    byte[] intact = Files.readAllBytes(store);
    Files.writeString(store, "damaged");
    clocks.advance(59_999);
    assertTrue(seat.holds());
    clocks.advance(1);
    assertEquals(Seat.State.LOST, seat.state());
    var lostAndHeld = new CountDownLatch(2);
    seat.onChange(state -> lostAndHeld.countDown());
    Files.move(
        Files.write(directory.resolve("copy"), intact), store, StandardCopyOption.ATOMIC_MOVE);
    assertTrue(lostAndHeld.await(1, TimeUnit.MINUTES));
    assertTrue(seat.holds());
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
  void breaksTheLockOfAStalledWriterAfterFiveSeconds() throws IOException {
    Files.createFile(directory.resolve(".store.draft.elsewhere-1.x"));
    var store = new StoreFile(directory.resolve("store"), "acme T-1", clocks);
    Function<StoreRecords, Transaction> change =
        records -> {
          throw new LicenseException("ENTERED", "");
        };
    for (double ms : new double[] {4999, 1}) {
      Failures.assertFails("STORE_IN_USE", () -> store.update(change, 0));
      clocks.advance(ms);
    }
    Failures.assertFails("ENTERED", () -> store.update(change, 0));
    assertEquals(List.of(), Disk.list(directory, name -> true));
  }
}
