package lic.client.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Holder;
import lic.client.internal.license.License;
import lic.client.internal.license.Use;
import lic.client.internal.servers.Connection;
import lic.client.internal.time.BlockedTime;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;

/** A request, from the moment that it is wanted until its result. Times are monotonic. */
public final class Call {
  /** The types of requests, with the answers that fit them besides {@code error}. */
  enum Type {
    CHECKOUT("granted", "queued", "denied"),
    CONSUME("consumed", "denied"),
    BORROW("borrowed", "denied"),
    RETURN("returned"),
    PRESENT("presented"),
    STATUS("statusAnswer"),
    /** Sends nothing, and ends once the client has a leader. */
    CONNECT,
    CANCEL("done", "granted"),
    CHECKIN("done"),
    ACKNOWLEDGE("done"),
    GOODBYE("done");

    final List<String> answers;

    Type(String... answers) {
      this.answers = List.of(answers);
    }

    /** Whether it takes seats or units. Only such a request can begin a session. */
    boolean takes() {
      return this == CHECKOUT || this == CONSUME || this == BORROW;
    }

    /** Whether it gives back something of its session, so that it ends with that session. */
    boolean givesBack() {
      return !takes() && isNumbered();
    }

    /** Whether it belongs to a session. */
    boolean isNumbered() {
      return this != RETURN && this != PRESENT && this != STATUS && this != CONNECT;
    }
  }

  /** What the caller learns: positions in the queue, then one of the other two. */
  public sealed interface Update {}

  /** The checkout waits at this position. */
  public record Waiting(int position) implements Update {}

  /** The server's answer, which has passed its checks, and the grants of a checkout. */
  public record Done(Body answer, List<Holding> holdings) implements Update {}

  /** The call has failed. */
  public record Failed(LicenseException error) implements Update {}

  /** How long a call looks for a leader, unless the product says otherwise. */
  public static final long TIMEOUT_MS_DEFAULT = 10_000;

  /** How many grants a checkout may get in all, if each is reclaimed before the product has it. */
  static final int GRANTS_MAX = 3;

  /** The servers remember a consumption for 5 minutes. A later repeat would use the units twice. */
  private static final double CONSUME_MS_MAX = 120_000;

  /** Multiplies the timeout while a server is slow to welcome (guarantee F4 Finding control). */
  private static final int BUSY_WAIT_FACTOR = 3;

  final Type type;
  final JsonObject fields;
  final List<Claim.Wanted> wanted;

  /** How long the call looks for a leader. */
  final double timeoutMs;

  /** How long a checkout may wait in the queue. */
  final double waitMs;

  double startedMs = Double.NaN;
  double deadlineMs = Double.POSITIVE_INFINITY;
  List<Holding> holdings = List.of();
  Use units;
  int position;
  License license;
  boolean failsFast;
  boolean wasSent;
  boolean wasAnswered;
  boolean isAbandoned;

  /** How often its grants have ended before the product got them. */
  int endedGrants;

  /**
   * How often abandoned checkouts had got seats when it was asked for. Maximal once it is queued.
   */
  long displacementsBefore;

  /** The sequence number of its last entry in a queue. */
  long queuedSeq;

  /** When it first had to wait for seats. Infinite until then. */
  private double queuedMs = Double.POSITIVE_INFINITY;

  private final BlockingQueue<Update> updates = new LinkedBlockingQueue<>();

  private Call(
      Type type, JsonObject fields, List<Claim.Wanted> wanted, double timeoutMs, double waitMs) {
    this.type = type;
    this.fields = JsonObject.EMPTY.with("t", type.name().toLowerCase(Locale.ROOT)).with(fields);
    this.wanted = wanted;
    this.timeoutMs = timeoutMs;
    this.waitMs = waitMs;
  }

  /** Takes seats of all these features, or of none. */
  public static Call checkout(List<Claim.Wanted> wanted, double timeoutMs, double waitMs) {
    var more = new ArrayList<JsonObject>();
    for (Claim.Wanted one : wanted.subList(1, wanted.size())) {
      more.add(one.toJson());
    }
    JsonObject fields = wanted.get(0).toJson().with("more", more.isEmpty() ? null : more);
    return new Call(Type.CHECKOUT, fields, wanted, timeoutMs, waitMs);
  }

  /** Uses units once under this id. */
  public static Call consume(String id, Claim.Wanted wanted, double timeoutMs) {
    JsonObject fields = wanted.toJson().without("display", "shareKey").with("consumption", id);
    return new Call(Type.CONSUME, fields, List.of(wanted), Math.min(timeoutMs, CONSUME_MS_MAX), 0);
  }

  /** Borrows seats once under this id. */
  public static Call borrow(String id, Claim.Wanted wanted, JsonObject ends, double timeoutMs) {
    JsonObject fields = wanted.toJson().without("shareKey").with("borrow", id).with("ends", ends);
    return new Call(Type.BORROW, fields, List.of(wanted), timeoutMs, 0);
  }

  /** Returns the borrow, or refunds the units, with this id. */
  public static Call giveBack(String id, double timeoutMs) {
    return new Call(Type.RETURN, JsonObject.EMPTY.with("borrow", id), List.of(), timeoutMs, 0);
  }

  /** Makes the servers count a borrow again. */
  public static Call present(String token, double timeoutMs) {
    return new Call(Type.PRESENT, JsonObject.EMPTY.with("token", token), List.of(), timeoutMs, 0);
  }

