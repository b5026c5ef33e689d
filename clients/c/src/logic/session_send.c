// Decides which of a session's messages are due, and sends them.
#include "base/failure.h"
#include "logic/requests.h"
#include "logic/session.h"

enum {
  /** Keeps a server that names an absurd lease from wasting the CPU. */
  HEARTBEAT_MS_MIN = 25,
};

static void send_message(struct session *session, struct buffer *message) {
  session->waiting_since_ms = lesser(session->waiting_since_ms, session->clock->now.monotonic_ms);
  link_send(session->link, message);
}

/** A sequence number is taken only now, since the servers refuse a request that skips one. */
static void take_off(struct session *session, struct call *call) {
  struct session_state *state = &session->state;
  int64_t now_ms = session->clock->now.monotonic_ms;
  call->stage = STAGE_IN_FLIGHT;
  call->request = (struct request){.has_label = session->link->view.has_holder_fields, .since_ms = now_ms};
  if (call_is_sessionless(call)) return;
  if (state->last_seq == 0) {
    crypto_random_id(state->id, sizeof state->id);
    crypto_random_id(state->secret, sizeof state->secret);
  }
  call->request.seq = state->last_seq + 1;
  state->last_seq += call->item_count > 1 ? (double)call->item_count : 1;
  if (call->kind == CALL_CHECKOUT) call->checkout_seq = call->request.seq;
  if (call->kind == CALL_CONSUME && call->id[0] == '\0') crypto_random_id(call->id, ID_SIZE);
  if (call->wait_ms > 0) call->request.wait_ms = greater(call_wait_until_ms(call) - now_ms, 1);
}

/** What is in flight before some call. */
struct flight {
  size_t count;
  /** The lowest unanswered number; 0 if there is none. */
  double awaited;
  /** No number may follow: the epoch is not known yet, or the session is ending. */
  bool is_closed;
};

/** A refund must not overtake its consumption, nor a return its borrow. */
static bool awaits_its_subject(const struct session *session, const struct call *call) {
  if (call->kind != CALL_RETURN) return false;
  for (const struct call *other = session->calls->first_unqueued; other != call; other = other->next) {
    if (other->stage == STAGE_IN_FLIGHT && text_equal(other->id, call->id)) return true;
  }
  return false;
}

static void send_copy(struct session *session, struct call *call, double awaited) {
  if (call->request.seq == 1) text_copy(session->link->opened_session, ID_SIZE, session->state.id);
  call->request.attempt++;
  call->request.sent = (struct sent){++session->last_id, session->clock->now};
  struct buffer message = requests_call(session, call, awaited);
  send_message(session, &message);
}

/** A server without these fields would book the request under the session's names. */
static bool needs_upgrade(const struct session *session, const struct call *call) {
  if (!call_takes(call) || session->link->view.has_holder_fields) return false;
  const struct holder *holder = &call->items[0].wanted.holder;
  return holder->user[0] != '\0' || holder->project[0] != '\0';
}

static void fail_for_upgrade(struct session *session, struct call *call) {
  fail(&call->error, "UPGRADE_REQUIRED",
       "The license servers do not support a user or project for each request. Ask the administrator to upgrade the "
       "servers and finalize the upgrade.");
  calls_abandon(session->calls, call);
  clock_step_again(session->clock);
}

/** Repeats come before new requests, and both in the order of their numbers (guarantee I5 Exactly once). */
static void send_requests(struct session *session) {
  struct flight flight = {0};
  for (struct call *call = session->calls->first_unqueued; call != NULL; call = call->next) {
    if (call->stage == STAGE_UNSENT && call->kind != CALL_CONNECT) {
      bool must_wait = call_is_sessionless(call) ? awaits_its_subject(session, call) : flight.is_closed;
      if (must_wait || flight.count >= REQUESTS_IN_FLIGHT_MAX) continue;
      if (session->state.epoch == 0 && call_releases(call)) {
        calls_finish(call);
      } else if (needs_upgrade(session, call)) {
        fail_for_upgrade(session, call);
      } else {
        take_off(session, call);
      }
    }
    if (call->stage != STAGE_IN_FLIGHT) continue;
    flight.count++;
    if (flight.awaited == 0) flight.awaited = call->request.seq;
    if (call->request.seq == 1 || call->kind == CALL_GOODBYE) flight.is_closed = true;
    if (call->request.sent.number == 0) send_copy(session, call, flight.awaited);
  }
}

static void send_resume(struct session *session) {
  struct session_state *state = &session->state;
  if (state->resume_attempt++ == 0) crypto_random_id(state->resume_id, sizeof state->resume_id);
  session->resume = (struct sent){++session->last_id, session->clock->now};
  struct buffer message = requests_resume(session);
  send_message(session, &message);
}

static bool is_heartbeat_due(const struct session *session) {
  int64_t lease_ms = session_lease_ms(session);
  if (lease_ms == NEVER_MS) return false;
  if (session->has_slept) return true;
  int64_t interval_ms = greater(lease_ms / 4, HEARTBEAT_MS_MIN);
  return instant_is_skewed(session->clock->now, session->calls->holdings->lease.clock_offset_ms) ||
         clock_reached(session->clock, session->heartbeats_from_ms + interval_ms);
}

static void send_heartbeat(struct session *session) {
  session->heartbeat = (struct sent){++session->last_heartbeat, session->clock->now};
  struct buffer message = requests_heartbeat(session);
  send_message(session, &message);
}

/** The servers may have forgotten a session that began so long ago, and would carry out a repeat a second time. */
static bool is_too_old_to_open(const struct session *session) {
  for (const struct call *call = session->calls->first_unqueued; call != NULL; call = call->next) {
    const struct request *request = &call->request;
    if (call->stage != STAGE_IN_FLIGHT || request->seq != 1 || request->sent.number != 0) continue;
    return session->clock->now.monotonic_ms > request->since_ms + session->link->view.lease_ms;
  }
  return false;
}

void session_send(struct session *session) {
  if (!session_needs_server(session)) {
    if (session->heartbeat.number == 0) session->waiting_since_ms = NEVER_MS;
    return;
  }
  if (session->link == NULL || !clock_reached(session->clock, session->paused_until_ms)) return;
  if (is_too_old_to_open(session)) {
    text_copy(session->abandoned_id, ID_SIZE, session->state.id);
    session_restart(session, "reclaimed");
  }
  // That session may still be opened there, and a late grant from its queue would pass for one of this session.
  if (session->abandoned_id[0] != '\0' && text_equal(session->link->opened_session, session->abandoned_id)) {
    link_fail(session->link, "NO_SERVER", "no answer within a lease");
    return;
  }
  // The heartbeat goes first, so that it does not wait at the server behind a burst of requests.
  if (session->is_bound && session->heartbeat.number == 0 && is_heartbeat_due(session)) send_heartbeat(session);
  if (session->is_bound || session->state.epoch == 0) {
    send_requests(session);
  } else if (session->resume.number == 0) {
    send_resume(session);
  }
}
