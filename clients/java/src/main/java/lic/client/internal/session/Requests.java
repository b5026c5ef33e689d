package lic.client.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import lic.client.internal.json.JsonObject;
import lic.client.internal.time.Moment;

/** The unanswered requests of a session, in the order of their sequence numbers. */
final class Requests {
  /** Further calls wait in the client, since the servers remember a limited number of results. */
  static final int IN_FLIGHT_MAX = 512;

  /** A request, which is repeated until it is answered. */
  static final class Pending {
    /** Null for a resume. */
    final Call call;

    /** What all copies share. */
    final JsonObject fields;

    /** 0 for a resume, a return, a presentation and a status, which have no number. */
    final long seq;

    final double sinceMs;
    int attempt;

    /** The id of the newest copy. Answers to older copies are ignored. */
    long id;

    /** When the newest copy was sent. Null while another copy is needed. */
    Moment sent;

    Pending(Call call, JsonObject fields, long seq, double sinceMs) {
      this.call = call;
      this.fields = fields;
      this.seq = seq;
      this.sinceMs = sinceMs;
    }
  }

  private final List<Pending> unanswered = new ArrayList<>();
  private long nextSeq = 1;

  /** Null if all requests are answered. */
  Pending oldest() {
    return unanswered.isEmpty() ? null : unanswered.get(0);
  }

  /** Whether the next numbered request begins a session. */
  boolean isUnused() {
    return nextSeq == 1;
  }

  /** The numbered request that has waited longest. Null if there is none. */
  Pending oldestNumbered() {
    return unanswered.stream().filter(request -> request.seq > 0).findFirst().orElse(null);
  }

  /** The lowest number that has no answer. */
  long awaitedSeq() {
    Pending oldest = oldestNumbered();
    return oldest == null ? nextSeq : oldest.seq;
  }

  /** The request whose unanswered copy was sent first. Null if there is none. */
  Pending oldestInFlight() {
    Pending oldest = null;
    for (Pending request : unanswered) {
      if (request.sent != null && (oldest == null || request.id < oldest.id)) {
        oldest = request;
      }
    }
    return oldest;
  }

  /** The first call that may be sent behind the unanswered requests, or null. */
  Call nextOf(Set<Call> unsent) {
    // The first request of a session goes alone, because its answer has the epoch.
    boolean isOpening = !isUnused() && awaitedSeq() == 1;
    if (isOpening || unanswered.size() >= IN_FLIGHT_MAX) {
      return null;
    }
    for (Call call : unsent) {
      if (call.type == Call.Type.GOODBYE) {
        // The client stops after it, and could not repeat a request that no number puts before it.
        boolean areAllNumbered = unanswered.stream().allMatch(request -> request.seq > 0);
        return call == unsent.iterator().next() && areAllNumbered ? call : null;
      }
      if (!couldOvertake(call)) {
        return call.type.isNumbered() && nextSeq - awaitedSeq() >= IN_FLIGHT_MAX ? null : call;
      }
    }
    return null;
  }

  /** A return has no number, so it could take effect before the request that it undoes. */
  private boolean couldOvertake(Call call) {
    return call.type == Call.Type.RETURN
        && unanswered.stream().anyMatch(request -> call.returnId().equals(request.call.returnId()));
  }

  /** Numbers a call that is about to be sent. A checkout takes one number for each feature. */
  void add(Call call, JsonObject fields, double nowMs) {
    boolean isNumbered = call.type.isNumbered();
    unanswered.add(new Pending(call, fields, isNumbered ? nextSeq : 0, nowMs));
    nextSeq += isNumbered ? Math.max(1, call.wanted.size()) : 0;
  }

  /** The requests that need a copy. */
  List<Pending> due() {
    return unanswered.stream().filter(request -> request.sent == null).toList();
  }

  /** The request that waits for the answer with this id, or null. */
  Pending awaiting(long id) {
    for (Pending request : unanswered) {
      if (request.sent != null && request.id == id) {
        return request;
      }
    }
    return null;
  }

  void remove(Pending request) {
    unanswered.remove(request);
  }

  /** Repeats a request, and all later ones, which the server refuses as too early. */
  void repeatFrom(Pending first) {
    for (Pending request : unanswered.subList(unanswered.indexOf(first), unanswered.size())) {
      request.sent = null;
    }
  }

  void repeatAll() {
    if (!unanswered.isEmpty()) {
      repeatFrom(oldest());
    }
  }

  /** Forgets all requests, and continues with this number. Returns their calls in order. */
  List<Call> rewindTo(long seq) {
    List<Call> calls = unanswered.stream().map(request -> request.call).toList();
    unanswered.clear();
    nextSeq = seq;
    return calls;
  }
}
