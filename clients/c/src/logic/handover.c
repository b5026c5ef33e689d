#include "logic/handover.h"

#include "base/failure.h"

enum {
  /** How often a call is repeated because its answer could not be checked, as after two reloads in a row. */
  REPEATS_MAX = 3,
  /** How many grants a checkout may get in all, if each is reclaimed before the product has it. */
  GRANTS_MAX = 3,
};

static void refuse(struct calls *calls, struct call *call, const struct verdict *verdict) {
  const struct issuer *issuer = calls->holdings->issuer;
  if (verdict->kind == VERDICT_NOT_COVERED) {
    fail_not_covered(&call->error, "what the server has granted", &verdict->refusal);
    calls_abandon(calls, call);
  } else if (issuer->license == NULL || call->repeats == REPEATS_MAX) {
    fail(&call->error, "SERVER_NOT_TRUSTED", "The license server is not trusted: %s.",
         issuer->license == NULL ? issuer->distrust : "it granted seats under a license that it did not send");
    calls_abandon(calls, call);
  } else {
    calls_give_back(calls, call);
    call->id[0] = '\0';
    call->repeats++;
    calls_repeat(calls, call);
  }
}

static void try_units(struct calls *calls, struct call *call) {
  struct verdict verdict = holdings_check_units(calls->holdings, &call->items[0].wanted, &call->units, &call->origin);
  if (verdict.kind == VERDICT_COVERED) {
    calls_finish(call);
  } else if (verdict.kind != VERDICT_PENDING) {
    refuse(calls, call, &verdict);
  } else if (call->origin.issuer_serial != calls->holdings->issuer->serial) {
    // The license of one server does not cover the answer of another. The repeat uses no further units.
    calls_repeat(calls, call);
  }
}

static struct verdict check(struct holdings *holdings, struct holding *holding) {
  if (holding->cover.license != NULL) return (struct verdict){.kind = VERDICT_COVERED};
  struct verdict verdict = holdings_check_grant(holdings, holding);
  // The server of an ended grant may be gone, so its license is not awaited.
  if (verdict.kind == VERDICT_PENDING && holding_has_ended(holding)) verdict.kind = VERDICT_UNVERIFIED;
  return verdict;
}

/** Whether an operation may begin on the grant: half of its lease is left. */
static bool is_fresh(const struct holding *holding, struct instant now) {
  struct term term = holding_term(holding);
  return term_lasts(term, now) && term.until_monotonic_ms - now.monotonic_ms >= holding->lease_ms / 2;
}

/** A grant of the call that has ended, or NULL. An end that somebody has decided on comes first. */
static const struct holding *ended_grant(const struct call *call) {
  const struct holding *ended = NULL;
  for (size_t i = 0; i < call->item_count; i++) {
    const struct holding *holding = call->items[i].holding;
    if (holding_has_ended(holding) && (ended == NULL || holding_ended_by_accident(ended))) ended = holding;
  }
  return ended;
}

/** A grant has ended before the product got it, so another user may have its seats. */
static void repeat_or_fail(struct calls *calls, struct call *call, const struct holding *ended) {
  call->ended_grants++;
  if (holding_ended_by_accident(ended) && call->ended_grants < GRANTS_MAX) {
    calls_give_back(calls, call);
    calls_repeat(calls, call);
    return;
  }
  fail(&call->error, "GRANT_ENDED", "The seat of \"%s\" ended before the checkout completed: %s.",
       ended->wanted.feature, ended->end_reason);
  text_copy(call->error.reason, sizeof call->error.reason, ended->end_reason);
  calls_abandon(calls, call);
}

static void try_grants(struct calls *calls, struct call *call) {
  bool is_ready = true;
  for (size_t i = 0; i < call->item_count; i++) {
    struct holding *holding = call->items[i].holding;
    struct verdict verdict = check(calls->holdings, holding);
    if (verdict.kind == VERDICT_NOT_COVERED || verdict.kind == VERDICT_UNVERIFIED) {
      refuse(calls, call, &verdict);
      return;
    }
    if (verdict.kind == VERDICT_PENDING || !is_fresh(holding, calls->clock->now)) is_ready = false;
  }
  const struct holding *ended = ended_grant(call);
  if (ended != NULL) {
    repeat_or_fail(calls, call, ended);
  } else if (is_ready) {
    calls_finish(call);
  }
}

void handover_try(struct calls *calls, struct call *call) {
  if (call->kind == CALL_CONSUME) {
    try_units(calls, call);
  } else {
    try_grants(calls, call);
  }
}
