#include "logic/answers.h"

#include <stdlib.h>

#include "base/dates.h"
#include "base/failure.h"
#include "json/write.h"
#include "logic/messages.h"

enum {
  /** The client ends a wait later than the servers, since their denial says more. */
  WAIT_GRACE_MS = 1000,
  /** The minimum pause before a waiting checkout asks again whether checkouts are open. */
  OPENING_PAUSE_MS_MIN = 1000,
};

bool answers_fit(const struct call *call, const struct json *answer) {
  static const char *const successes[] = {
      [CALL_CHECKOUT] = "granted",    [CALL_CONSUME] = "consumed",  [CALL_BORROW] = "borrowed",
      [CALL_RETURN] = "returned",     [CALL_PRESENT] = "presented", [CALL_CHECKIN] = "done",
      [CALL_ACKNOWLEDGE] = "done",    [CALL_CANCEL] = "done",       [CALL_GOODBYE] = "done",
      [CALL_STATUS] = "statusAnswer",
  };
  if (message_is(answer, "queued")) return call->kind == CALL_CHECKOUT && call->item_count == 1;
  if (message_is(answer, "denied")) return call_takes(call);
  if (message_is(answer, "granted") && call->kind == CALL_CANCEL) return true;
  return message_is(answer, successes[call->kind]);
}

static int64_t now_ms(const struct calls *calls) { return calls->clock->now.monotonic_ms; }

static struct origin origin_in(const struct calls *calls, const struct json *answer) {
  return origin_of(calls->holdings->issuer, json_text(answer, "licenseHash"));
}

static void set_details(lic_error *error, const struct json *facts) {
  if (facts == NULL || facts->type != JSON_OBJECT) return;
  const struct json *omissions[] = {NULL, json_member(facts, "holders")};
  for (size_t i = 0; i < 2 && error->details[0] == '\0'; i++) {
    struct buffer text = {0};
    json_write_canonical(&text, facts, omissions[i], NULL);
    if (!text.has_failed && text.length < sizeof error->details) {
      text_copy(error->details, sizeof error->details, text.bytes);
    }
    buffer_free(&text);
  }
}

static void note_ending(struct holding *holding, const struct json *grant) {
  if (!json_is(grant, "state", "ending")) return;
  const struct json *why = json_member(grant, "ending");
  holding->is_ending = true;
  holding_end(holding, json_text(why, "reason"), json_text(why, "note"));
}

/** Returns false, with the cause in `error`, if the grant can't be kept. */
static bool hold_grant(struct calls *calls, struct item *item, const struct json *grant, const struct origin *origin,
                       lic_error *error) {
  if (item->holding != NULL || holdings_find(calls->holdings, json_text(grant, "id")) != NULL) {
    struct refusal refusal = {REFUSAL_REQUEST, "This client already holds that grant."};
    return fail_not_covered(error, "what the server has granted", &refusal);
  }
  item->holding = holdings_add(calls->holdings, &item->wanted, grant, origin);
  if (item->holding == NULL) return fail_without_memory(error);
  note_ending(item->holding, grant);
  return true;
}

/** Each feature of a checkout has its own sequence number. NULL for a grant that was not asked for. */
static struct item *item_of(struct call *call, const struct json *grant) {
  double index = call->item_count == 1 ? 0 : json_number(grant, "checkoutSeq") - call->checkout_seq;
  return index >= 0 && index < (double)call->item_count ? &call->items[(size_t)index] : NULL;
}

static bool has_all_grants(const struct call *call) {
  for (size_t i = 0; i < call->item_count; i++) {
    if (call->items[i].holding == NULL || call->items[i].holding->is_ending) return false;
  }
  return true;
}

/** `answer` has the further grants, if there are any. */
static void take_grants(struct calls *calls, struct call *call, const struct json *first, const struct json *answer) {
  const struct json *more = json_list(answer, "more");
  struct origin origin = origin_in(calls, answer);
  lic_error error = {0};
  bool is_open = true;
  for (size_t i = 0; i <= more->count; i++) {
    const struct json *grant = i == 0 ? first : &more->items[i - 1];
    struct item *item = item_of(call, grant);
    if (item != NULL) hold_grant(calls, item, grant, &origin, &error);
    if (json_is_true(grant, "notOpen")) is_open = false;
  }
  calls_note_dequeued(calls, call);
  call->stage = STAGE_CHECKING;
  if (call->has_result) calls_displace(calls);
  if (error.status != LIC_OK && !call->has_result) {
    call->error = error;
    calls_abandon(calls, call);
  } else if (call->has_result || !is_open || !has_all_grants(call)) {
    // The answer to a repeat has only the grants that still exist, and those may be ending.
    calls_give_back(calls, call);
    calls_repeat(calls, call);
  } else {
    call->deadline_ms = now_ms(calls) + call->timeout_ms;
    call->waited_ms = greater(now_ms(calls) - call->queued_ms, 0);
  }
}

