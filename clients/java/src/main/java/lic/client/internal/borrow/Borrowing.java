package lic.client.internal.borrow;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import lic.client.ClockDifference;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.runtime.Engine;
import lic.client.internal.time.Clocks;

/**
 * Borrows and returns seats so that a crash at any point costs no second seat: a request is saved
 * in the file before it is sent, and a borrow is disabled before its return is sent.
 */
public final class Borrowing {
  private static final String NOT_RETURNABLE = "BORROW_NOT_RETURNABLE";

  /** A server can't read the id of a message above 512 KiB, so it would never answer. */
  private static final int PRESENTED_BYTES_MAX = 512 * 1024 - 64;

  /** After these errors it is unknown whether a server has lent the seats. */
  private static final Set<String> UNDECIDED =
      Set.of(
          "NO_SERVER",
          "NO_QUORUM",
          "TIMEOUT",
          "BUSY",
          "CANCELLED",
          "CLOSED",
          "SYSTEM",
          "SERVER_NOT_TRUSTED",
          "CRYPTO_UNSUPPORTED",
          "PROTOCOL_UNSUPPORTED");

  /** A new borrow. */
  public record Result(Instant until, Optional<ClockDifference> wrongClock) {}

  /** The requests to the servers. All throw {@link LicenseException}. */
  public interface Issuer {
    /** The time of the servers, if they have agreed on one. */
    OptionalDouble timeMs();

    /** Returns the token. */
    String borrow(String id, Claim.Wanted wanted, JsonObject ends);

    /** Succeeds also if the servers don't know the id. {@code server} has lent it, or is null. */
    void giveBack(String id, String server);
  }

  private final BorrowFile file;
  private final Issuer issuer;
  private final Vendor vendor;
  private final String host;
  private final Clocks clocks;

  /** For the borrow in this file. */
  public Borrowing(Path path, Issuer issuer, Vendor vendor, String host, Clocks clocks) {
    file = BorrowFile.at(path);
    this.issuer = issuer;
    this.vendor = vendor;
    this.host = host;
    this.clocks = clocks;
  }

  /** Borrows under a new id. */
  public Result borrow(String id, Claim.Wanted wanted, Duration duration) {
    lock();
    try {
      checkReplaceable();
      // Before anything changes, so that a wrong clock destroys no valid borrow.
      ClockCheck clock = compareClocks();
      clock.admit(duration);
      BorrowToken token = replace(id, wanted, duration);
      return new Result(token.until(), clock.report(token, clocks.now().wallMs()));
    } finally {
      file.transaction.unlock();
    }
  }

  /**
   * Returns the borrow, whichever host it is for, and removes the file. After {@code
   * BORROW_NOT_RETURNABLE} the borrow stays usable.
   */
  public void giveBack() {
    lock();
    try {
      StoredBorrow stored = file.loadToReturn();
      if (stored instanceof StoredBorrow.Usable usable) {
        BorrowToken token = BorrowToken.verify(usable.token(), vendor);
        // Otherwise the attempt would disable the borrow while no server can be reached.
        if (token.advance(usable.markMs(), clocks.now().wallMs()) < token.seats().untilMs()
            && token.license().entitlements().forbidsReturn(token.seats())) {
          throw token.error(
              NOT_RETURNABLE,
              "The license forbids returning \"%s\" early. The borrow stays valid until" + " %s.");
        }
        send(new StoredBorrow.Returning(token.id(), usable));
      } else if (stored instanceof StoredBorrow.Pending pending) {
        send(new StoredBorrow.Returning(pending.id(), null));
      } else if (stored instanceof StoredBorrow.Returning returning) {
        send(returning);
      }
    } finally {
      file.transaction.unlock();
    }
  }

  /** The stored token. Throws {@code BORROW_UNKNOWN}. */
  public String tokenToPresent() {
    if (!(file.load() instanceof StoredBorrow.Usable usable)) {
      throw new LicenseException(
          "BORROW_UNKNOWN", "The file has no borrow to present to the servers.");
    }
    return usable.token();
  }

  /** A token, without its licenses if they don't fit a message. Throws {@code REFUSED}. */
  public static String presentable(String stored) {
    String token = fitsMessage(stored) ? stored : withoutLicenses(stored);
    if (!fitsMessage(token)) {
      throw new LicenseException(
          "REFUSED",
          "The borrow is too long to be presented. It remains valid.",
          Map.of("code", "BAD_MESSAGE"));
    }
    return token;
  }

  private static boolean fitsMessage(String token) {
    return JsonWriter.text(token).getBytes(StandardCharsets.UTF_8).length <= PRESENTED_BYTES_MAX;
  }

  /** Only a key and a signature follow the list of licenses, so its bracket is the last. */
  private static String withoutLicenses(String token) {
    String opening = "\"licenses\":[";
    int from = token.indexOf(opening);
    int end = token.lastIndexOf(']');
    if (from < 0 || end < from) {
      return token;
    }
    return token.substring(0, from + opening.length()) + token.substring(end);
  }

  /** The server that has signed a token. Null if the token is not valid. */
  public String serverOf(String token) {
    try {
      return BorrowToken.verify(token, vendor).server();
    } catch (LicenseException invalid) {
      return null;
    }
  }

  /** Throws if no server is reached. */
  private ClockCheck compareClocks() {
    try {
      OptionalDouble theirsMs = issuer.timeMs();
      double wallMs = clocks.now().wallMs();
      return new ClockCheck(Duration.ofMillis((long) (wallMs - theirsMs.orElse(wallMs))));
    } catch (LicenseException cause) {
      if (UNDECIDED.contains(cause.code())) {
        throw cause;
      }
      return new ClockCheck(Duration.ZERO);
    }
  }

