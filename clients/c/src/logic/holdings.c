#include "logic/holdings.h"

#include <stdlib.h>

enum {
  /** Real servers extend a lease by at most this much. */
  EXTENSION_MS_MAX = 600000,
  /** The license is fetched this long before a grant expires, and again at that time. */
  RENEWAL_LEAD_MS = 60000,
  /** An expired grant stays lost for at most this long while its license can't be fetched. */
  RENEWAL_WAIT_MS = 10000,
  /** After a step of the clock, the servers get this long to confirm a grant before it is reported as lost. */
  SKEW_GRACE_MS = 5000,
};

void holdings_init(struct holdings *holdings, struct issuer *issuer, struct clock *clock) {
  *holdings = (struct holdings){.clock = clock, .issuer = issuer};
  holdings_begin_binding(holdings);
}

static void uncount(struct holding *holding) {
  if (holding->counted != NULL) tally_remove(holding->counted, &holding->cover.terms.use);
  holding->counted = NULL;
}

static void wake(struct holding *holding) {
  struct holdings *holdings = holding->holdings;
  if (holdings == NULL || holding->is_awake) return;
  holding->is_awake = true;
  holding->next_awake = NULL;
  *(holdings->last_awake == NULL ? &holdings->first_awake : &holdings->last_awake->next_awake) = holding;
  holdings->last_awake = holding;
}

static void wake_all(struct holdings *holdings) {
  holdings->first_awake = holdings->last_awake = NULL;
  holdings->resting_lease_ms = NEVER_MS;
  for (struct holding *holding = holdings->first; holding != NULL; holding = holding->next) {
    holding->is_awake = false;
    wake(holding);
  }
}

static void free_unneeded(struct holdings *holdings, bool frees_all) {
  holdings->last = NULL;
  for (struct holding **at = &holdings->first; *at != NULL;) {
    struct holding *holding = *at;
    if (frees_all || (!holding->is_live && !holding->is_owned)) {
      *at = holding->next;
      uncount(holding);
      index_remove(&holdings->by_id, &holding->indexed);
      free(holding);
    } else {
      holdings->last = holding;
      at = &holding->next;
    }
  }
  wake_all(holdings);
}

void holdings_free(struct holdings *holdings) {
  free_unneeded(holdings, true);
  index_free(&holdings->by_id);
  tally_free(&holdings->own_seats);
  tally_free(&holdings->users_seats);
  tally_free(&holdings->units);
}

struct holding *holdings_add(struct holdings *holdings, const struct wanted *wanted, const struct json *grant,
                             const struct origin *origin) {
  struct holding *holding = malloc(sizeof *holding);
  if (holding == NULL) return NULL;
  *holding = (struct holding){
      .holdings = holdings,
      .is_live = true,
      .is_owned = true,
      .wanted = *wanted,
      .is_in_grace = json_is_true(grant, "inGrace"),
      .is_overdraft = json_is_true(grant, "overdraft"),
      .origin = *origin,
      .lease_ms = json_whole(grant, "leaseMs"),
      .lease.start_ms = LONG_AGO_MS,
      .skewed_since_ms = NEVER_MS,
      .active_at_ms = LONG_AGO_MS,
  };
  text_copy(holding->id, sizeof holding->id, json_text(grant, "id"));
  offer_read(&holding->offer, grant);
  holding->indexed.hash = index_hash(0, holding->id);
  index_add(&holdings->by_id, &holding->indexed);
  *(holdings->last == NULL ? &holdings->first : &holdings->last->next) = holding;
  holdings->last = holding;
  wake(holding);
  return holding;
}

struct holding *holdings_find(const struct holdings *holdings, const char *id) {
  uint64_t hash = index_hash(0, id);
  struct holding *holding = index_find(&holdings->by_id, hash, NULL);
  while (holding != NULL && !(holding->is_live && text_equal(holding->id, id))) {
    holding = index_find(&holdings->by_id, hash, &holding->indexed);
  }
  return holding;
}

static const struct lease *lease_of(const struct holding *holding) {
  return holding->bound_lease == NULL ? &holding->lease : holding->bound_lease;
}

int64_t holdings_shortest_lease_ms(const struct holdings *holdings) {
  int64_t shortest_ms = holdings->resting_lease_ms;
  for (const struct holding *holding = holdings->first_awake; holding != NULL; holding = holding->next_awake) {
    if (holding->is_live) shortest_ms = lesser(shortest_ms, holding->lease_ms);
  }
  return shortest_ms;
}

int64_t holdings_extension_ms(const struct holdings *holdings) {
  int64_t least_ms = holdings->resting_lease_ms == NEVER_MS ? NEVER_MS : holdings->lease.extension_ms;
  for (const struct holding *holding = holdings->first_awake; holding != NULL; holding = holding->next_awake) {
    if (holding->is_live) least_ms = lesser(least_ms, lease_of(holding)->extension_ms);
  }
  return least_ms == NEVER_MS ? 0 : least_ms;
}

