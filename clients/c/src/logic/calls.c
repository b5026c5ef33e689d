#include "logic/calls.h"

#include <stdlib.h>

struct call *call_new(enum call_kind kind, size_t item_count) {
  struct call *call = calloc(1, sizeof *call + item_count * sizeof *call->items);
  if (call == NULL) return NULL;
  call->kind = kind;
  call->item_count = item_count;
  call->timeout_ms = call->deadline_ms = call->queued_ms = NEVER_MS;
  return call;
}

bool call_is_sessionless(const struct call *call) {
  return call->kind == CALL_RETURN || call->kind == CALL_PRESENT || call->kind == CALL_STATUS ||
         call->kind == CALL_CONNECT;
}

bool call_takes(const struct call *call) {
  return call->kind == CALL_CHECKOUT || call->kind == CALL_CONSUME || call->kind == CALL_BORROW;
}

bool call_releases(const struct call *call) { return !call_takes(call) && !call_is_sessionless(call); }

int64_t call_wait_until_ms(const struct call *call) { return call->began_ms + call->wait_ms; }

static bool is_listed(const struct calls *calls, const struct call *call) {
  return call->previous != NULL || calls->first == call;
}

/** `next` is NULL for the end of the list. */
static void list_before(struct calls *calls, struct call *call, struct call *next) {
  call->next = next;
  call->previous = next == NULL ? calls->last : next->previous;
  *(call->previous == NULL ? &calls->first : &call->previous->next) = call;
  *(next == NULL ? &calls->last : &next->previous) = call;
}

static void unlist(struct calls *calls, struct call *call) {
  if (calls->first_unqueued == call) calls->first_unqueued = call->next;
  *(call->previous == NULL ? &calls->first : &call->previous->next) = call->next;
  *(call->next == NULL ? &calls->last : &call->next->previous) = call->previous;
  if (call->is_indexed) index_remove(&calls->queued, &call->indexed);
  call->is_indexed = false;
}

static void free_unneeded(struct calls *calls, bool frees_all) {
  struct call *first = frees_all ? calls->first : calls_first_to_review(calls);
  for (struct call *call = first, *next = NULL; call != NULL; call = next) {
    next = call->next;
    if (!frees_all && (call->stage != STAGE_DONE || call->has_caller)) continue;
    unlist(calls, call);
    free(call->token);
    free(call);
  }
}

void calls_free(struct calls *calls) {
  free_unneeded(calls, true);
  index_free(&calls->queued);
}

void calls_sweep(struct calls *calls) { free_unneeded(calls, false); }

static void list_last(struct calls *calls, struct call *call) {
  if (is_listed(calls, call)) unlist(calls, call);
  list_before(calls, call, NULL);
  if (calls->first_unqueued == NULL) calls->first_unqueued = call;
}

static void send_last(struct calls *calls, struct call *call) {
  list_last(calls, call);
  call->stage = STAGE_UNSENT;
  call->is_displaced = false;
  call->deadline_ms = lesser(call->deadline_ms, calls->clock->now.monotonic_ms + call->timeout_ms);
  clock_step_again(calls->clock);
}

void calls_add(struct calls *calls, struct call *call) {
  call->began_ms = calls->clock->now.monotonic_ms;
  send_last(calls, call);
}

void calls_repeat(struct calls *calls, struct call *call) {
  if (call->has_result) {
    calls_finish(call);
  } else {
    send_last(calls, call);
  }
}

/** The number may be a server's, and so have any value. */
static uint64_t hash_of(double seq) { return seq >= 0 && seq <= (double)JSON_WHOLE_MAX ? (uint64_t)seq : 0; }

void calls_note_queued(struct calls *calls, struct call *call) {
  call->stage = STAGE_QUEUED;
  if (call->is_indexed) return;
  unlist(calls, call);
  list_before(calls, call, calls->first_unqueued);
  call->is_indexed = true;
  call->indexed.hash = hash_of(call->checkout_seq);
  index_add(&calls->queued, &call->indexed);
}

void calls_note_dequeued(struct calls *calls, struct call *call) {
  if (call->is_indexed) list_last(calls, call);
}

