#include <string.h>

#include "json/write.h"
#include "logic/answers.h"
#include "logic/messages.h"
#include "logic/session.h"

enum {
  PAUSE_MS_MIN = 20,
  PAUSE_MS_MAX = 1000,
  /** A server answers all heartbeats within this interval together. */
  ROUND_MS = 100,
  /** With more early notices the session is resumed instead, which shows their effect too. */
  EARLY_NOTICE_BYTES_MAX = 1024 * 1024,
};

static int64_t now_ms(const struct session *session) { return session->clock->now.monotonic_ms; }

/** The oldest resume or request whose answer the server owes, or NULL. */
static const struct sent *oldest_sent(const struct session *session) {
  const struct sent *oldest = session->resume.number == 0 ? NULL : &session->resume;
  for (const struct call *call = session->calls->first_unqueued; call != NULL; call = call->next) {
    const struct sent *sent = &call->request.sent;
    if (sent->number != 0 && (oldest == NULL || sent->number < oldest->number)) oldest = sent;
  }
  return oldest;
}

static int64_t sent_ms(const struct sent *sent) {
  return sent == NULL || sent->number == 0 ? NEVER_MS : sent->at.monotonic_ms;
}

static void update_waiting(struct session *session) {
  session->waiting_since_ms = lesser(sent_ms(oldest_sent(session)), sent_ms(&session->heartbeat));
}

static bool has_request_in_flight(const struct session *session) {
  for (const struct call *call = session->calls->first_unqueued; call != NULL; call = call->next) {
    if (call->stage == STAGE_IN_FLIGHT) return true;
  }
  return false;
}

/** The server has answered a message that was sent then. */
static void note_answer(struct session *session, const struct json *answer, struct instant sent) {
  const char *receipt = json_text_or(answer, "receipt", NULL);
  if (receipt != NULL && strlen(receipt) < RECEIPT_SIZE) text_copy(session->receipt, RECEIPT_SIZE, receipt);
  session->pause_ms = 0;
  // A server whose disk is full answers heartbeats, and still refuses the requests in flight.
  if (!message_is(answer, "heartbeatAnswer") || !has_request_in_flight(session)) session->is_busy = false;
  session->answer_ms = now_ms(session) - sent.monotonic_ms;
  update_waiting(session);
}

static void confirm(struct session *session, const struct json *answer, struct instant sent) {
  holdings_confirm(session->calls->holdings, sent, json_whole(answer, "leaseExtensionMs"));
  session->heartbeats_from_ms = greater(session->heartbeats_from_ms, sent.monotonic_ms);
  struct instant woke_at = session->woke_at;
  if (sent.monotonic_ms >= woke_at.monotonic_ms && !instant_is_skewed(sent, instant_offset_ms(woke_at)))
    session->has_slept = false;
}

static void back_off(struct session *session) {
  if (now_ms(session) < session->paused_until_ms) return;
  session->pause_ms = lesser(greater(2 * session->pause_ms, PAUSE_MS_MIN), PAUSE_MS_MAX);
  session->paused_until_ms = now_ms(session) + session->pause_ms;
}

static void postpone(struct session *session, const struct json *refusal) {
  back_off(session);
  session->is_busy = json_is(refusal, "code", "BUSY");
  session->is_store_full = json_is(json_member(refusal, "details"), "reason", "STORE_FULL");
  if (session->is_busy) {
    // The leader is alive, and more connections would only add to its load.
    update_waiting(session);
  } else {
    session_unbind(session);
  }
}

/** Clients that were answered together send their next heartbeats together, one or two rounds early. */
static int64_t heartbeat_lead_ms(const struct session *session) {
  int64_t rounds = 1 + crypto_random_up_to(1);
  return lesser(greater(rounds * ROUND_MS - session->answer_ms, 0), session_lease_ms(session) / 40);
}

static void receive_heartbeat_answer(struct session *session, const struct json *answer) {
  struct sent sent = session->heartbeat;
  if (sent.number == 0 || sent.number != json_number(answer, "number")) return;
  session->heartbeat.number = 0;
  if (message_is(answer, "heartbeatRefused")) {
    // Whatever the reason, a resume shows what is left of the session.
    postpone(session, answer);
    return;
  }
  session->queue_lease_ms = json_whole(answer, "leaseMs");
  session->return_over_ms = json_whole(answer, "returnOverMs");
  session->spread_over_ms = json_whole(answer, "spreadOverMs");
  answers_ending(session->calls, json_list(answer, "ending"));
  note_answer(session, answer, sent.at);
  confirm(session, answer, sent.at);
  session->heartbeats_from_ms -= heartbeat_lead_ms(session);
}

static bool is_numbered(const struct call *call) { return call->stage == STAGE_IN_FLIGHT && call->request.seq > 0; }

static bool follows_unanswered(const struct session *session, const struct call *call) {
  const struct call *first = session->calls->first_unqueued;
  while (first != call && !is_numbered(first)) first = first->next;
  return first != call && is_numbered(call);
}

/** The servers refuse the requests behind a postponed one as too early, so all of them are sent again. */
static void repeat_from(struct call *call) {
  if (!is_numbered(call)) return;
  for (; call != NULL; call = call->next) {
    if (is_numbered(call)) call->request.sent.number = 0;
  }
}

