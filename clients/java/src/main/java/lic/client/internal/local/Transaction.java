package lic.client.internal.local;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;
import lic.client.internal.license.LocalCount;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.time.Moment;

/** One checkout, checkin or renewal in a store. It changes no seat, since it may fail to commit. */
final class Transaction {
  /** Longer than a lease, so a holder stops before others take its seats. */
  private static final double HOLD_MS = 73_000;

  final Moment now;
  final LicenseTime time;

  /** The client's seats that don't continue. */
  final Map<LocalSeat, Seat.End> ended = new HashMap<>();

  List<LocalCount.Taken> taken = List.of();

  /** Null unless the checkout is denied. */
  LicenseException denial;

  private final StoreRecords records;
  private final LicenseTime.Reading reading;
  private final LocalCount count;
  private final String holderKey;
  private final JsonObject who;
  private final List<Claim.Takes> own = new ArrayList<>();
  private JsonObject others = JsonObject.EMPTY;

  Transaction(
      LocalLicense license,
      StoreRecords records,
      LicenseTime remembered,
      Moment now,
      String holderKey,
      JsonObject who) {
    this.records = records;
    this.now = now;
    this.holderKey = holderKey;
    this.who = who;
    reading = remembered.read(license, records.shared(), records.ledger(), now.wallMs());
    time = reading.time();
    count = new LocalCount(license.from(time.firstUseMs()), time.markMs());
    for (String key : records.holders().without(holderKey).names()) {
      JsonObject holder = records.holders().object(key);
      double seenMs = Math.min(holder.number("seenMs"), time.markMs());
      if (time.markMs() - seenMs < HOLD_MS && !Processes.hasEnded(holder.text("processId", ""))) {
        others = others.with(key, holder.with("seenMs", seenMs));
        StoreRecords.seatsOf(holder).forEach(seats -> count.count(holder, seats));
      }
    }
  }

  void renew(LocalSeat seat) {
    if (!records.holders().has(holderKey)) {
      ended.put(seat, new Seat.End("reclaimed", ""));
    } else if (time.markMs() >= seat.terms().validUntilMs()) {
      ended.put(seat, new Seat.End("expired", "The license has expired."));
    } else {
      own.add(seat.seats().takes());
      count.count(who, seat.seats().takes());
    }
  }

  /** Throws {@code CLOCK_SET_BACK}. A denial is only noted, since its time must be recorded. */
  void checkout(List<Claim.Wanted> wanted) {
    if (reading.isSetBack()) {
      throw new LicenseException(
          "CLOCK_SET_BACK",
          "This machine's date is %s, but the license was issued or used on %s. Correct the clock."
              .formatted(Dates.dayText(now.wallMs()), Dates.dayText(time.markMs())));
    }
    try {
      taken = count.take(who, wanted);
      taken.forEach(one -> own.add(one.seats().takes()));
    } catch (LicenseException cause) {
      denial = cause;
    }
  }

  /** Only a seat starts a trial. */
  boolean isWritten() {
    return reading.isRecorded() && (records.exist() || !taken.isEmpty());
  }

  byte[] content() {
    JsonObject holder =
        JsonObject.EMPTY
            .with("processId", Processes.ownId())
            .with("user", who.text("user"))
            .with("host", who.text("host"))
            .with("seenMs", time.markMs())
            .with("seats", own.stream().map(StoreRecords::toJson).toList());
    return records.encode(time, own.isEmpty() ? others : others.with(holderKey, holder));
  }
}