void calls_finish(struct call *call) {
  call->stage = STAGE_DONE;
  call->has_result = true;
}

/** Adds a request that nobody waits for; NULL if there is no memory. */
static struct call *add_own(struct calls *calls, enum call_kind kind, const char *id) {
  struct call *call = call_new(kind, 0);
  if (call == NULL) return NULL;
  text_copy(call->id, sizeof call->id, id);
  calls_add(calls, call);
  return call;
}

void calls_cancel(struct calls *calls, const struct call *checkout) {
  struct call *cancel = add_own(calls, CALL_CANCEL, "");
  if (cancel != NULL) cancel->checkout_seq = checkout->checkout_seq;
}

void calls_release(struct calls *calls, struct holding *holding) {
  holding_end(holding, "checkedIn", NULL);
  if (!holding->is_live) return;
  holding->is_live = add_own(calls, holding->is_ending ? CALL_ACKNOWLEDGE : CALL_CHECKIN, holding->id) == NULL;
}

void calls_displace(struct calls *calls) {
  for (struct call *call = calls->first_unqueued; call != NULL; call = call->next) {
    call->is_displaced = call->stage != STAGE_QUEUED;
  }
}

void calls_give_back(struct calls *calls, struct call *call) {
  for (struct item *item = call->items; item < call->items + call->item_count; item++) {
    if (item->holding == NULL) continue;
    calls_release(calls, item->holding);
    item->holding->is_owned = false;
    item->holding = NULL;
  }
  // A consumption gets its id when it is first sent.
  if (call->kind == CALL_CONSUME && call->id[0] != '\0') add_own(calls, CALL_RETURN, call->id);
}

void calls_abandon(struct calls *calls, struct call *call) {
  call->has_result = true;
  if (call->stage == STAGE_QUEUED) {
    calls_cancel(calls, call);
  } else if (call->stage != STAGE_IN_FLIGHT) {
    call->stage = STAGE_DONE;
  }
  calls_give_back(calls, call);
}

struct call *calls_releasing(const struct calls *calls, const char *grant) {
  for (struct call *call = calls->first_unqueued; call != NULL; call = call->next) {
    if (call_releases(call) && call->stage != STAGE_DONE && text_equal(call->id, grant)) return call;
  }
  return NULL;
}

int64_t calls_releasing_since_ms(const struct calls *calls) {
  for (const struct call *call = calls->first_unqueued; call != NULL; call = call->next) {
    if (call_releases(call) && call->stage != STAGE_DONE) return call->began_ms;
  }
  return NEVER_MS;
}

void calls_note_progress(struct calls *calls) {
  if (calls->progress_ms == calls->clock->now.monotonic_ms) return;
  calls->progress_ms = calls->clock->now.monotonic_ms;
  for (struct call *call = calls->first_unqueued; call != NULL; call = call->next) {
    if (call->request.attempt == 0) call->deadline_ms = calls->clock->now.monotonic_ms + call->timeout_ms;
  }
}

struct call *calls_first_to_review(const struct calls *calls) {
  return calls->clock->is_brief ? calls->first_unqueued : calls->first;
}

bool calls_are_queued(const struct calls *calls) {
  const struct call *call = calls->first;
  while (call != calls->first_unqueued && call->stage != STAGE_QUEUED) call = call->next;
  return call != calls->first_unqueued;
}

struct call *calls_queued(const struct calls *calls, double seq) {
  struct call *call = index_find(&calls->queued, hash_of(seq), NULL);
  while (call != NULL && !(call->stage == STAGE_QUEUED && call->checkout_seq == seq)) {
    call = index_find(&calls->queued, hash_of(seq), &call->indexed);
  }
  return call;
}

bool calls_are_pending(const struct calls *calls) {
  const struct call *call = calls->first;
  while (call != NULL && call->stage == STAGE_DONE) call = call->next;
  return call != NULL;
}

bool calls_are_urgent(const struct calls *calls) {
  const struct call *call = calls->first_unqueued;
  while (call != NULL && call->has_result) call = call->next;
  return call != NULL;
}