/** The requests behind this one have skipped its number, so none of them is carried out. They get new numbers. */
static void free_number(struct session *session, struct call *call) {
  session->state.last_seq = call->request.seq - 1;
  repeat_from(call);
  for (struct call *later = call->next; later != NULL; later = later->next) {
    if (is_numbered(later)) later->stage = later->has_result ? STAGE_DONE : STAGE_UNSENT;
  }
}

/** Either the session has ended, or only what the request had obtained. A resume shows which. */
static void doubt_session(struct session *session, struct call *call, const struct json *error) {
  if (json_is(error, "code", "ENDED")) {
    if (call_releases(call)) {
      calls_finish(call);
    } else {
      calls_repeat(session->calls, call);
    }
  }
  postpone(session, error);
}

static void refuse_request(struct session *session, struct call *call, const struct json *error) {
  if (follows_unanswered(session, call)) {
    // It may only have come too early.
    repeat_from(call);
    back_off(session);
  } else {
    // Any other refusal comes before the log, so the request's number is still free.
    bool is_number_used = session->state.epoch > 0 && json_is(error, "code", "REFUSED");
    if (is_numbered(call) && !is_number_used) free_number(session, call);
    answers_refusal(call, error);
  }
  update_waiting(session);
}

/** `call` is NULL for a resume, here and below. */
static void receive_error(struct session *session, struct call *call, const struct json *error) {
  bool is_superseded = json_is(error, "code", "SUPERSEDED");
  bool is_about_session = is_superseded || json_is(error, "code", "ENDED") || json_is(error, "code", "UNKNOWN_SESSION");
  if (json_is_true(error, "retryable")) {
    // A request whose answer is withheld has been executed, so the later ones skip no number.
    bool is_withheld = json_is(json_member(error, "details"), "reason", "NOT_OPEN_YET");
    if (call != NULL && !is_withheld) repeat_from(call);
    postpone(session, error);
  } else if (call == NULL || (is_about_session && session->state.epoch == 0)) {
    session_restart(session, json_text_or(error, "reason", is_superseded ? "superseded" : "reclaimed"));
    postpone(session, error);
  } else if (is_about_session) {
    doubt_session(session, call, error);
  } else {
    refuse_request(session, call, error);
  }
}

static bool is_outdated(const struct session *session, const struct json *message) {
  return json_number_or(message, "epoch", session->state.epoch) < session->state.epoch;
}

static void replay_notices(struct session *session) {
  const char *at = buffer_text(&session->early_notices);
  const char *end = at + session->early_notices.length;
  struct json notice;
  while (at < end && json_parse_next(&notice, &at, end, JSON_MESSAGE)) {
    if (!is_outdated(session, &notice)) answers_notice(session->calls, &notice);
    json_free(&notice);
  }
  const struct sent *oldest = oldest_sent(session);
  if (oldest == NULL || oldest->number > session->early_notices_until_id) buffer_free(&session->early_notices);
}

static void receive_result(struct session *session, struct call *call, const struct json *answer, struct instant sent) {
  struct session_state *state = &session->state;
  note_answer(session, answer, sent);
  if (call == NULL) {
    state->resume_attempt = 0;
    answers_resumed(session->calls, answer);
  } else {
    calls_note_progress(session->calls);
    answers_to_call(session->calls, call, answer);
    if (call_is_sessionless(call)) return;
  }
  if (message_is(answer, "queued")) session->queue_lease_ms = 0;
  if (!message_is(answer, "denied")) confirm(session, answer, sent);
  state->epoch = json_number_or(answer, "epoch", state->epoch);
  session->is_bound = true;
  // A first request that is denied leaves no session.
  if (state->epoch == 0 || (call != NULL && call->kind == CALL_GOODBYE)) session_restart(session, "reclaimed");
  replay_notices(session);
}

static void receive_answer(struct session *session, const struct json *answer) {
  double id = json_number(answer, "id");
  struct call *call = session->calls->first_unqueued;
  while (call != NULL && call->request.sent.number != id) call = call->next;
  struct sent *sent = call == NULL ? &session->resume : &call->request.sent;
  if (id == 0 || sent->number != id) return;
  bool is_error = message_is(answer, "error");
  if (!is_error && !(call == NULL ? message_is(answer, "resumed") : answers_fit(call, answer))) {
    link_fail(session->link, "NO_SERVER", "its response does not match the request");
    return;
  }
  sent->number = 0;
  // A status request only asks for the time, which a borrow can do without.
  if (is_error && (call == NULL || call->kind != CALL_STATUS)) {
    receive_error(session, call, answer);
  } else {
    receive_result(session, call, answer, sent->at);
  }
}

static void receive_notice(struct session *session, const struct json *notice) {
  if (is_outdated(session, notice)) return;
  bool is_expected = session->is_bound && calls_queued(session->calls, json_number(notice, "seq")) != NULL;
  if (session->is_bound || !message_is(notice, "granted")) answers_notice(session->calls, notice);
  if (is_expected || oldest_sent(session) == NULL) return;
  struct buffer *notices = &session->early_notices;
  session->early_notices_until_id = session->last_id;
  json_write_canonical(notices, notice, NULL, NULL);
  buffer_add_char(notices, '\n');
  if (notices->has_failed || notices->length > EARLY_NOTICE_BYTES_MAX) session_unbind(session);
}

void session_receive(struct session *session, const struct json *message) {
  if (message_is(message, "heartbeatAnswer") || message_is(message, "heartbeatRefused")) {
    receive_heartbeat_answer(session, message);
  } else if (json_member(message, "id") != NULL) {
    receive_answer(session, message);
  } else {
    receive_notice(session, message);
  }
}
