package lic.client.internal.borrow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import lic.client.ClockDifference;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.runtime.Threads;
import lic.client.testing.Failures;
import lic.client.testing.Repository;
import lic.client.testing.Samples;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class BorrowTest implements Borrowing.Issuer {
  private static final Claim.Wanted COMPARE =
      new Claim.Wanted("compare", null, null, null, null, 1, 1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final VirtualClocks clocks = new VirtualClocks(Dates.startMs("2030-01-01"));
  private final List<String> requests = new ArrayList<>();
  private final Threads threads = new Threads();
  @TempDir Path directory;
  private String returnTerms = "";
  private LicenseException borrowError;
  private LicenseException returnError;
  private LicenseException statusError;
  private String name = "compare.borrow";
  private long aheadMs;

  @Override
  public OptionalDouble timeMs() {
    if (statusError != null) {
      throw statusError;
    }
    return OptionalDouble.of(clocks.now().wallMs() - aheadMs);
  }

  @Override
  public String borrow(String id, Claim.Wanted wanted, JsonObject ends) {
    requests.add("borrow " + id);
    if (borrowError != null) {
      throw borrowError;
    }
    double nowMs = clocks.now().wallMs() - aheadMs;
    JsonObject license =
        Signer.license(
            "\"count\":2,\"borrow\":{\"longestSeconds\":36000,\"countMax\":1" + returnTerms + "}");
    JsonObject token =
        wanted
            .toJson()
            .with("licBorrow", 1)
            .with("borrow", id)
            .with("version", "12.0")
            .with("host", "desk")
            .with("sinceMs", nowMs)
            .with("untilMs", ends.number("atMs", nowMs + ends.number("inMs", 0)))
            .with("licenses", List.of(license.toString()))
            .with("server", Signer.SERVER.key());
    return token.with("signature", Signer.SERVER.sign(JsonWriter.canonical(token))).toString();
  }

  @Override
  public void giveBack(String id, String server) {
    requests.add("return " + id);
    Failures.assertFails("BORROW_UNKNOWN", this::open);
    if (returnError != null) {
      throw returnError;
    }
  }

  private Path file() {
    return directory.resolve("new").resolve(name);
  }

  private void setClockAhead(Duration ahead) {
    clocks.shiftWall(ahead.toMillis() - aheadMs);
    aheadMs = ahead.toMillis();
  }

  /**
   * With the longest name, the file can be read and removed, but has no room for a draft's name.
   */
  private void makeUnwritable() throws IOException {
    Path before = file();
    name = "x".repeat(255);
    Files.move(before, file());
  }

  private Borrowing borrowing() {
    return new Borrowing(file(), this, Signer.vendor(), "desk", clocks);
  }

  private Seat open() {
    return BorrowedSeat.open(file(), COMPARE, Signer.vendor(), "desk", clocks, threads);
  }

  private static LicenseException notReturnable(double untilMs) {
    return new LicenseException(
        "REFUSED",
        "No returns are left.",
        Map.of(
            "reason",
            "BORROW_NOT_RETURNABLE",
            "feature",
            "compare",
            "count",
            1L,
            "untilMs",
            untilMs,
            "atMs",
            0L));
  }

  @AfterEach
  void awaitWrites() {
    threads.join(Duration.ofMinutes(1));
  }

  @TestFactory
  Stream<DynamicTest> decidesAsTheTokenVectorsSay() {
    return Repository.testEach(
        "packages/protocol/conversations/borrow-tokens.json",
        one -> {
          BorrowFile.at(file()).save(new StoredBorrow.Usable(one.text("token"), 0));
          var vendor =
              new Vendor(List.of(VerifyingKey.parse(one.text("vendorKey"))), Set.of(), Set.of());
          var wanted =
              new Claim.Wanted(
                  one.text("feature"), one.text("version", null), null, null, null, 1, 1);
          Supplier<Seat> open =
              () ->
                  BorrowedSeat.open(
                      file(),
                      wanted,
                      vendor,
                      one.text("host"),
                      new VirtualClocks(one.number("nowMs")),
                      threads);
          if (one.has("error")) {
            Failures.assertFails(one.text("error"), open::get);
          } else {
            try (Seat seat = open.get()) {
              assertTrue(seat.holds());
            }
          }
        });
  }

  @Test
  void keepsTheFileForItsOwnerAndOneBorrow() throws IOException {
    borrowing().borrow("a", COMPARE, HOUR);
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
    Failures.assertFails("BORROW_EXISTS", () -> borrowing().borrow("b", COMPARE, HOUR));
  }

  @Test
  void returnsAnUnansweredRequestBeforeItBorrowsAgain() {
    borrowError = new LicenseException("NO_SERVER", "");
    Failures.assertFails("NO_SERVER", () -> borrowing().borrow("a", COMPARE, HOUR));
    borrowError = null;
    borrowing().borrow("b", COMPARE, HOUR);
    assertEquals(List.of("borrow a", "return a", "borrow b"), requests);
  }

  @Test
  void fetchesAnUnansweredBorrowThatMayNotBeReturned() {
    BorrowFile.at(file()).save(new StoredBorrow.Pending("a"));
    double untilMs = clocks.now().wallMs() + 1000;
    returnError = notReturnable(untilMs);
    assertEquals(Dates.instant(untilMs), borrowing().borrow("b", COMPARE, HOUR).until());
    assertEquals(List.of("return a", "borrow a"), requests);
  }

  @Test
  void staysDisabledUntilTheServersDecideAboutItsReturn() {
    borrowing().borrow("a", COMPARE, HOUR);
    Seat seat = open();
    returnError = new LicenseException("NO_SERVER", "");
    Failures.assertFails("NO_SERVER", borrowing()::giveBack);
    assertFalse(seat.holds());
    seat.close();
    Failures.assertFails("BORROW_UNKNOWN", this::open);
    returnError = notReturnable(0);
    Failures.assertFails("BORROW_NOT_RETURNABLE", borrowing()::giveBack);
    open().close();
    returnError = null;
    borrowing().giveBack();
    assertFalse(Files.exists(file()));
  }

  @Test
  void refusesAForbiddenReturnWithoutAServer() {
    returnTerms = ",\"returnsMax\":0";
    borrowing().borrow("a", COMPARE, HOUR);
    Failures.assertFails("BORROW_NOT_RETURNABLE", borrowing()::giveBack);
    setClockAhead(Duration.ofDays(365));
    Failures.assertFails("BORROW_NOT_RETURNABLE", borrowing()::giveBack);
    assertEquals(List.of("borrow a"), requests);
  }

  @Test
  void takesNoSeatIfTheClockCostsMoreThanATenth() {
    setClockAhead(HOUR.plusMillis(1));
    LicenseException error =
        Failures.assertFails(
            "CLOCK_AHEAD", () -> borrowing().borrow("a", COMPARE, Duration.ofHours(10)));
    assertTrue(error.getMessage().contains("1 h 0 min ahead"));
    assertEquals(List.of(), requests);
    assertFalse(Files.exists(file()));
  }

  @Test
  void reportsADifferenceAboveTenMinutesWithTheTimeLeft() {
    for (var expected :
        List.of(
            new ClockDifference(HOUR, Duration.ofHours(9)),
            new ClockDifference(Duration.ofDays(-1), Duration.ofHours(10)))) {
      setClockAhead(expected.ahead());
      assertEquals(
          Optional.of(expected),
          borrowing().borrow("a", COMPARE, Duration.ofHours(10)).wrongClock());
      borrowing().giveBack();
    }
    setClockAhead(Duration.ofMinutes(10));
    assertEquals(Optional.empty(), borrowing().borrow("a", COMPARE, HOUR).wrongClock());
  }

  @Test
  void borrowsFromAServerThatRefusesToTellItsTime() {
    statusError = new LicenseException("REFUSED", "");
    borrowing().borrow("a", COMPARE, HOUR);
    open().close();
  }

  @Test
  void survivesAClockThatIsAYearAhead() {
    borrowing().borrow("a", COMPARE, HOUR);
    setClockAhead(Duration.ofDays(365));
    assertTrue(
        Failures.assertFails("BORROW_OVER", this::open)
            .getMessage()
            .contains("2031-01-01 UTC. Either the borrow has expired, or the clock is wrong."));
    Failures.assertFails("CLOCK_AHEAD", () -> borrowing().borrow("b", COMPARE, HOUR));
    setClockAhead(Duration.ZERO);
    open().close();
  }

  @Test
  void opensAndExpiresIfItsFileCannotBeWritten() throws IOException {
    borrowing().borrow("a", COMPARE, HOUR);
    makeUnwritable();
    try (Seat seat = open()) {
      assertTrue(seat.holds());
      clocks.advance(HOUR.toMillis());
      assertFalse(seat.holds());
    }
    Failures.assertFails("BORROW_OVER", this::open);
  }

  @Test
  void returnsButDoesNotBorrowIfItsFileCannotBeWritten() throws IOException {
    borrowing().borrow("a", COMPARE, HOUR);
    makeUnwritable();
    statusError = new LicenseException("NO_SERVER", "");
    Failures.assertFails("NO_SERVER", borrowing()::giveBack);
    try (Seat seat = open()) {
      statusError = null;
      borrowing().giveBack();
      assertFalse(seat.holds());
    }
    Failures.assertFails("STORE_FAILED", () -> borrowing().borrow("b", COMPARE, HOUR));
    assertEquals(List.of("borrow a", "return a"), requests);
  }

  @Test
  void staysUsableIfItsReturnIsRefusedOnAFullDisk() throws IOException {
    borrowing().borrow("a", COMPARE, HOUR);
    returnError = new LicenseException("NO_SERVER", "");
    Failures.assertFails("NO_SERVER", borrowing()::giveBack);
    makeUnwritable();
    // The file first has the record of a return, and then the borrow.
    for (int round = 0; round < 2; round++) {
      returnError = new LicenseException("NO_SERVER", "");
      Failures.assertFails("NO_SERVER", borrowing()::giveBack);
      returnError = notReturnable(0);
      Failures.assertFails("BORROW_NOT_RETURNABLE", borrowing()::giveBack);
      open().close();
    }
  }

  @Test
  void replacesADamagedFileOnlyIfItIsEmptyOrOver() throws IOException {
    borrowing().borrow("a", COMPARE, HOUR);
    String whole = Files.readString(file());
    for (String damaged : List.of(whole.substring(0, 100), whole.replace("desk", "disk"))) {
      Files.writeString(file(), damaged);
      Failures.assertFails("BORROW_INVALID", () -> borrowing().borrow("b", COMPARE, HOUR));
      assertEquals(damaged, Files.readString(file()));
    }
    clocks.advance(HOUR.toMillis());
    borrowing().borrow("c", COMPARE, HOUR);
    Files.writeString(file(), "");
    borrowing().borrow("d", COMPARE, HOUR);
    assertEquals(List.of("borrow a", "borrow c", "borrow d"), requests);
  }

  @Test
  void readsWhatItStoresOrRefusesIt() {
    Samples.forSeeds(
        300,
        random -> {
          var usable = new StoredBorrow.Usable(Samples.text(random), random.nextInt(1 << 30));
          for (StoredBorrow stored :
              List.of(
                  usable,
                  new StoredBorrow.Pending("a"),
                  new StoredBorrow.Returning("a", null),
                  new StoredBorrow.Returning("a", usable))) {
            assertEquals(stored, StoredBorrow.parse(stored.text()));
            assertThrows(
                MalformedException.class,
                () -> StoredBorrow.parse(stored.text().substring(random.nextInt(1, 9))));
          }
        });
  }

  @Test
  void aFallbackRecordsAnExpiryOfAnyFeatureButNotAnImplausibleOne() {
    borrowing().borrow("a", COMPARE, HOUR);
    var fallback = new OpenBorrows(Signer.vendor(), "desk", clocks, threads);
    for (int days : new int[] {365, 1}) {
      assertTrue(fallback.canServe(file(), COMPARE));
      setClockAhead(Duration.ofDays(days));
      assertFalse(
          fallback.canServe(file(), new Claim.Wanted("merge", null, null, null, null, 1, 1)));
      setClockAhead(Duration.ZERO);
    }
    assertFalse(fallback.canServe(file(), COMPARE));
    Failures.assertFails("BORROW_OVER", this::open);
  }
}
