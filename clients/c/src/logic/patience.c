#include "logic/patience.h"

enum {
  /** A server that is slow gets this multiple of its last response time. */
  RESPONSE_FACTOR = 4,
  /** Leaves time for a new connection before the seat is reported as lost (guarantee L4 Lost). */
  AFTER_SLEEP_MS_MAX = 2000,
};

static int64_t short_patience_ms(const struct session *session) {
  return greater(PATIENCE_MS_MIN, RESPONSE_FACTOR * session->answer_ms);
}

static int64_t patience_of_call_ms(const struct session *session, const struct call *call, int64_t timeout_ms) {
  if (call->has_result || call->stage == STAGE_QUEUED || call->stage == STAGE_POSTPONED) return NEVER_MS;
  if (call->kind == CALL_GOODBYE) return lesser(PATIENCE_MS_MIN, timeout_ms / 2);
  bool is_checkin = call->kind == CALL_CHECKIN || call->kind == CALL_ACKNOWLEDGE;
  if (is_checkin) return lesser(short_patience_ms(session), timeout_ms / 2);
  return call->has_caller ? timeout_ms / 2 : NEVER_MS;
}

int64_t patience_ms(const struct session *session, int64_t timeout_ms) {
  // A resume needs a commit, and another connection would only begin it again.
  if (session->resume.number != 0) return NEVER_MS;
  int64_t least_ms = session->has_slept ? lesser(short_patience_ms(session), AFTER_SLEEP_MS_MAX) : NEVER_MS;
  for (const struct call *call = session->calls->first_unqueued; call != NULL; call = call->next) {
    least_ms = lesser(least_ms, patience_of_call_ms(session, call, timeout_ms));
  }
  return least_ms;
}
