package lic.client.internal.local;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Encodings;

/**
 * The content of a license store, with the key of one license. Unknown keys and fields are kept.
 */
record StoreRecords(JsonObject all, String key) {
  private static final String FORMAT = "lic-license-store 1 ";
  private static final String SHARED = "shared:";

  /** Throws {@link MalformedException}. */
  static StoreRecords parse(byte[] bytes, String key) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.isEmpty()) {
      return new StoreRecords(JsonObject.EMPTY, key);
    }
    String body = text.substring(text.indexOf('\n') + 1);
    if (!Arrays.equals(bytes, withHeader(body))) {
      throw new MalformedException("its first line does not match its content");
    }
    var records = new StoreRecords(JsonParser.object(body), key);
    records.checkNumbers(key, "firstUseMs", "markMs");
    records.checkNumbers(SHARED + key, "firstUseMs", "markMs", "floorMs");
    for (String name : records.holders().names()) {
      JsonObject holder = records.holders().object(name);
      holder.text("user");
      holder.text("host");
      holder.text("processId", "");
      holder.number("seenMs");
      seatsOf(holder);
    }
    return records;
  }

  static List<Claim.Takes> seatsOf(JsonObject holder) {
    return holder.objects("seats").stream()
        .map(
            seat ->
                new Claim.Takes(seat.text("feature"), seat.text("version"), seat.whole("count")))
        .toList();
  }

  static JsonObject toJson(Claim.Takes seats) {
    return JsonObject.EMPTY
        .with("feature", seats.feature())
        .with("version", seats.version())
        .with("count", seats.count());
  }

  /** Whether the license has been used. */
  boolean exist() {
    return all.has(key) || all.has(SHARED + key);
  }

  JsonObject shared() {
    return all.has(SHARED + key) ? all.object(SHARED + key) : JsonObject.EMPTY;
  }

  /** The record of the JavaScript client. */
  JsonObject ledger() {
    return all.has(key) ? all.object(key) : JsonObject.EMPTY;
  }

  JsonObject holders() {
    return all.has(SHARED + key) ? shared().object("holders") : JsonObject.EMPTY;
  }

  /** The holders of this process, or those of all others. */
  JsonObject holders(boolean ofThisProcess) {
    JsonObject holders = holders();
    return holders.without(
        holders.names().stream()
            .filter(
                name -> holders.object(name).has("processId", Processes.ownId()) != ofThisProcess)
            .toArray(String[]::new));
  }

  /** Null if the license has not been used. */
  LicenseTime time(double issuedAtMs) {
    return LicenseTime.of(shared(), ledger(), issuedAtMs);
  }

  StoreRecords with(LicenseTime time, JsonObject holders) {
    JsonObject ledger =
        ledger().with("firstUseMs", time.firstUseMs()).with("markMs", time.markMs());
    return new StoreRecords(
        all.with(SHARED + key, time.into(shared()).with("holders", holders))
            .with(key, all.has(key) ? ledger : null),
        key);
  }

  byte[] encode() {
    return withHeader(all.toString());
  }

  private void checkNumbers(String name, String... fields) {
    if (all.names().contains(name)) {
      List.of(fields).forEach(all.object(name)::number);
    }
  }

  private static byte[] withHeader(String body) {
    return (FORMAT + Encodings.sha256(body.getBytes(StandardCharsets.UTF_8)) + "\n" + body)
        .getBytes(StandardCharsets.UTF_8);
  }
}
