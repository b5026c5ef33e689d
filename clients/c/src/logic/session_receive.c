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

static double now_ms(const struct session *session) { return session->clock->now.monotonic_ms; }

static double sent_ms(const struct sent *sent) { return sent->number == 0 ? INFINITY : sent->at.monotonic_ms; }

/** The server has answered a message that was sent then. */
static void note_answer(struct session *session, const struct json *answer, struct instant sent) {
  const char *receipt = json_text_or(answer, "receipt", NULL);
  if (receipt != NULL && strlen(receipt) < RECEIPT_SIZE) text_copy(session->receipt, RECEIPT_SIZE, receipt);
  session->pause_ms = 0;
  session->is_busy = false;
  session->answer_ms = now_ms(session) - sent.monotonic_ms;
  session->waiting_since_ms = lesser(sent_ms(&session->sent), sent_ms(&session->heartbeat));
}

static void confirm(struct session *session, const struct json *answer, struct instant sent) {
  holdings_confirm(session->calls->holdings, sent, json_number(answer, "leaseExtensionMs"));
  session->heartbeats_from_ms = greater(session->heartbeats_from_ms, sent.monotonic_ms);
}

static void postpone(struct session *session, const struct json *refusal) {
  session->pause_ms = lesser(greater(2 * session->pause_ms, PAUSE_MS_MIN), PAUSE_MS_MAX);
  session->paused_until_ms = now_ms(session) + session->pause_ms;
  session->is_busy = json_is(refusal, "code", "BUSY");
  if (session->is_busy) {
    // The leader is alive, and more connections would only add to its load.
    session->waiting_since_ms = sent_ms(&session->heartbeat);
  } else {
    session_unbind(session);
  }
}

/** Clients that were answered together send their next heartbeats together, one or two rounds early. */
static double heartbeat_lead_ms(const struct session *session) {
  double rounds = crypto_random_fraction() < 0.5 ? 1 : 2;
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
  session->queue_lease_ms = json_number(answer, "leaseMs");
  session->return_over_ms = json_number(answer, "returnOverMs");
  answers_ending(session->calls, json_list(answer, "ending"));
  note_answer(session, answer, sent.at);
  confirm(session, answer, sent.at);
  session->heartbeats_from_ms -= heartbeat_lead_ms(session);
}

static struct call *land_request(struct session *session) {
  struct call *call = session->state.request.call;
  session->state.request = (struct request){0};
  return call;
}

/** Either the session has ended, or only what the request had obtained. A resume shows which. */
static void doubt_session(struct session *session, const struct json *error) {
  if (json_is(error, "code", "ENDED")) {
    struct call *call = land_request(session);
    if (call_takes(call) || call_is_sessionless(call)) {
      calls_repeat(session->calls, call);
    } else {
      calls_finish(call);
    }
  }
  postpone(session, error);
}

static void refuse_request(struct session *session, const struct json *error) {
  struct session_state *state = &session->state;
  // Any other refusal comes before the log, so the request's number is still free.
  bool is_number_used = state->epoch > 0 && json_is(error, "code", "REFUSED");
  if (state->request.seq > 0 && !is_number_used) state->last_seq = state->request.seq - 1;
  answers_refusal(land_request(session), error);
  session->waiting_since_ms = sent_ms(&session->heartbeat);
}

static void receive_error(struct session *session, const struct json *error) {
  bool is_superseded = json_is(error, "code", "SUPERSEDED");
  bool is_about_session = is_superseded || json_is(error, "code", "ENDED") || json_is(error, "code", "UNKNOWN_SESSION");
  if (json_is_true(error, "retryable")) {
    postpone(session, error);
  } else if (session->state.resume_attempt > 0 || (is_about_session && session->state.epoch == 0)) {
    session_restart(session, json_text_or(error, "reason", is_superseded ? "superseded" : "reclaimed"));
    postpone(session, error);
  } else if (is_about_session) {
    doubt_session(session, error);
  } else {
    refuse_request(session, error);
  }
}

static void replay_notices(struct session *session, const struct buffer *notices) {
  const char *at = buffer_text(notices);
  const char *end = at + notices->length;
  struct json notice;
  while (at < end && json_parse_next(&notice, &at, end, JSON_MESSAGE)) {
    if (json_number_or(&notice, "epoch", INFINITY) >= session->state.epoch) answers_notice(session->calls, &notice);
    json_free(&notice);
  }
}

static void receive_result(struct session *session, const struct json *answer, struct instant sent) {
  struct session_state *state = &session->state;
  bool is_sessionless = state->resume_attempt == 0 && call_is_sessionless(state->request.call);
  note_answer(session, answer, sent);
  if (state->resume_attempt > 0) {
    state->resume_attempt = 0;
    answers_resumed(session->calls, answer);
  } else {
    answers_to_call(session->calls, land_request(session), answer);
  }
  if (is_sessionless) return;
  if (message_is(answer, "queued")) session->queue_lease_ms = 0;
  if (!message_is(answer, "denied")) confirm(session, answer, sent);
  state->epoch = json_number_or(answer, "epoch", state->epoch);
  session->is_bound = true;
  // A first request that is denied leaves no session.
  if (state->epoch == 0) session_restart(session, "reclaimed");
}

static bool fits_request(const struct session *session, const struct json *answer) {
  const struct session_state *state = &session->state;
  if (state->resume_attempt > 0) return message_is(answer, "resumed") || message_is(answer, "error");
  return answers_fit(state->request.call, answer);
}

static void receive_answer(struct session *session, const struct json *answer) {
  struct sent sent = session->sent;
  if (sent.number == 0 || sent.number != json_number(answer, "id")) return;
  if (!fits_request(session, answer)) {
    link_fail(session->link, "NO_SERVER", "its answer does not fit the request");
    return;
  }
  struct buffer notices = session->early_notices;
  session->early_notices = (struct buffer){0};
  session->sent.number = 0;
  if (message_is(answer, "error")) {
    receive_error(session, answer);
  } else {
    receive_result(session, answer, sent.at);
    replay_notices(session, &notices);
  }
  buffer_free(&notices);
}

static void receive_notice(struct session *session, const struct json *notice) {
  if (json_number_or(notice, "epoch", INFINITY) < session->state.epoch) return;
  if (session->is_bound || !message_is(notice, "granted")) answers_notice(session->calls, notice);
  if (session->sent.number == 0) return;
  struct buffer *notices = &session->early_notices;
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