static int64_t resting_expiry_ms(const struct holdings *holdings) {
  return holdings->resting_lease_ms == NEVER_MS ? NEVER_MS : holdings->lease.start_ms + holdings->resting_lease_ms;
}

int64_t holdings_first_expiry_ms(const struct holdings *holdings) {
  int64_t first_ms = resting_expiry_ms(holdings);
  for (const struct holding *holding = holdings->first_awake; holding != NULL; holding = holding->next_awake) {
    if (holding->is_live) first_ms = lesser(first_ms, holding_term(holding).until_monotonic_ms);
  }
  return first_ms;
}

void holdings_begin_binding(struct holdings *holdings) {
  wake_all(holdings);
  for (struct holding *holding = holdings->first; holding != NULL; holding = holding->next) {
    if (holding->bound_lease != NULL) holding->lease = holdings->lease;
    holding->bound_lease = NULL;
  }
  holdings->lease = (struct lease){.start_ms = LONG_AGO_MS};
}

void holdings_confirm(struct holdings *holdings, struct instant sent, int64_t extension_ms) {
  extension_ms = lesser(extension_ms, EXTENSION_MS_MAX);
  struct lease lease = {sent.monotonic_ms + extension_ms, instant_offset_ms(sent), extension_ms};
  // Answers may come in any order. One from before a step of the clock must not replace one from after it.
  bool ends_skew = instant_is_skewed(holdings->clock->now, holdings->lease.clock_offset_ms);
  if (lease.start_ms <= holdings->lease.start_ms && !ends_skew) return;
  holdings->lease = lease;
}

static bool is_held(const struct holding *holding) {
  return holding->cover.license != NULL && !holding_has_ended(holding);
}

bool holdings_are_lost(const struct holdings *holdings) {
  for (const struct holding *holding = holdings->first_awake; holding != NULL; holding = holding->next_awake) {
    if (is_held(holding) && clock_reached(holdings->clock, holding_term(holding).until_monotonic_ms)) return true;
  }
  return clock_reached(holdings->clock, resting_expiry_ms(holdings));
}

static struct tally *tally_of(struct holdings *holdings, const struct holding *holding) {
  return holding->wanted.holder.user[0] == '\0' ? &holdings->own_seats : &holdings->users_seats;
}

/**
 * A grant counts if the issuer has passed the check for it, or is sure to. So at a server of another triad, the grants
 * count again one by one, and as many continue as it may grant.
 */
static void recount(struct holdings *holdings, struct holding *holding) {
  bool counts = is_held(holding) &&
                (holding->bound_lease != NULL || license_names_server(holding->cover.license, holdings->issuer->key));
  if (!counts) {
    uncount(holding);
  } else if (holding->counted == NULL) {
    holding->counted = tally_add(tally_of(holdings, holding), &holding->cover.terms.use);
  }
}

static void set_cover(struct holdings *holdings, struct holding *holding, const struct cover *cover) {
  uncount(holding);
  holding->cover = *cover;
  recount(holdings, holding);
}

static void accept_cover(struct holdings *holdings, struct holding *holding, const struct cover *cover) {
  holding->bound_lease = &holdings->lease;
  set_cover(holdings, holding, cover);
}

struct verdict holdings_check_grant(struct holdings *holdings, struct holding *holding) {
  struct claim claim = {CLAIM_GRANT, &holding->wanted, &holding->offer, holdings->clock->now.wall_ms,
                        tally_of(holdings, holding)};
  struct verdict verdict = check_new(holdings->issuer, &holding->origin, &claim);
  if (verdict.kind == VERDICT_COVERED) accept_cover(holdings, holding, &verdict.cover);
  if (is_held(holding) && holding->counted == NULL) {
    // There is no memory to count it, so it is checked again later.
    holding->cover.license = NULL;
    holding->bound_lease = NULL;
    verdict.kind = VERDICT_PENDING;
  }
  return verdict;
}

struct verdict holdings_check_units(struct holdings *holdings, const struct wanted *wanted, const struct offer *offer,
                                    struct origin *origin) {
  struct claim claim = {CLAIM_CONSUMPTION, wanted, offer, holdings->clock->now.wall_ms, &holdings->units};
  struct verdict verdict = check_new(holdings->issuer, origin, &claim);
  if (verdict.kind == VERDICT_COVERED && tally_add(&holdings->units, &verdict.cover.terms.use) == NULL)
    verdict.kind = VERDICT_PENDING;
  return verdict;
}

static struct verdict check_again(struct holdings *holdings, struct holding *holding, struct origin *origin) {
  bool is_same_triad = license_names_server(holding->cover.license, holdings->issuer->key);
  struct claim claim = {CLAIM_GRANT, &holding->wanted, &holding->offer, holdings->clock->now.wall_ms,
                        is_same_triad ? NULL : tally_of(holdings, holding)};
  if (!is_same_triad) uncount(holding);
  struct verdict verdict = check_held(holdings->issuer, origin, &claim, &holding->cover);
  recount(holdings, holding);
  return verdict;
}

