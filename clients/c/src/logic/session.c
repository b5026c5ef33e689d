#include "logic/session.h"

#include "logic/answers.h"

/** Until a server has answered, the time of its handshake stands for its response time, up to this limit. */
enum { FIRST_ANSWER_MS_MAX = 1000 };

void session_init(struct session *session, const struct identity *identity, struct calls *calls) {
  *session = (struct session){.clock = calls->clock, .calls = calls, .identity = *identity};
  session_use(session, NULL);
}

void session_free(struct session *session) { buffer_free(&session->early_notices); }

void session_unbind(struct session *session) {
  session->is_bound = false;
  session->resume.number = session->heartbeat.number = 0;
  for (struct call *call = session->calls->first; call != NULL; call = call->next) call->request.sent.number = 0;
  buffer_free(&session->early_notices);
}

void session_use(struct session *session, struct link *link) {
  session_unbind(session);
  session->link = link;
  session->waiting_since_ms = NEVER_MS;
  session->paused_until_ms = LONG_AGO_MS;
  session->answer_ms = 0;
  session->is_busy = false;
  if (link == NULL) return;
  link->has_carried_session = true;
  session->answer_ms = lesser(link->stage_since_ms - link->dialled_ms, FIRST_ANSWER_MS_MAX);
  session->return_over_ms = link->view.return_over_ms;
  session->spread_over_ms = link->view.spread_over_ms;
}

void session_restart(struct session *session, const char *reason) {
  answers_session_ended(session->calls, reason);
  session->state = (struct session_state){0};
  session_unbind(session);
  clock_step_again(session->clock);
}

bool session_needs_server(const struct session *session) {
  return calls_are_pending(session->calls) || session_lease_ms(session) < NEVER_MS;
}

int64_t session_lease_ms(const struct session *session) {
  bool is_queued = calls_are_queued(session->calls);
  return lesser(holdings_shortest_lease_ms(session->calls->holdings), is_queued ? session->queue_lease_ms : NEVER_MS);
}
