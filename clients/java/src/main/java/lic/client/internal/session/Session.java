package lic.client.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.Issuer;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;
import lic.client.internal.wire.ServerMessage;

/**
 * Sequence numbers, repeats and resumes (guarantee I5 Exactly once). One request is in flight at a
 * time. When the servers end the session, it restarts under a new id.
 */
final class Session {
  private static final double PAUSE_MS_MIN = 20;
  private static final double PAUSE_MS_MAX = 1000;
  private static final int EARLY_NOTICES_MAX = 1024;

  /**
   * The request in flight, with the fields that all its copies share. {@code call} is null for a
   * resume.
   */
  private static final class Pending {
    final Call call;
    final JsonObject fields;
    final double sinceMs;
    int attempt;

    Pending(Call call, JsonObject fields, double sinceMs) {
      this.call = call;
      this.fields = fields;
      this.sinceMs = sinceMs;
    }
  }

  final Calls calls = new Calls();
  final Heartbeats heartbeats;

  private final Identity identity;
  private final Random random;

  /** Notices that may have overtaken the answer that names their queue entry or grant. */
  private final List<ServerMessage> earlyNotices = new ArrayList<>();

  private Body.Welcome server;
  private String id;
  private String secret;
  private long epoch;
  private long seq;
  private long lastId;
  private boolean isBound;
  private Pending request;
  private Pending resume;

  /** When the message with {@link #lastId} was sent. Null once it is answered. */
  private Moment sent;

  private double refusedSinceMs = Double.POSITIVE_INFINITY;
  private double pauseMs = PAUSE_MS_MIN;
  private double pausedUntilMs = Double.NEGATIVE_INFINITY;
  private double roundTripMs;
  private boolean isBusy;

  Session(Identity identity, Random random) {
    this.identity = identity;
    this.random = random;
    heartbeats = new Heartbeats(calls, random);
  }

  boolean isBound() {
    return isBound;
  }

  /** Whether the server's last answer was that it is overloaded. */
  boolean isBusy() {
    return isBusy;
  }

  boolean needsServer() {
    return request != null || calls.needsServer();
  }

  /** The call whose request is in flight, or null. */
  Call inFlight() {
    return request == null ? null : request.call;
  }

  /** When the oldest unanswered message was sent, monotonic. Infinite if there is none. */
  double silentSinceMs() {
    Moment heartbeat = heartbeats.sent();
    return Math.min(
        sent == null ? Double.POSITIVE_INFINITY : sent.monotonicMs(),
        heartbeat == null ? Double.POSITIVE_INFINITY : heartbeat.monotonicMs());
  }

  /** Like {@link #silentSinceMs}, but a server that has no quorum or control has not answered. */
  double unservedSinceMs() {
    return Math.min(refusedSinceMs, silentSinceMs());
  }

  /** How long the server's last answer took. */
  double roundTripMs() {
    return roundTripMs;
  }

  /**
   * Messages go to this server from here on. Its handshake time stands in for the first round trip.
   */
  void connect(Body.Welcome welcome, double handshakeMs) {
    unbind();
    server = welcome;
    roundTripMs = handshakeMs;
    refusedSinceMs = Double.POSITIVE_INFINITY;
    pausedUntilMs = Double.NEGATIVE_INFINITY;
  }

  /** Ignores outstanding answers. The request in flight is repeated after a resume. */
  void unbind() {
    isBound = false;
    isBusy = false;
    sent = null;
    heartbeats.forget();
    earlyNotices.clear();
  }

  /** The messages that are due. */
  List<JsonObject> outgoing(Step step) {
    var messages = new ArrayList<JsonObject>();
    if (!needsServer()) {
      refusedSinceMs = Double.POSITIVE_INFINITY;
      return messages;
    }
    JsonObject next = sent == null && step.reached(pausedUntilMs) ? nextRequest(step.now()) : null;
    if (next != null) {
      sent = step.now();
      messages.add(next.with("id", ++lastId));
    }
    JsonObject heartbeat = isBound ? heartbeats.next(step) : null;
    if (heartbeat != null) {
      messages.add(heartbeat.with("session", id).with("epoch", epoch));
    }
    return messages;
  }

