package lic.client.internal.local;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.Entitlements;
import lic.client.internal.license.LocalCount;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.time.Moment;

/**
 * One checkout, checkin or renewal in a store (clients/README.md). It changes no seat, since it may
 * fail to commit.
 */
final class Transaction {
  /** A client under its key in the store. {@code who} has the user and the host. */
  record Holder(String key, JsonObject who, boolean hadSeats) {}

  /** Longer than a lease, so a holder stops before others take its seats. */
  private static final double SILENT_MS = 73_000;

  private static final int SILENT_HOLDERS_MAX = 64;

  final Moment now;
  final LicenseClock.Reading reading;

  /** The client's seats that continue, with their present terms. */
  final Map<LocalSeat, LocalCount.Taken> kept = new LinkedHashMap<>();

  final Map<LocalSeat, Seat.End> ended = new HashMap<>();

  List<LocalCount.Taken> taken = List.of();

  /** Null unless the checkout is denied. */
  LicenseException denial;

  private final StoreRecords records;
  private final LicenseTime stored;
  private final Entitlements licensed;
  private final Holder self;
  private final Map<String, JsonObject> others = new LinkedHashMap<>();

  /** The keys of the silent ones among the others, the last seen first. */
  private final List<String> silent = new ArrayList<>();

  private boolean isDropped;

  Transaction(
      LocalLicense license, StoreRecords records, LicenseTime remembered, Moment now, Holder self) {
    this.records = records;
    this.now = now;
    this.self = self;
    stored = records.time(license.issuedAtMs());
    reading = new LicenseClock(license, now.wallMs()).read(remembered, stored);
    licensed = license.from(reading.firstUseMs());
    for (String key : records.holders().without(self.key).names()) {
      JsonObject holder = records.holders().object(key);
      double seenMs = Math.min(holder.number("seenMs"), reading.atMs());
      if (!Processes.hasEnded(holder.text("processId", ""))) {
        others.put(key, holder.with("seenMs", seenMs));
        if (reading.atMs() - seenMs >= SILENT_MS) {
          silent.add(key);
        }
      }
    }
    silent.sort(Comparator.comparingDouble(key -> -others.get(key).number("seenMs")));
    while (silent.size() > SILENT_HOLDERS_MAX) {
      others.remove(silent.remove(silent.size() - 1));
    }
  }

  void renew(List<LocalSeat> seats) {
    LocalCount count = countWithout(Set.of());
    for (LocalSeat seat : seats) {
      LocalCount.Taken next = count.continued(self.who, seat.taken);
      if (reading.atMs() >= next.terms().validUntilMs()) {
        ended.put(seat, new Seat.End("expired", "The license has expired."));
      } else if (records.holders().has(self.key) || count.fits(self.who, next.seats().takes())) {
        kept.put(seat, next);
        count.count(self.who, next.seats().takes());
      } else {
        ended.put(seat, new Seat.End("reclaimed", ""));
      }
    }
  }

  /** A denial is only noted. {@code obstacle} is that for a pool with {@code days}, or null. */
  void checkout(List<Claim.Wanted> wanted, LicenseException obstacle) {
    if (reading.isSetBack()) {
      abort(
          new LicenseException(
              "CLOCK_SET_BACK",
              "This machine's date is %s, but the license was issued or used on %s. Correct the clock."
                  .formatted(Dates.dayText(now.wallMs()), Dates.dayText(reading.atMs()))));
      return;
    }
    others.keySet().removeAll(silentInTheWayOf(wanted));
    try {
      taken = countWithout(Set.of()).take(self.who, wanted);
    } catch (LicenseException cause) {
      denial = cause;
    }
    if (obstacle != null && taken.stream().anyMatch(LocalCount.Taken::hasDays)) {
      abort(obstacle);
    }
  }

  /** Whether the client had no seat and got none. */
  boolean isIdle() {
    return !self.hadSeats && taken.isEmpty();
  }

  /** Only a seat starts a trial. */
  boolean isWritten() {
    return !isDropped
        && (!isIdle() || stored != null && reading.next().endedMs() > stored.endedMs());
  }

  /** Leaves nothing of the transaction but its denial. */
  void dropWrite() {
    isDropped = true;
  }

  StoreRecords next() {
    List<JsonObject> seats =
        Stream.concat(kept.values().stream(), taken.stream())
            .map(one -> StoreRecords.toJson(one.seats().takes()))
            .toList();
    JsonObject own =
        JsonObject.EMPTY
            .with("processId", Processes.ownId())
            .with("user", self.who.text("user"))
            .with("host", self.who.text("host"))
            .with("seenMs", reading.atMs())
            .with("seats", seats);
    JsonObject holders = JsonObject.EMPTY;
    for (var other : others.entrySet()) {
      holders = holders.with(other.getKey(), other.getValue());
    }
    return records.with(reading.next(), holders.with(self.key, seats.isEmpty() ? null : own));
  }

  private void abort(LicenseException cause) {
    denial = cause;
    dropWrite();
  }

  /** A living holder loses its seat only to somebody who needs it. */
  private Set<String> silentInTheWayOf(List<Claim.Wanted> wanted) {
    var removed = new HashSet<>(silent);
    int most = silent.isEmpty() ? 0 : seatsWithout(removed, wanted);
    for (String key : silent) {
      removed.remove(key);
      if (seatsWithout(removed, wanted) < most) {
        removed.add(key);
      }
    }
    return removed;
  }

  private int seatsWithout(Set<String> removed, List<Claim.Wanted> wanted) {
    try {
      return countWithout(removed).take(self.who, wanted).stream()
          .mapToInt(one -> one.seats().count())
          .sum();
    } catch (LicenseException denied) {
      return 0;
    }
  }

  private LocalCount countWithout(Set<String> removed) {
    var count = new LocalCount(licensed, reading.atMs());
    others.forEach(
        (key, holder) -> {
          if (!removed.contains(key)) {
            StoreRecords.seatsOf(holder).forEach(seats -> count.count(holder, seats));
          }
        });
    kept.values().forEach(one -> count.count(self.who, one.seats().takes()));
    return count;
  }
}
