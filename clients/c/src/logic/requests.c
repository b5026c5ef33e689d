#include "logic/requests.h"

#include "json/write.h"

static struct buffer begin(const char *type) {
  struct buffer out = {0};
  json_open(&out, NULL, '{');
  json_put_text(&out, "t", type);
  return out;
}

static void put_opening(struct buffer *out, const struct session *session) {
  json_open(out, "opening", '{');
  json_put_text(out, "secret", session->state.secret);
  json_put_text(out, "user", session->identity.user);
  json_put_text(out, "host", session->identity.host);
  json_put_optional_text(out, "project", session->identity.project);
  json_put_optional_text(out, "product", session->identity.product);
  json_close(out, '}');
}

static void put_session(struct buffer *out, const struct session *session, const struct request *request,
                        double awaited) {
  json_put_text(out, "session", session->state.id);
  json_put_number(out, "seq", request->seq);
  json_put_number(out, "awaited", awaited);
  json_put_number(out, "attempt", request->attempt);
  json_put_number(out, "epoch", session->state.epoch);
  if (request->seq == 1) put_opening(out, session);
}

static void put_wanted(struct buffer *out, const struct wanted *wanted, enum call_kind kind) {
  json_put_text(out, "feature", wanted->feature);
  json_put_optional_text(out, "version", wanted->version);
  json_put_optional_text(out, "releasedAt", wanted->released_at);
  json_put_number(out, "count", wanted->count);
  if (wanted->count_min < wanted->count) json_put_number(out, "countMin", wanted->count_min);
  if (kind != CALL_CONSUME) json_put_optional_text(out, "display", wanted->display);
  if (kind == CALL_CHECKOUT) json_put_optional_text(out, "shareKey", wanted->share_key);
}

static void put_holder(struct buffer *out, const struct call *call) {
  const struct holder *holder = &call->items[0].wanted.holder;
  json_put_optional_text(out, "user", holder->user);
  json_put_optional_text(out, "project", holder->project);
  if (call->request.has_label) json_put_optional_text(out, "label", holder->label);
}

static void put_checkout(struct buffer *out, const struct session *session, const struct call *call) {
  if (call->request.wait_ms > 0) json_put_whole(out, "waitMs", call->request.wait_ms);
  json_put_optional_text(out, "booking", session->identity.booking);
  if (call->item_count == 1) return;
  json_open(out, "more", '[');
  for (size_t i = 1; i < call->item_count; i++) {
    json_open(out, NULL, '{');
    put_wanted(out, &call->items[i].wanted, call->kind);
    json_close(out, '}');
  }
  json_close(out, ']');
}

static void put_borrow(struct buffer *out, const struct call *call) {
  bool has_duration = call->borrow_ms > 0;
  json_put_text(out, "borrow", call->id);
  json_open(out, "ends", '{');
  json_put_whole(out, has_duration ? "inMs" : "atMs", has_duration ? call->borrow_ms : call->borrow_until_ms);
  json_close(out, '}');
}

static void put_fields(struct buffer *out, const struct session *session, const struct call *call) {
  switch (call->kind) {
    case CALL_CHECKOUT:
      put_checkout(out, session, call);
      break;
    case CALL_CONSUME:
      json_put_text(out, "consumption", call->id);
      break;
    case CALL_BORROW:
      put_borrow(out, call);
      break;
    case CALL_RETURN:
      json_put_text(out, "borrow", call->id);
      break;
    case CALL_PRESENT:
      json_put_text(out, "token", call->token);
      break;
    case CALL_CHECKIN:
      json_put_text(out, "grant", call->id);
      break;
    case CALL_ACKNOWLEDGE:
      json_open(out, "grants", '[');
      json_put_text(out, NULL, call->id);
      json_close(out, ']');
      break;
    case CALL_CANCEL:
      json_put_number(out, "checkoutSeq", call->checkout_seq);
      break;
    case CALL_STATUS:
    case CALL_CONNECT:
    case CALL_GOODBYE:
      break;
  }
}

struct buffer requests_call(const struct session *session, const struct call *call, double awaited) {
  static const char *const types[] = {
      [CALL_CHECKOUT] = "checkout",       [CALL_CONSUME] = "consume", [CALL_BORROW] = "borrow",
      [CALL_RETURN] = "return",           [CALL_PRESENT] = "present", [CALL_CHECKIN] = "checkin",
      [CALL_ACKNOWLEDGE] = "acknowledge", [CALL_CANCEL] = "cancel",   [CALL_GOODBYE] = "goodbye",
      [CALL_STATUS] = "status",
  };
  struct buffer out = begin(types[call->kind]);
  json_put_number(&out, "id", call->request.sent.number);
  if (!call_is_sessionless(call)) put_session(&out, session, &call->request, awaited);
  if (call_takes(call)) put_wanted(&out, &call->items[0].wanted, call->kind);
  if (call_takes(call)) put_holder(&out, call);
  put_fields(&out, session, call);
  json_close(&out, '}');
  return out;
}

struct buffer requests_resume(const struct session *session) {
  const struct session_state *state = &session->state;
  struct buffer out = begin("resume");
  json_put_number(&out, "id", session->resume.number);
  json_put_text(&out, "session", state->id);
  json_put_text(&out, "secret", state->secret);
  json_put_number(&out, "epoch", state->epoch);
  json_put_text(&out, "request", state->resume_id);
  json_put_number(&out, "attempt", state->resume_attempt);
  json_close(&out, '}');
  return out;
}

/** The most grants that a heartbeat may list. */
enum { IDLE_GRANTS_MAX = 10000 };

static void put_idle(struct buffer *out, const struct session *session) {
  size_t count = 0;
  for (const struct holding *holding = session->calls->holdings->first; holding != NULL; holding = holding->next) {
    if (!holding->is_live || holding->active_at_ms == LONG_AGO_MS) continue;
    if (count == IDLE_GRANTS_MAX) break;
    if (count++ == 0) json_open(out, "idle", '[');
    json_open(out, NULL, '{');
    json_put_text(out, "grant", holding->id);
    json_put_whole(out, "ms", greater(session->clock->now.monotonic_ms - holding->active_at_ms, 0));
    json_close(out, '}');
  }
  if (count > 0) json_close(out, ']');
}

struct buffer requests_heartbeat(const struct session *session) {
  struct buffer out = begin("heartbeat");
  json_put_text(&out, "session", session->state.id);
  json_put_number(&out, "epoch", session->state.epoch);
  json_put_number(&out, "number", session->heartbeat.number);
  put_idle(&out, session);
  json_close(&out, '}');
  return out;
}

struct buffer requests_probe(void) {
  struct buffer out = begin("heartbeat");
  json_put_text(&out, "session", "AAAAAAAAAAAAAAAAAAAAAA");
  json_put_number(&out, "epoch", 1);
  json_put_number(&out, "number", INT32_MAX);
  json_close(&out, '}');
  return out;
}