  /** Throws {@link MalformedException} for an answer that does not fit its request. */
  void receive(ServerMessage message, Issuer issuer, Moment now) {
    if (message.body() instanceof Body.HeartbeatAnswer answer) {
      if (heartbeats.awaits(answer.number())) {
        Moment beat = heartbeats.sent();
        heartbeats.answered(answer, now);
        calls.end(answer.ending());
        confirm(message, beat);
      }
    } else if (message.body() instanceof Body.HeartbeatRefused refusal) {
      if (heartbeats.awaits(refusal.number())) {
        // Whatever the reason, a resume shows what is left of the session.
        postpone(refusal.code(), now);
        unbind();
      }
    } else if (message.id() == ServerMessage.ABSENT) {
      notice(message, issuer, now);
    } else if (sent != null && message.id() == lastId) {
      answered(message, issuer, now);
    }
  }

  private void notice(ServerMessage message, Issuer issuer, Moment now) {
    if (message.epoch() != ServerMessage.ABSENT && message.epoch() < epoch) {
      return;
    }
    // Only the connection that the session is bound to grants seats.
    if (isBound || !message.isGranting()) {
      calls.notice(message, issuer, now);
    }
    if (sent != null && earlyNotices.size() < EARLY_NOTICES_MAX) {
      earlyNotices.add(message);
    }
  }

  private boolean needsResume() {
    return epoch > 0 && !isBound;
  }

  private JsonObject nextRequest(Moment now) {
    if (needsResume()) {
      if (resume == null) {
        JsonObject fields =
            JsonObject.EMPTY
                .with("t", "resume")
                .with("session", id)
                .with("secret", secret)
                .with("epoch", epoch)
                .with("request", Encodings.randomId(random, 16));
        resume = new Pending(null, fields, now.monotonicMs());
      }
      return resume.fields.with("attempt", ++resume.attempt);
    }
    if (epoch == 0 && request != null && now.monotonicMs() > request.sinceMs + server.leaseMs()) {
      // The servers may have forgotten the session, and would carry out a repeat a second time.
      restart("reclaimed", now);
    }
    while (request == null && !calls.unsent.isEmpty()) {
      begin(calls.unsent.remove(), now);
    }
    if (request == null || request.call.type == Call.Type.RETURN) {
      return request == null ? null : request.fields;
    }
    // An older server would refuse the field, so each copy decides for itself.
    boolean isBooked = request.call.type == Call.Type.CHECKOUT && server.hasBookings();
    return request
        .fields
        .with("attempt", ++request.attempt)
        .with("epoch", epoch)
        .with("booking", isBooked ? identity.booking() : null);
  }

  private void begin(Call call, Moment now) {
    if (epoch == 0 && call.type.givesBack()) {
      calls.finish(call, new Body.Empty());
      return;
    }
    JsonObject fields = call.fields;
    if (call.type != Call.Type.RETURN) {
      if (seq == 0) {
        id = Encodings.randomId(random, 16);
        secret = Encodings.randomId(random, 32);
        fields = fields.with("opening", identity.opening().with("secret", secret));
      }
      fields = fields.with("session", id).with("seq", seq + 1).with("awaited", seq + 1);
      seq += Math.max(1, call.wanted.size());
    }
    if (call.waitMs > 0) {
      fields = fields.with("waitMs", Math.max(1, Math.round(call.waitEndMs() - now.monotonicMs())));
    }
    call.wasSent = true;
    request = new Pending(call, fields, now.monotonicMs());
  }

