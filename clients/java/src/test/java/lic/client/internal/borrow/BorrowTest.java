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
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.testing.Failures;
import lic.client.testing.Repository;
import lic.client.testing.Samples;
import lic.client.testing.Signer;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class BorrowTest implements Borrowing.Lender {
  private static final Claim.Wanted COMPARE =
      new Claim.Wanted("compare", null, null, null, null, 1, 1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final VirtualClocks clocks = new VirtualClocks(Dates.startMs("2030-01-01"));
  private final List<String> requests = new ArrayList<>();
  @TempDir Path directory;
  private String returnTerms = "";
  private LicenseException borrowError;
  private LicenseException returnError;

  @Override
  public String borrow(String id, Claim.Wanted wanted, JsonObject ends) {
    requests.add("borrow " + id);
    if (borrowError != null) {
      throw borrowError;
    }
    double nowMs = clocks.now().wallMs();
    JsonObject license =
        Signer.license(
            "\"count\":2,\"borrow\":{\"longestSeconds\":3600,\"countMax\":1" + returnTerms + "}");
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
  public void giveBack(String id) {
    requests.add("return " + id);
    Failures.assertFails("BORROW_UNKNOWN", this::open);
    if (returnError != null) {
      throw returnError;
    }
  }

  private Path file() {
    return directory.resolve("new/compare.borrow");
  }

  private Borrowing borrowing() {
    return new Borrowing(file(), this, Signer.vendor(), "desk", clocks);
  }

  private Seat open() {
    return BorrowedSeat.open(file(), COMPARE, Signer.vendor(), "desk", clocks);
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

  @TestFactory
  Stream<DynamicTest> decidesAsTheTokenVectorsSay() {
    return Repository.testEach(
        "packages/protocol/conversations/borrow-tokens.json",
        one -> {
          BorrowFile.at(file()).save(new StoredBorrow.Usable(one.text("token"), 0));
          var vendor =
              new Vendor(List.of(VerifyingKey.parse(one.text("vendorKey"))), Set.of(), Set.of());
          Supplier<Seat> open =
              () ->
                  BorrowedSeat.open(
                      file(),
                      COMPARE,
                      vendor,
                      one.text("host"),
                      new VirtualClocks(one.number("nowMs")));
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
  void isNotExtendedBySettingTheClockBack() {
    borrowing().borrow("a", COMPARE, HOUR);
    try (Seat seat = open()) {
      clocks.advance(HOUR.toMillis() - 1);
      assertTrue(seat.holds());
    }
    clocks.shiftWall(-HOUR.toMillis());
    try (Seat seat = open()) {
      clocks.advance(1);
      assertEquals("expired", seat.end().orElseThrow().code());
    }
    Failures.assertFails("BORROW_OVER", this::open);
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
    assertEquals(Dates.instant(untilMs), borrowing().borrow("b", COMPARE, HOUR));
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
    assertEquals(List.of("borrow a"), requests);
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
}