/** Checks a grant against the new server after a resume. */
static void follow_server(struct holdings *holdings, struct holding *holding) {
  struct verdict verdict = check_again(holdings, holding, &holding->origin);
  if (verdict.kind == VERDICT_COVERED) accept_cover(holdings, holding, &verdict.cover);
  if (verdict.kind != VERDICT_NOT_COVERED) return;
  holding_end(holding, verdict.refusal.reason == REFUSAL_EXPIRED ? "expired" : "removed", verdict.refusal.message);
}

/** Looks for a renewed license near the expiry, and ends the grant if there is none. */
static void renew(struct holdings *holdings, struct holding *holding) {
  struct clock *clock = holdings->clock;
  struct renewal *renewal = &holding->renewal;
  int64_t until_ms = holding->cover.terms.valid_until_ms;
  if (!clock_reached_wall(clock, until_ms - RENEWAL_LEAD_MS)) return;
  int64_t due_ms = clock_reached_wall(clock, until_ms) ? until_ms : until_ms - RENEWAL_LEAD_MS;
  if (renewal->due_ms != due_ms || renewal->origin.issuer_serial != holdings->issuer->serial) {
    *renewal = (struct renewal){due_ms, clock->now.monotonic_ms, origin_of(holdings->issuer, NULL)};
  }
  bool is_fetched = origin_fetch(&renewal->origin, holdings->issuer);
  if (is_fetched) {
    struct verdict verdict = check_again(holdings, holding, &renewal->origin);
    if (verdict.kind == VERDICT_COVERED) set_cover(holdings, holding, &verdict.cover);
  }
  if (!clock_reached_wall(clock, holding->cover.terms.valid_until_ms)) return;
  if (is_fetched || clock_reached(clock, renewal->asked_ms + RENEWAL_WAIT_MS)) {
    holding_end(holding, "expired", "The license has expired by this machine's clock. If that is wrong, correct it.");
  }
}

void holdings_review(struct holdings *holdings) {
  if (!holdings->clock->is_brief) free_unneeded(holdings, false);
  for (struct holding *holding = holdings->first_awake; holding != NULL; holding = holding->next_awake) {
    recount(holdings, holding);
  }
  for (struct holding *holding = holdings->first_awake; holding != NULL; holding = holding->next_awake) {
    if (is_held(holding) && holding->bound_lease == NULL) follow_server(holdings, holding);
    if (is_held(holding)) renew(holdings, holding);
  }
}

void holdings_rest(struct holdings *holdings) {
  struct holding *first = holdings->first_awake;
  holdings->first_awake = holdings->last_awake = NULL;
  for (struct holding *holding = first, *next = NULL; holding != NULL; holding = next) {
    next = holding->next_awake;
    holding->is_awake = false;
    if (is_held(holding) && holding->bound_lease != NULL && term_lasts(holding_term(holding), holdings->clock->now)) {
      holdings->resting_lease_ms = lesser(holdings->resting_lease_ms, holding->lease_ms);
    } else if (holding->is_live) {
      wake(holding);
    }
  }
}

void holding_end(struct holding *holding, const char *reason, const char *note) {
  if (holding_has_ended(holding)) return;
  wake(holding);
  uncount(holding);
  text_format(holding->end_reason, sizeof holding->end_reason, "%s", reason[0] == '\0' ? "revoked" : reason);
  text_format(holding->end_note, sizeof holding->end_note, "%s", note == NULL ? "" : note);
}

bool holding_has_ended(const struct holding *holding) { return holding->end_reason[0] != '\0'; }

bool holding_ended_by_accident(const struct holding *holding) {
  return text_is_among(holding->end_reason, "reclaimed disconnected sessionEnded recovered");
}

struct term holding_term(const struct holding *holding) {
  const struct lease *lease = lease_of(holding);
  return (struct term){lease->start_ms + holding->lease_ms, holding->cover.terms.valid_until_ms,
                       lease->clock_offset_ms};
}

bool term_lasts(struct term term, struct instant now) {
  return now.monotonic_ms < term.until_monotonic_ms && now.wall_ms < term.until_wall_ms &&
         (term.clock_offset_ms == ANY_OFFSET || !instant_is_skewed(now, term.clock_offset_ms));
}

bool holding_defers_loss(struct holding *holding, struct clock *clock) {
  struct term term = holding_term(holding);
  if (!instant_is_skewed(clock->now, term.clock_offset_ms)) {
    holding->skewed_since_ms = NEVER_MS;
    return false;
  }
  holding->skewed_since_ms = lesser(holding->skewed_since_ms, clock->now.monotonic_ms);
  return !clock_reached(clock, lesser(holding->skewed_since_ms + SKEW_GRACE_MS, term.until_monotonic_ms));
}
