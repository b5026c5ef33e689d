#include "api/seat.h"

#include <stdlib.h>

#include "base/failure.h"

lic_seat *seat_new(const lic_request *request, lic_error *error) {
  lic_seat *seat = calloc(1, sizeof *seat);
  if (seat == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  seat->on_change = request->on_change;
  seat->context = request->context;
  atomic_init(&seat->active_at_ms, -INFINITY);
  return seat;
}

static void publish(lic_seat *seat) {
  struct clock *clock = &seat->client->engine.clock;
  if (seat->holding != NULL ? holding_has_ended(seat->holding) : seat->borrowed->end_reason != NULL) {
    seat->defers_loss = false;
    atomic_store(&seat->state, LIC_ENDED);
    return;
  }
  struct term term = seat->holding != NULL ? holding_term(seat->holding) : borrowed_term(seat->borrowed);
  // The offset comes last: with an earlier end it would make a lease count again that a sleep has voided.
  atomic_store(&seat->until_monotonic_ms, term.until_monotonic_ms);
  atomic_store(&seat->until_wall_ms, term.until_wall_ms);
  atomic_store(&seat->clock_offset_ms, term.clock_offset_ms);
  bool holds = !clock_reached(clock, term.until_monotonic_ms) && term_lasts(term, clock->now);
  atomic_store(&seat->state, holds ? LIC_HOLDING : LIC_LOST);
  seat->defers_loss = seat->holding != NULL && holding_defers_loss(seat->holding, clock);
}

static void open_seat(lic_seat *seat, lic_client *client) {
  client_retain(client);
  seat->client = client;
  seat->next = client->seats;
  client->seats = seat;
  publish(seat);
}

void seat_open_granted(lic_seat *seat, lic_client *client, struct holding *holding) {
  seat->holding = holding;
  seat->offer = &holding->offer;
  seat->terms = holding->cover.terms;
  seat->count = holding->offer.count;
  open_seat(seat, client);
}

void seat_open_borrowed(lic_seat *seat, lic_client *client, struct borrowed *borrowed, int32_t count) {
  seat->borrowed = borrowed;
  seat->offer = &borrowed->token.offer;
  seat->terms = borrowed->terms;
  seat->count = count;
  open_seat(seat, client);
}

void seats_report_activity(const lic_client *client) {
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    if (seat->holding != NULL) seat->holding->active_at_ms = atomic_load(&seat->active_at_ms);
  }
}

void seats_publish(lic_client *client) {
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    if (seat->borrowed != NULL) borrowed_step(seat->borrowed, &client->engine.clock);
    publish(seat);
  }
}

static bool has_change_to_announce(lic_seat *seat) {
  if (seat->on_change == NULL || seat->defers_loss) return false;
  // The product may have seen the loss after the last step, so the clocks are read again.
  return seat->announced != atomic_load(&seat->state) || (atomic_load(&seat->was_seen_lost) && lic_holds(seat));
}

static lic_seat *first_changed(const lic_client *client) {
  lic_seat *seat = client->seats;
  while (seat != NULL && !has_change_to_announce(seat)) seat = seat->next;
  return seat;
}

void seats_announce_changes(lic_client *client) {
  // The callback may check any seat in, so the search begins again after each.
  for (lic_seat *seat = NULL; !client->is_closed && (seat = first_changed(client)) != NULL;) {
    lic_state state = seat->announced = atomic_load(&seat->state);
    atomic_store(&seat->was_seen_lost, false);
    client->changing = seat;
    monitor_unlock(&client->monitor);
    seat->on_change(seat->context, seat, state);
    monitor_lock(&client->monitor);
    client->changing = NULL;
    monitor_notify_all(&client->monitor);
  }
}

static void end_seat(lic_seat *seat) {
  if (seat->holding != NULL) holding_end(seat->holding, "checkedIn", NULL);
  if (seat->borrowed != NULL) borrowed_close(seat->borrowed, seat->client->engine.clock.now);
  publish(seat);
}

void seats_end_all(lic_client *client) {
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) end_seat(seat);
}

void seats_end_borrow(lic_client *client, const char *borrow_id) {
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    if (seat->borrowed != NULL && text_equal(seat->borrowed->token.id, borrow_id)) end_seat(seat);
  }
}

static void unlist(lic_client *client, const lic_seat *seat) {
  lic_seat **at = &client->seats;
  while (*at != seat) at = &(*at)->next;
  *at = seat->next;
}

static void give_back(lic_client *client, struct holding *holding, bool waits) {
  struct calls *calls = &client->engine.calls;
  double until_ms = client->engine.clock.now.monotonic_ms + RELEASE_WAIT_MS;
  calls_release(calls, holding);
  while (waits && !client->is_stopping && calls_are_releasing(calls, holding->id)) {
    waits = client_await_step(client, until_ms);
  }
  holding->is_owned = false;
}

void lic_checkin(lic_seat *seat) {
  if (seat == NULL || client_is_forked(seat->client)) return;
  lic_client *client = seat->client;
  client_lock(client);
  bool may_wait = !thread_is_current(&client->thread);
  unlist(client, seat);
  end_seat(seat);
  while (may_wait && client->changing == seat) client_await_step(client, INFINITY);
  if (seat->holding != NULL) give_back(client, seat->holding, may_wait);
  client_unlock(client);
  borrowed_free(seat->borrowed);
  free(seat);
  client_release(client);
}
