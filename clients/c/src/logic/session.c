#include "logic/session.h"

#include "logic/answers.h"
#include "logic/requests.h"

enum {
  /** Keeps a server that names an absurd lease from wasting the CPU. */
  HEARTBEAT_MS_MIN = 25,
};

void session_init(struct session *session, const struct identity *identity, struct calls *calls) {
  *session = (struct session){.clock = calls->clock, .calls = calls, .identity = *identity};
  session_use(session, NULL);
}

void session_free(struct session *session) { buffer_free(&session->early_notices); }

void session_unbind(struct session *session) {
  session->is_bound = false;
  session->sent.number = session->heartbeat.number = 0;
  buffer_free(&session->early_notices);
}

void session_use(struct session *session, struct link *link) {
  session_unbind(session);
  session->link = link;
  session->waiting_since_ms = INFINITY;
  session->paused_until_ms = -INFINITY;
  session->answer_ms = 0;
  session->is_busy = false;
  if (link == NULL) return;
  link->has_carried_session = true;
  session->return_over_ms = link->view.return_over_ms;
}

void session_restart(struct session *session, const char *reason) {
  answers_session_ended(session->calls, reason);
  session->state = (struct session_state){0};
  session_unbind(session);
  clock_step_again(session->clock);
}

bool session_needs_server(const struct session *session) {
  return calls_are_pending(session->calls) || session_lease_ms(session) < INFINITY;
}

double session_lease_ms(const struct session *session) {
  bool is_queued = calls_first_in(session->calls, STAGE_QUEUED) != NULL;
  return lesser(holdings_shortest_lease_ms(session->calls->holdings), is_queued ? session->queue_lease_ms : INFINITY);
}

static void send_message(struct session *session, struct buffer *message) {
  session->waiting_since_ms = lesser(session->waiting_since_ms, session->clock->now.monotonic_ms);
  link_send(session->link, message);
}

/** A sequence number is taken only now, since the servers refuse a request that skips one. */
static void take_off(struct session *session, struct call *call) {
  struct session_state *state = &session->state;
  double now_ms = session->clock->now.monotonic_ms;
  call->stage = STAGE_IN_FLIGHT;
  state->request = (struct request){.call = call, .since_ms = now_ms};
  if (call_is_sessionless(call)) return;
  if (state->last_seq == 0) {
    crypto_random_id(state->id, sizeof state->id);
    crypto_random_id(state->secret, sizeof state->secret);
  }
  state->request.seq = state->last_seq + 1;
  state->last_seq += greater((double)call->item_count, 1);
  if (call->kind == CALL_CHECKOUT) call->checkout_seq = state->request.seq;
  if (call->kind == CALL_CONSUME && call->id[0] == '\0') crypto_random_id(call->id, ID_SIZE);
  if (call->wait_ms > 0) state->request.wait_ms = (double)(int64_t)greater(call_wait_until_ms(call) - now_ms, 1);
}

/** Returns whether there is a request to send. */
static bool prepare_request(struct session *session) {
  struct session_state *state = &session->state;
  while (state->request.call == NULL) {
    struct call *call = calls_first_in(session->calls, STAGE_UNSENT);
    if (call == NULL) return false;
    if (state->epoch > 0 || call_takes(call) || call_is_sessionless(call)) {
      take_off(session, call);
    } else {
      calls_finish(call);
    }
  }
  state->request.attempt++;
  return true;
}

static void send_request(struct session *session) {
  struct session_state *state = &session->state;
  bool resumes = state->epoch > 0 && !session->is_bound;
  if (resumes && state->resume_attempt++ == 0) crypto_random_id(state->resume_id, sizeof state->resume_id);
  if (!resumes && !prepare_request(session)) return;
  session->sent = (struct sent){++session->last_id, session->clock->now};
  struct buffer message = resumes ? requests_resume(session) : requests_call(session);
  send_message(session, &message);
}

static bool is_heartbeat_due(const struct session *session) {
  double interval_ms = greater(session_lease_ms(session) / 4, HEARTBEAT_MS_MIN);
  if (interval_ms == INFINITY) return false;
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
  const struct session_state *state = &session->state;
  return state->epoch == 0 && state->request.seq == 1 && session->sent.number == 0 &&
         session->clock->now.monotonic_ms > state->request.since_ms + session->link->view.lease_ms;
}

void session_send(struct session *session) {
  if (!session_needs_server(session)) {
    if (session->heartbeat.number == 0) session->waiting_since_ms = INFINITY;
    return;
  }
  if (session->link == NULL || !clock_reached(session->clock, session->paused_until_ms)) return;
  if (is_too_old_to_open(session)) session_restart(session, "reclaimed");
  if (session->sent.number == 0) send_request(session);
  if (session->is_bound && session->heartbeat.number == 0 && is_heartbeat_due(session)) send_heartbeat(session);
}
