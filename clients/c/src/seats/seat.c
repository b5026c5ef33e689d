#include "seats/seat.h"

#include <stdlib.h>

bool seat_has_change(const lic_seat *seat) {
  if (seat->on_change == NULL) return false;
  if (seat->owes_loss) return true;
  lic_state state = (lic_state)atomic_get(&seat->state);
  // The product may have seen the loss after the last step, so the clocks are read again.
  return state != LIC_LOST && (seat->announced != state || (atomic_get(&seat->was_seen_lost) && lic_holds(seat)));
}

/** Follows each update of the state. */
static void note_change(const lic_seat *seat) {
  if (!seat->is_checked_in && seat_has_change(seat)) seat->client->callbacks.is_due = true;
}

static void set_state(lic_seat *seat, lic_state state) {
  static const char *const names[] = {
      [LIC_HOLDING] = "is held again", [LIC_LOST] = "is lost", [LIC_ENDED] = "has ended: "};
  if (atomic_set(&seat->state, state) == state) return;
  log_add(&seat->client->log, "seat of %s %s%s", seat->offer->feature, names[state],
          state == LIC_ENDED ? lic_seat_end_reason(seat) : "");
  // After a jump of the clock, a renewal is not due yet.
  if (seat->local != NULL && state == LIC_LOST) seat->holder->due_ms = LONG_AGO_MS;
}

static void update_state(lic_seat *seat) {
  struct clock *clock = &seat->client->clock;
  if (seat_wants_retake(seat)) {
    set_state(seat, LIC_LOST);
    if (seat->announced != LIC_LOST) seat->owes_loss = true;
    return;
  }
  if (seat->holding != NULL ? holding_has_ended(seat->holding) : seat->borrowed->end_reason != NULL) {
    set_state(seat, LIC_ENDED);
    return;
  }
  struct term term = seat->holding != NULL ? holding_term(seat->holding) : borrowed_term(seat->borrowed);
  // The offset comes last: with an earlier end it would make a lease count again that a sleep has voided.
  atomic_set(&seat->until_monotonic_ms, term.until_monotonic_ms);
  atomic_set(&seat->until_wall_ms, term.until_wall_ms);
  atomic_set(&seat->clock_offset_ms, term.clock_offset_ms);
  bool holds = !clock_reached(clock, term.until_monotonic_ms) && term_lasts(term, clock->now);
  set_state(seat, holds ? LIC_HOLDING : LIC_LOST);
  // Only a full step reports the loss of a grant that rests.
  if (holds) seat->client->full_step_ms = lesser(seat->client->full_step_ms, term.until_monotonic_ms);
  bool defers_loss = seat->local == NULL && seat->holding != NULL && holding_defers_loss(seat->holding, clock);
  if (!holds && !defers_loss && seat->announced != LIC_LOST) seat->owes_loss = true;
}

void seat_publish(lic_seat *seat) {
  update_state(seat);
  note_change(seat);
}

static void open_seat(lic_seat *seat, lic_client *client) {
  client_retain(client);
  seat->client = client;
  seat->next = client->seats;
  if (seat->next != NULL) seat->next->previous = seat;
  client->seats = seat;
  log_add(&client->log, "checkout of %s from %s", seat->offer->feature,
          seat->borrowed == NULL ? source_name(seat->local) : "borrow");
  seat_publish(seat);
}

void seat_open_granted(lic_seat *seat, lic_client *client, struct holding *holding) {
  holding->awaits_product = seat->on_change != NULL;
  holding->seat = seat;
  seat->first = seat->holding = holding;
  seat->retakes = client->retakes;
  seat->offer = &holding->offer;
  seat->terms = holding->cover.terms;
  seat->count = holding->offer.count;
  open_seat(seat, client);
}

static void disown(const lic_seat *seat, struct holding *holding) {
  holding->is_owned = false;
  if (seat->local != NULL) free(holding);
}

void seat_replace_holding(lic_seat *seat, struct holding *holding) {
  seat->holding->seat = NULL;
  if (seat->holding != seat->first) disown(seat, seat->holding);
  holding->seat = seat;
  holding->awaits_product = seat->on_change != NULL;
  seat->holding = holding;
}

void seat_open_borrowed(lic_seat *seat, lic_client *client, struct borrowed *borrowed, int32_t count) {
  seat->borrowed = borrowed;
  seat->offer = &borrowed->token.offer;
  seat->terms = borrowed->terms;
  seat->count = count;
  open_seat(seat, client);
}

void seats_visit(const lic_client *client, void (*visit)(lic_seat *seat)) {
  if (!client->clock.is_brief) {
    for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) visit(seat);
    return;
  }
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    for (const struct holding *one = triad->engine.holdings.first_awake; one != NULL; one = one->next_awake) {
      if (one->seat != NULL) visit(one->seat);
    }
  }
}

void seat_notice_loss(lic_seat *seat) {
  if (seat->triad == NULL || atomic_get(&seat->state) != LIC_HOLDING) return;
  if (seat->client->clock.now.monotonic_ms < holding_term(seat->holding).until_monotonic_ms) return;
  set_state(seat, LIC_LOST);
  if (seat->announced != LIC_LOST) seat->owes_loss = true;
  note_change(seat);
}

void seat_report_activity(lic_seat *seat) {
  if (seat->holding != NULL) seat->holding->active_at_ms = atomic_get(&seat->active_at_ms);
}

void seat_free(lic_seat *seat) {
  lic_client *client = seat->client;
  client_lock(client);
  if (seat->holding != seat->first) disown(seat, seat->holding);
  if (seat->first != NULL) disown(seat, seat->first);
  monitor_unlock(&client->monitor);
  if (seat->on_freed != NULL) seat->on_freed(seat->context);
  borrowed_free(seat->borrowed);
  free(seat);
  client_release(client);
}