static void take_place(struct calls *calls, struct call *call, const struct json *place) {
  calls_note_queued(calls, call);
  call->queued_ms = lesser(call->queued_ms, now_ms(calls));
  call->is_displaced = false;
  call->deadline_ms = greater(call_wait_until_ms(call), now_ms(calls)) + WAIT_GRACE_MS;
  call->position = (int32_t)lesser(greater(json_whole(place, "position"), 1), INT32_MAX);
}

static void take_denial(struct calls *calls, struct call *call, const struct json *denial) {
  int64_t opens_at_ms = now_ms(calls) + greater(json_whole(denial, "leftMs"), OPENING_PAUSE_MS_MIN);
  calls_note_dequeued(calls, call);
  if (call->has_result) {
    calls_finish(call);
  } else if (call->is_displaced) {
    // The repeat follows the checkin of those seats.
    calls_repeat(calls, call);
  } else if (json_is(denial, "code", "NOT_OPEN_YET") && opens_at_ms < call_wait_until_ms(call)) {
    // The servers have no queue before checkouts open.
    call->stage = STAGE_POSTPONED;
    call->deadline_ms = opens_at_ms;
    call->position = 1;
    call->queued_ms = lesser(call->queued_ms, now_ms(calls));
  } else {
    fail(&call->error, json_text(denial, "code"), "%s", json_text(denial, "message"));
    call->error.status = LIC_DENIED;
    set_details(&call->error, denial);
    calls_finish(call);
  }
}

static void take_units(struct calls *calls, struct call *call, const struct json *answer) {
  const struct json *consumption = json_member(answer, "consumption");
  call->stage = STAGE_CHECKING;
  call->origin = origin_in(calls, answer);
  call->units_left = json_number(consumption, "left");
  offer_read(&call->units, consumption);
}

static void take_token(struct call *call, const struct json *answer) {
  call->token = text_duplicate(json_text(answer, "token"));
  if (call->token == NULL) fail_without_memory(&call->error);
  calls_finish(call);
}

static void take_time(const struct calls *calls, struct call *call, const struct json *answer) {
  call->servers_time_ms = date_start_ms(json_text(json_member(answer, "report"), "licenseTime"));
  call->own_time_ms = calls->clock->now.wall_ms;
  calls_finish(call);
}

/** The checkout has left the queue, perhaps with a grant, which is given back. */
static void end_cancelled(struct calls *calls, struct call *cancel, const struct json *answer) {
  struct call *checkout = calls_queued(calls, cancel->checkout_seq);
  calls_finish(cancel);
  if (checkout == NULL) return;
  calls_note_dequeued(calls, checkout);
  if (message_is(answer, "granted")) take_grants(calls, checkout, json_member(answer, "grant"), answer);
  calls_finish(checkout);
}

void answers_to_call(struct calls *calls, struct call *call, const struct json *answer) {
  if (call->kind == CALL_CANCEL) {
    end_cancelled(calls, call, answer);
  } else if (call->kind == CALL_STATUS) {
    take_time(calls, call, answer);
  } else if (message_is(answer, "granted")) {
    take_grants(calls, call, json_member(answer, "grant"), answer);
  } else if (message_is(answer, "queued")) {
    take_place(calls, call, json_member(answer, "place"));
    if (call->has_result) calls_cancel(calls, call);
  } else if (message_is(answer, "denied")) {
    take_denial(calls, call, json_member(answer, "denial"));
  } else if (message_is(answer, "consumed") && !call->has_result) {
    take_units(calls, call, answer);
  } else if (message_is(answer, "borrowed") && !call->has_result) {
    take_token(call, answer);
  } else {
    calls_finish(call);
  }
}

void answers_refusal(struct call *call, const struct json *error) {
  const struct json *details = json_member(error, "details");
  if (!call->has_result) {
    bool is_kept = json_is(details, "reason", "BORROW_NOT_RETURNABLE");
    fail(&call->error, is_kept ? "BORROW_NOT_RETURNABLE" : "REFUSED", "%s", json_text(error, "message"));
    text_format(call->error.reason, sizeof call->error.reason, "%s", json_text(error, "code"));
    set_details(&call->error, details);
  }
  calls_finish(call);
}

void answers_ending(struct calls *calls, const struct json *ends) {
  for (size_t i = 0; i < ends->count; i++) {
    struct holding *holding = holdings_find(calls->holdings, json_text(&ends->items[i], "grant"));
    if (holding == NULL) continue;
    holding->is_ending = true;
    holding_end(holding, json_text(&ends->items[i], "reason"), json_text(&ends->items[i], "note"));
  }
}

