#include "seats/local_seats.h"
#include "base/failure.h"
#include "seats/retake.h"
#include "seats/seat_step.h"

enum { LEASE_MS = 60000 };

/** It has no lease yet. NULL if there is no memory. */
static struct holding *new_holding(const struct local_seats *seats, const struct local_item *item) {
  struct holding *holding = malloc(sizeof *holding);
  if (holding == NULL) return NULL;
  const struct json *pool = item->grant.pool;
  const struct local_time *time = &seats->tally.time;
  int64_t expiry_ms = local_expiry_ms(pool, time->first_use_ms);
  *holding = (struct holding){
      .wanted = *item->wanted,
      .offer = {.count = item->grant.count, .until_ms = local_end_ms(pool, time->first_use_ms)},
      .is_in_grace = time->at_ms >= expiry_ms,
      .lease = {.start_ms = LONG_AGO_MS, .clock_offset_ms = ANY_OFFSET},
  };
  holding->cover.terms = (struct covered){
      .license_id = json_text(seats->source->file, "id"),
      .licensee = json_text(seats->source->file, "licensee"),
      .vendor_data = json_text_or(pool, "vendorData", NULL),
      .expires_at_ms = expiry_ms,
  };
  text_copy(holding->offer.feature, NAME_SIZE, item->wanted->feature);
  text_copy(holding->offer.version, NAME_SIZE, item->grant.version);
  text_copy(holding->offer.takes_feature, NAME_SIZE, json_text(pool, "name"));
  text_copy(holding->offer.takes_version, NAME_SIZE, json_text(pool, "version"));
  return holding;
}

static bool awaits_file(const struct local_seats *seats) {
  return seats->tally.time.at_ms >= seats->holder->retakes_from_ms;
}

static void take_again(struct local_seats *seats, lic_seat *seat) {
  lic_error error;
  struct wanted wanted = retake_wanted(seat);
  struct local_item item = {.wanted = &wanted};
  if (!local_tally_take(&seats->tally, &item, 1, &error)) {
    if (!failure_is(&error, "EXPIRED") || !awaits_file(seats)) retake_note_failure(seat, &error);
    return;
  }
  struct holding *holding = new_holding(seats, &item);
  if (holding != NULL) seat_replace_holding(seat, holding);
}

/** Returns why the seat has to end, or else NULL. One whose pool this edition lacks keeps its end. */
static const char *keep(struct local_tally *tally, struct offer *offer, bool is_listed) {
  const struct json *pool = local_pool_of(tally->features, offer->takes_feature, offer->takes_version);
  if (pool != NULL) offer->until_ms = local_end_ms(pool, tally->time.first_use_ms);
  if (tally->time.at_ms >= offer->until_ms) return "expired";
  if (!is_listed && pool != NULL && !local_tally_has_room(tally, pool, offer->count)) return "reclaimed";
  local_tally_keep(tally, offer->takes_feature, offer->takes_version, offer->count);
  return NULL;
}

/** The list has the newest seat first, and the oldest has the first claim to the room that is left. */
static lic_seat *reverse(lic_seat *first) {
  lic_seat *reversed = NULL;
  for (lic_seat *next = NULL; first != NULL; first = next) {
    next = first->next;
    first->next = reversed;
    reversed = first;
  }
  return reversed;
}

void local_seats_plan(struct local_seats *seats, bool is_listed) {
  lic_seat *oldest = reverse(seats->client->seats);
  for (lic_seat *seat = oldest; seat != NULL; seat = seat->next) {
    if (seat->holder != seats->holder) continue;
    struct holding *holding = seat->holding;
    // A seat without a lease was taken again in a store that then failed.
    if (holding->lease.start_ms == LONG_AGO_MS) holding_end(holding, "reclaimed", NULL);
    seat->planned_end = holding_has_ended(holding) ? NULL : keep(&seats->tally, &holding->offer, is_listed);
  }
  for (lic_seat *seat = oldest; seat != NULL && !seats->tally.time.is_set_back; seat = seat->next) {
    if (seat->holder == seats->holder && seat_wants_retake(seat)) take_again(seats, seat);
  }
  seats->client->seats = reverse(oldest);
}

static void extend(const struct local_seats *seats, struct holding *holding) {
  holding->lease.start_ms = seats->now.monotonic_ms;
  holding->lease_ms = lesser(LEASE_MS, holding->offer.until_ms - seats->tally.time.at_ms);
  holding->cover.terms.valid_until_ms = seats->now.wall_ms + holding->lease_ms;
  seats->holder->due_ms = lesser(seats->holder->due_ms, seats->now.monotonic_ms + holding->lease_ms);
}

void local_seats_confirm(const struct local_seats *seats) {
  for (lic_seat *seat = seats->client->seats; seat != NULL; seat = seat->next) {
    if (seat->holder != seats->holder || holding_has_ended(seat->holding)) continue;
    if (seat->planned_end == NULL) {
      extend(seats, seat->holding);
    } else {
      if (text_equal(seat->planned_end, "expired") && !awaits_file(seats)) seat->retakes = false;
      holding_end(seat->holding, seat->planned_end, NULL);
      if (seat_wants_retake(seat)) seats->holder->due_ms = LONG_AGO_MS;
    }
  }
  for (lic_seat *seat = seats->client->seats; seat != NULL; seat = seat->next) seat_step(seat);
}

bool local_seats_open(const struct local_seats *seats, const struct local_request *request,
                      const struct local_item *items, lic_error *error) {
  struct holding *holdings[FEATURES_MAX];
  size_t count = request->call->item_count;
  for (size_t i = 0; i < count; i++) {
    holdings[i] = new_holding(seats, &items[i]);
    if (holdings[i] != NULL) continue;
    while (i > 0) free(holdings[--i]);
    return fail_without_memory(error);
  }
  for (size_t i = 0; i < count; i++) {
    extend(seats, holdings[i]);
    request->seats[i]->local = seats->source;
    request->seats[i]->holder = seats->holder;
    seat_open_granted(request->seats[i], seats->client, holdings[i]);
  }
  return true;
}