  private void answered(ServerMessage answer, Issuer issuer, Moment now) {
    checkFits(answer);
    Moment asked = sent;
    sent = null;
    roundTripMs = now.monotonicMs() - asked.monotonicMs();
    List<ServerMessage> notices = List.copyOf(earlyNotices);
    earlyNotices.clear();
    if (answer.body() instanceof Body.Refusal refusal) {
      refused(refusal, now);
      return;
    }
    accept(answer, issuer, now);
    for (ServerMessage notice : notices) {
      calls.notice(notice, issuer, now);
    }
    // Last, so that no other thread sees a new lease on a grant that has ended.
    confirm(answer, asked);
    if (answer.epoch() == 0) {
      // A first request that is denied leaves no session.
      restart("reclaimed", now);
    } else if (answer.epoch() != ServerMessage.ABSENT) {
      epoch = answer.epoch();
      isBound = true;
    }
  }

  private void checkFits(ServerMessage answer) {
    List<String> fitting = needsResume() ? List.of("resumed") : request.call.type.answers;
    if (!answer.type().equals("error") && !fitting.contains(answer.type())) {
      throw new MalformedException("the answer does not fit the request");
    }
  }

  private void accept(ServerMessage answer, Issuer issuer, Moment now) {
    if (answer.body() instanceof Body.Resumed resumed) {
      resume = null;
      calls.resumed(resumed, issuer, now);
      return;
    }
    Call call = request.call;
    request = null;
    if (answer.body() instanceof Body.Queued) {
      heartbeats.queueEntered();
    }
    calls.answered(call, answer, issuer, now);
  }

  private void confirm(ServerMessage answer, Moment asked) {
    pauseMs = PAUSE_MS_MIN;
    refusedSinceMs = Double.POSITIVE_INFINITY;
    isBusy = false;
    if (!answer.type().equals("denied") && !answer.type().equals("returned")) {
      calls.holdings.lease.confirm(asked, answer.leaseExtensionMs(), !isBound);
    }
  }

  private void refused(Body.Refusal refusal, Moment now) {
    String code = refusal.code();
    boolean isAboutSession = Set.of("ENDED", "SUPERSEDED", "UNKNOWN_SESSION").contains(code);
    if (refusal.isRetryable()) {
      postpone(code, now);
    } else if (needsResume() || isAboutSession && epoch == 0) {
      restart(
          Objects.requireNonNullElse(
              refusal.reason(), code.equals("SUPERSEDED") ? "superseded" : "reclaimed"),
          now);
    } else if (isAboutSession) {
      // Either the session has ended, or only what the request had obtained. A resume shows which.
      if (code.equals("ENDED")) {
        askAgain(now);
      }
      unbind();
    } else {
      giveUp(refusal);
    }
  }

  private void giveUp(Body.Refusal refusal) {
    // Any other error is given before the log, so the request's numbers are still free.
    if (request.fields.has("seq") && (epoch == 0 || !refusal.code().equals("REFUSED"))) {
      seq = request.fields.whole("seq") - 1;
    }
    Map<String, Object> details = refusal.details().with("code", refusal.code()).toMap();
    calls.refuse(request.call, new LicenseException("REFUSED", refusal.message(), details));
    request = null;
  }

  private void postpone(String code, Moment now) {
    pausedUntilMs = now.monotonicMs() + pauseMs * (1 - random.nextDouble() / 4);
    pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
    if (code.equals("BUSY")) {
      isBusy = true;
    } else {
      refusedSinceMs = Math.min(refusedSinceMs, now.monotonicMs());
      unbind();
    }
  }

  /**
   * Makes a new request in place of the one in flight, unless that only gave back what has ended
   * anyway.
   */
  private void askAgain(Moment now) {
    if (request != null && request.call.type.givesBack()) {
      calls.finish(request.call, new Body.Empty());
    } else if (request != null) {
      calls.ask(request.call, now);
    }
    request = null;
  }

  private void restart(String reason, Moment now) {
    askAgain(now);
    calls.sessionEnded(reason, now);
    epoch = 0;
    seq = 0;
    resume = null;
    unbind();
  }
}