  /** Asks for the time of the servers. */
  public static Call status(double timeoutMs) {
    return new Call(Type.STATUS, JsonObject.EMPTY, List.of(), timeoutMs, 0);
  }

  /** Waits for a leader, and makes the client watch its servers. */
  public static Call connect(double timeoutMs) {
    return new Call(Type.CONNECT, JsonObject.EMPTY, List.of(), timeoutMs, 0);
  }

  /** Checks a grant in. */
  public static Call checkin(String grant, double timeoutMs) {
    return new Call(Type.CHECKIN, JsonObject.EMPTY.with("grant", grant), List.of(), timeoutMs, 0);
  }

  /** Ends the session. */
  public static Call goodbye(double timeoutMs) {
    return new Call(Type.GOODBYE, JsonObject.EMPTY, List.of(), timeoutMs, 0);
  }

  static Call acknowledge(String grant) {
    return new Call(
        Type.ACKNOWLEDGE, JsonObject.EMPTY.with("grants", List.of(grant)), List.of(), 0, 0);
  }

  static Call cancel(long checkoutSeq) {
    return new Call(
        Type.CANCEL, JsonObject.EMPTY.with("checkoutSeq", checkoutSeq), List.of(), 0, 0);
  }

  /** The id of its borrow or consumption, which a return names. Null if it has neither. */
  String returnId() {
    return switch (type) {
      case BORROW, RETURN -> fields.text("borrow");
      case CONSUME -> fields.text("consumption");
      default -> null;
    };
  }

  /** Whom it is for. All features of a checkout have the same holder. */
  Holder holder() {
    return type == Type.CHECKOUT || type == Type.CONSUME ? wanted.get(0).holder() : Holder.NONE;
  }

  /** Makes the call fail as soon as a connection to every address has failed. */
  public Call failingFast() {
    failsFast = true;
    return this;
  }

  /** Whether a server may have got a call that has ended. */
  public boolean wasSent() {
    return wasSent;
  }

  /** Whether a call that has failed may have been carried out nevertheless. */
  public boolean isInDoubt() {
    return wasSent && !wasAnswered;
  }

  /** The verified license of the server that has answered. */
  public License license() {
    return license;
  }

  /** For the caller's thread. */
  public BlockingQueue<Update> updates() {
    return updates;
  }

  /** A grant that has ended, or null. An end that somebody has decided on comes first. */
  Holding endedGrant() {
    Holding ended = null;
    for (Holding holding : holdings) {
      if (holding.end() != null && (ended == null || Holding.isAccident(ended.end()))) {
        ended = holding;
      }
    }
    return ended;
  }

  /** Whether the call has waited too long for an answer, without the blocks of the thread. */
  boolean hasTimedOut(Step step, Progress progress) {
    // Asks for a pass, whose lateness shows a block.
    step.reached(step.nowMs() + BlockedTime.CHECK_EVERY_MS);
    double busyMs = Math.min(busyDeadlineMs(), progress.welcomedMs() + timeoutMs);
    double lookupMs = Math.min(lookupDeadlineMs(), progress.resolvedMs() + timeoutMs);
    double untilMs = Math.max(deadlineMs, Math.max(busyMs, lookupMs));
    double sinceMs = deadlineMs - timeoutMs;
    boolean isTooOld = type == Type.CONSUME && step.nowMs() >= startedMs + CONSUME_MS_MAX;
    return isTooOld ? step.reached(untilMs) : step.waited(sinceMs, untilMs - sinceMs);
  }

  /**
   * Whether the call has grants, and each has half of its lease left. A grant that comes from the
   * queue or is read after a block may have less.
   */
  boolean isConfirmed(Moment now) {
    for (Holding holding : holdings) {
      if (!holding.isFresh(now)) {
        return false;
      }
    }
    return !holdings.isEmpty();
  }

  /** The deadline while a server is slow to welcome. */
  private double busyDeadlineMs() {
    return deadlineAfter(BUSY_WAIT_FACTOR * timeoutMs);
  }

  /** The deadline while the resolver delays a dial. */
  private double lookupDeadlineMs() {
    return deadlineAfter(timeoutMs + Connection.LOOKUP_MS_MAX);
  }

  private double deadlineAfter(double longerMs) {
    return deadlineMs
        - timeoutMs
        + (type == Type.CONSUME ? Math.min(longerMs, CONSUME_MS_MAX) : longerMs);
  }

  /** The time behind other calls does not count while the server answers those. */
  void othersAnswered(double atMs) {
    if (!wasAnswered && !type.givesBack()) {
      double latestMs =
          wasSent && type == Type.CONSUME
              ? startedMs + CONSUME_MS_MAX - BUSY_WAIT_FACTOR * timeoutMs
              : atMs;
      deadlineMs = Math.max(deadlineMs, Math.min(atMs, latestMs) + timeoutMs);
    }
  }

  double waitEndMs() {
    return startedMs + waitMs;
  }

  /** How long it has waited for seats, in whole milliseconds. */
  long waitedMs(Moment now) {
    return (long) Math.ceil(Math.max(0, now.monotonicMs() - queuedMs));
  }

  void waitsAt(int next, Moment now) {
    queuedMs = Math.min(queuedMs, now.monotonicMs());
    if (next != position) {
      position = next;
      updates.add(new Waiting(next));
    }
  }
}
