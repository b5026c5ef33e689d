package lic.client.internal.wire;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Dates;

/**
 * A message of a server. Every field that the client reads is checked here, since a server may be
 * fake. Unknown types and fields pass, since newer servers may add some.
 *
 * @param id {@link #ABSENT} in a notice; {@code seq} and {@code epoch} may be absent too
 * @param licenseHash the license under which the message grants; null if it grants nothing
 * @param receipt null if there is none
 */
public record ServerMessage(
    String type,
    long id,
    long seq,
    long epoch,
    String licenseHash,
    double leaseExtensionMs,
    String receipt,
    Body body) {
  /** The value of a number that the message lacks. */
  public static final long ABSENT = -1;

  private static final int RECEIPT_CHARS_MAX = 512;

  /** The client looks at only so many processes of one question. */
  private static final int PROCESSES_MAX = 32;

  /** Throws {@link MalformedException}. */
  public static ServerMessage parse(String text) {
    JsonObject json = JsonParser.object(text);
    String type = json.text("t");
    String receipt = json.text("receipt", null);
    return new ServerMessage(
        type,
        json.has("id") ? json.whole("id") : ABSENT,
        json.has("seq") ? json.whole("seq") : ABSENT,
        epochOf(type, json),
        isGranting(type) ? json.text("licenseHash") : null,
        duration(json, "leaseExtensionMs", 0),
        receipt != null && receipt.length() <= RECEIPT_CHARS_MAX ? receipt : null,
        bodyOf(type, json));
  }

  /** Whether the message may be accepted only under a verified license. */
  public boolean isGranting() {
    return isGranting(type);
  }

  private static boolean isGranting(String type) {
    return switch (type) {
      case "granted", "resumed", "consumed", "borrowed" -> true;
      default -> false;
    };
  }

  static double duration(JsonObject json, String name) {
    double ms = json.number(name);
    if (ms < 0 || ms > JsonObject.WHOLE_MAX) {
      throw new MalformedException(name + " is out of range");
    }
    return ms;
  }

  static double duration(JsonObject json, String name, double otherwise) {
    return json.has(name) ? duration(json, name) : otherwise;
  }

  static Seat.End endIn(JsonObject json) {
    return new Seat.End(json.text("reason"), json.text("note", ""));
  }

  /** Only a denial can leave no session, and so have epoch 0. */
  private static long epochOf(String type, JsonObject json) {
    return switch (type) {
      case "granted", "queued", "consumed", "borrowed", "resumed" ->
          json.whole("epoch", 1, JsonObject.WHOLE_MAX);
      case "denied", "done" -> json.whole("epoch");
      default -> ABSENT;
    };
  }

  private static Body bodyOf(String type, JsonObject json) {
    return switch (type) {
      case "welcome" -> welcome(json);
      case "control" -> control(json);
      case "granted" -> granted(json);
      case "queued" -> new Body.Queued(position(json.object("place")));
      case "denied" -> denied(json.object("denial"));
      case "consumed" -> consumed(json.object("consumption"));
      case "borrowed" -> new Body.Borrowed(json.text("token"));
      case "resumed" -> resumed(json);
      case "heartbeatAnswer" ->
          new Body.HeartbeatAnswer(
              json.whole("number"),
              duration(json, "leaseMs"),
              ReconnectStorm.read(json),
              new Body.Ends(ends(json, "ending"), false));
      case "heartbeatRefused" -> new Body.HeartbeatRefused(json.whole("number"), json.text("code"));
      case "ending", "ended" -> new Body.Ends(ends(json, "grants"), type.equals("ended"));
      case "checkProcesses" -> checkProcesses(json);
      case "statusAnswer" -> status(json.object("report"));
      case "error" -> refusal(json);
      default -> new Body.Empty();
    };
  }

  private static Body welcome(JsonObject json) {
    var addressesByKey = new LinkedHashMap<String, List<String>>();
    for (JsonObject server : json.objects("servers")) {
      addressesByKey.put(server.text("key", ""), server.textsIfAny("addresses"));
    }
    JsonObject settings = json.object("settings");
    return new Body.Welcome(
        json,
        json.object("server").text("name", ""),
        json.object("server").text("key", ""),
        duration(settings, "repeatAfterMs"),
        duration(settings, "leaseMs"),
        ReconnectStorm.read(settings),
        json.flag("bookings"),
        json.flag("exits"),
        control(json),
        addressesByKey);
  }

  private static Body.Control control(JsonObject json) {
    JsonObject leader = json.has("control") ? json.object("control") : JsonObject.EMPTY;
    return new Body.Control(
        json.text("state"),
        json.whole("term"),
        leader.textsIfAny("addresses"),
        leader.text("name", null),
        json.flag("relays"),
        json.flag("avoid"),
        json.flag("holderFields"));
  }

  private static Body granted(JsonObject json) {
    List<Grant> grants = Grant.readAll(json.objectsIfAny("more"));
    grants.add(0, Grant.read(json.object("grant")));
    return new Body.Granted(grants);
  }

  private static Body denied(JsonObject denial) {
    return new Body.Denied(
        denial.text("code"),
        denial.text("message"),
        denial.number("leftMs", 0),
        denial.without("code", "message"));
  }

  private static Body consumed(JsonObject consumption) {
    return new Body.Consumed(Claim.Given.read(consumption), (long) consumption.number("left"));
  }

  private static Body resumed(JsonObject json) {
    var queue = new HashMap<Long, Integer>();
    for (JsonObject place : json.objects("queue")) {
      queue.put(place.whole("checkoutSeq"), position(place));
    }
    return new Body.Resumed(Grant.readAll(json.objects("grants")), queue, ends(json, "ended"));
  }

  private static Body checkProcesses(JsonObject json) {
    List<Long> ids = json.wholes("ids").stream().limit(PROCESSES_MAX).toList();
    return new Body.CheckProcesses(json.whole("number"), ids);
  }

  private static Body status(JsonObject report) {
    return new Body.Status(
        report.has("licenseTime")
            ? OptionalDouble.of(Dates.startMs(report.text("licenseTime")))
            : OptionalDouble.empty());
  }

  private static Body refusal(JsonObject json) {
    JsonObject details = json.has("details") ? json.object("details") : JsonObject.EMPTY;
    return new Body.Refusal(
        json.text("code"),
        json.text("message"),
        json.flag("retryable"),
        json.text("reason", null),
        details);
  }

  private static int position(JsonObject place) {
    return (int) place.whole("position", 0, Integer.MAX_VALUE);
  }

  private static Map<String, Seat.End> ends(JsonObject json, String name) {
    var ends = new LinkedHashMap<String, Seat.End>();
    for (JsonObject end : json.objects(name)) {
      ends.put(end.text("grant"), endIn(end));
    }
    return ends;
  }
}