  /**
   * On a full disk only a rename disables a borrow. Other clients then miss its id, so a server has
   * to answer first.
   */
  private void disable(StoredBorrow.Returning returning) {
    if (!file.trySave(returning)) {
      compareClocks();
      file.setAside();
    }
    file.users.forEach(user -> user.end(BorrowedSeat.RETURNED));
  }

  private void send(StoredBorrow.Returning returning) {
    disable(returning);
    try {
      StoredBorrow.Usable disabled = returning.disabled();
      issuer.giveBack(returning.id(), disabled == null ? null : serverOf(disabled.token()));
    } catch (LicenseException cause) {
      if (!cause.reason().orElse("").equals(NOT_RETURNABLE)) {
        throw cause;
      }
      boolean hasToken = returning.disabled() != null;
      file.restore(hasToken ? returning.disabled() : new StoredBorrow.Pending(returning.id()));
      String advice =
          hasToken
              ? ""
              : " Its token was never received. To get it, borrow the same feature and count"
                  + " again.";
      throw new LicenseException(NOT_RETURNABLE, cause.getMessage() + advice, cause.details());
    }
    file.remove();
  }

  /**
   * Throws if the file may stand for seats that are still taken. Returns its expired token, or
   * null.
   */
  private BorrowToken checkReplaceable() {
    if (!(file.load() instanceof StoredBorrow.Usable usable)) {
      return null;
    }
    double wallMs = clocks.now().wallMs();
    BorrowToken token;
    try {
      token = BorrowToken.verify(usable.token(), vendor);
    } catch (LicenseException cause) {
      if (VerifyingKey.isUnsupported(cause)) {
        throw cause;
      } else if (wallMs < BorrowToken.claimedUntilMs(usable.token())) {
        throw file.damaged(cause);
      }
      // An old borrow under a vendor key that has been retired.
      return null;
    }
    if (Math.max(usable.markMs(), wallMs) < token.seats().untilMs()) {
      throw exists(token);
    }
    return token;
  }

  /** An unanswered earlier request is returned first, in case it was granted. */
  private BorrowToken replace(String id, Claim.Wanted wanted, Duration duration) {
    // Another process may have borrowed while the clocks were compared.
    BorrowToken expired = checkReplaceable();
    try {
      if (!(file.load() instanceof StoredBorrow.Usable)) {
        giveBack();
      } else if (expired != null && expired.isFor(host)) {
        // The servers keep the seats for some time after the expiry. Only the borrow's host knows
        // that they are unused.
        giveBackIfAllowed();
      }
    } catch (LicenseException refusal) {
      return takeUnanswered(wanted, refusal);
    }
    file.save(new StoredBorrow.Pending(id));
    return take(id, wanted, JsonObject.EMPTY.with("inMs", duration.toMillis()), 0);
  }

  /**
   * Recovers a borrow whose answer never arrived and whose return the license forbids. The servers
   * resend a borrow that is requested under its id, so it serves a new request for the same seats.
   */
  private BorrowToken takeUnanswered(Claim.Wanted wanted, LicenseException refusal) {
    StoredBorrow stored = refusal.code().equals(NOT_RETURNABLE) ? file.load() : null;
    if (stored instanceof StoredBorrow.Usable usable) {
      throw exists(BorrowToken.verify(usable.token(), vendor));
    }
    Map<String, Object> facts = refusal.details();
    if (stored instanceof StoredBorrow.Pending pending
        && wanted.feature().equals(facts.get("feature"))
        && Long.valueOf(wanted.count()).equals(facts.get("count"))
        && facts.get("untilMs") instanceof Number untilMs
        && facts.get("atMs") instanceof Number atMs) {
      return take(pending.id(), wanted, JsonObject.EMPTY.with("atMs", untilMs), atMs.doubleValue());
    }
    throw refusal;
  }

  /** {@code seenMs} is a license time that is known to have passed. */
  private BorrowToken take(String id, Claim.Wanted wanted, JsonObject ends, double seenMs) {
    String text;
    try {
      text = issuer.borrow(id, wanted, ends);
    } catch (LicenseException cause) {
      if (!UNDECIDED.contains(cause.code())) {
        file.remove();
      }
      throw cause;
    }
    BorrowToken token = verified(text, id, wanted);
    file.save(new StoredBorrow.Usable(text, Math.max(token.seats().sinceMs(), seenMs)));
    return token;
  }

  private BorrowToken verified(String text, String id, Claim.Wanted wanted) {
    try {
      BorrowToken token = BorrowToken.verify(text, vendor);
      token.check(vendor, host, wanted, clocks.now().wallMs());
      if (!token.id().equals(id)) {
        throw new LicenseException(
            "BORROW_INVALID", "The server sent the wrong borrow token. Try again.");
      }
      return token;
    } catch (LicenseException cause) {
      giveBackIfAllowed();
      throw cause;
    }
  }

  /**
   * Returns a borrow that is unusable here. If that is refused, its seats become free when it
   * expires.
   */
  private void giveBackIfAllowed() {
    try {
      giveBack();
    } catch (LicenseException cause) {
      if (!cause.code().equals(NOT_RETURNABLE)) {
        throw cause;
      }
    }
  }

  private void lock() {
    try {
      file.transaction.lockInterruptibly();
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
  }

  private static LicenseException exists(BorrowToken token) {
    return token.error(
        "BORROW_EXISTS",
        "\"%s\" is already borrowed until %s. Return it first, or use another file.");
  }
}