static void drop_ended(struct calls *calls, const struct json *ends) {
  answers_ending(calls, ends);
  for (size_t i = 0; i < ends->count; i++) {
    struct holding *holding = holdings_find(calls->holdings, json_text(&ends->items[i], "grant"));
    if (holding != NULL) holding->is_live = false;
  }
}

void answers_notice(struct calls *calls, const struct json *notice) {
  struct call *call = calls_queued(calls, json_number(notice, "seq"));
  if (call != NULL && (message_is(notice, "granted") || message_is(notice, "denied"))) {
    answers_to_call(calls, call, notice);
  }
  if (message_is(notice, "ending")) answers_ending(calls, json_list(notice, "grants"));
  if (message_is(notice, "ended")) drop_ended(calls, json_list(notice, "grants"));
}

/** Gives each holding and each queued call its entries in the answer to a resume. Of several, the first counts. */
static void note_listed(const struct calls *calls, const struct json *answer) {
  const struct json *grants = json_list(answer, "grants");
  const struct json *ended = json_list(answer, "ended");
  const struct json *queue = json_list(answer, "queue");
  for (size_t i = 0; i < grants->count; i++) {
    struct holding *holding = holdings_find(calls->holdings, json_text(&grants->items[i], "id"));
    struct call *call = calls_queued(calls, json_number(&grants->items[i], "checkoutSeq"));
    if (holding != NULL && holding->listed == NULL) holding->listed = &grants->items[i];
    if (call != NULL && call->listed_grant == NULL) call->listed_grant = &grants->items[i];
  }
  for (size_t i = 0; i < ended->count; i++) {
    struct holding *holding = holdings_find(calls->holdings, json_text(&ended->items[i], "grant"));
    if (holding != NULL && holding->listed_end == NULL) holding->listed_end = &ended->items[i];
  }
  for (size_t i = 0; i < queue->count; i++) {
    struct call *call = calls_queued(calls, json_number(&queue->items[i], "checkoutSeq"));
    if (call != NULL && call->listed_place == NULL) call->listed_place = &queue->items[i];
  }
}

static bool has_same_seats(const struct json *grant, const struct offer *offer) {
  return json_is(grant, "feature", offer->feature) && json_number(grant, "count") == offer->count &&
         version_is_same(json_text(grant, "version"), offer->version);
}

static void resume_holding(const struct calls *calls, struct holding *holding) {
  const struct json *grant = holding->listed;
  const struct json *end = holding->listed_end;
  holding->listed = holding->listed_end = NULL;
  if (grant == NULL || !has_same_seats(grant, &holding->offer)) {
    holding_end(holding, json_text_or(end, "reason", "reclaimed"), NULL);
    holding->is_live = false;
    return;
  }
  // A grant that still awaits its first check keeps the license that its answer has named.
  holding->origin =
      origin_of(calls->holdings->issuer, holding->cover.license == NULL ? holding->origin.license_hash : NULL);
  note_ending(holding, grant);
  // Before a recovery, other servers may have given the seats of a lost grant away (guarantee M5 Recovery).
  if (json_is_true(grant, "notOpen") && !term_lasts(holding_term(holding), calls->clock->now)) {
    holding_end(holding, "reclaimed", NULL);
  }
  holding->lease_ms = lesser(holding->lease_ms, json_whole(grant, "leaseMs"));
}

static void resume_queued(struct calls *calls, struct call *call, const struct json *answer) {
  const struct json *grant = call->listed_grant;
  const struct json *place = call->listed_place;
  call->listed_grant = call->listed_place = NULL;
  if (grant != NULL) {
    take_grants(calls, call, grant, answer);
  } else if (place != NULL) {
    take_place(calls, call, place);
  } else {
    calls_repeat(calls, call);
  }
}

void answers_resumed(struct calls *calls, const struct json *answer) {
  holdings_begin_binding(calls->holdings);
  note_listed(calls, answer);
  for (struct holding *holding = calls->holdings->first; holding != NULL; holding = holding->next) {
    if (holding->is_live) resume_holding(calls, holding);
  }
  // A call that is repeated moves to the end of the list, so its successor is read first.
  for (struct call *call = calls->first, *next = NULL; call != NULL; call = next) {
    next = call->next;
    if (call->stage == STAGE_QUEUED) resume_queued(calls, call, answer);
  }
}

void answers_session_ended(struct calls *calls, const char *reason) {
  holdings_begin_binding(calls->holdings);
  for (struct holding *holding = calls->holdings->first; holding != NULL; holding = holding->next) {
    holding_end(holding, reason, NULL);
    holding->is_live = false;
  }
  for (struct call *call = calls->first, *next = NULL; call != NULL; call = next) {
    next = call->next;
    if (call_releases(call)) {
      calls_finish(call);
    } else if (call->stage == STAGE_QUEUED || call->stage == STAGE_IN_FLIGHT) {
      calls_repeat(calls, call);
    }
  }
}
