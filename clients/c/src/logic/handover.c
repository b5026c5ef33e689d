#include "logic/handover.h"

#include "base/failure.h"

enum {
  /** How often a call is repeated because its answer could not be checked, as after two reloads in a row. */
  REPEATS_MAX = 3,
};

static void refuse(struct calls *calls, struct call *call, const struct verdict *verdict) {
  const struct issuer *issuer = calls->holdings->issuer;
  if (verdict->kind == VERDICT_NOT_COVERED) {
    fail_not_covered(&call->error, "what the server has granted", &verdict->refusal);
    calls_abandon(calls, call);
  } else if (issuer->license == NULL || call->repeats == REPEATS_MAX) {
    fail(&call->error, "SERVER_NOT_TRUSTED", "The license server is not trusted: %s.",
         issuer->license == NULL ? issuer->distrust : "it grants under a license that it does not show");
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

static void try_grants(struct calls *calls, struct call *call) {
  bool is_ready = true;
  for (size_t i = 0; i < call->item_count; i++) {
    struct holding *holding = call->items[i].holding;
    struct verdict verdict = check(calls->holdings, holding);
    if (verdict.kind == VERDICT_NOT_COVERED || verdict.kind == VERDICT_UNVERIFIED) {
      refuse(calls, call, &verdict);
      return;
    }
    bool is_lost = !holding_has_ended(holding) && !term_lasts(holding_term(holding), calls->clock->now);
    if (verdict.kind == VERDICT_PENDING || is_lost) is_ready = false;
  }
  if (is_ready) calls_finish(call);
}

void handover_try(struct calls *calls, struct call *call) {
  if (call->kind == CALL_CONSUME) {
    try_units(calls, call);
  } else {
    try_grants(calls, call);
  }
}
