#include "api/seat.h"

#include <stdlib.h>

#include "api/retake.h"
#include "base/failure.h"

lic_seat *seat_new(lic_client *client, const lic_request *request, lic_error *error) {
  if (request->on_change != NULL && !callbacks_start(client, error)) return NULL;
  lic_seat *seat = calloc(1, sizeof *seat);
  if (seat == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  seat->on_change = request->on_change;
  seat->context = request->context;
  atomic_set(&seat->active_at_ms, LONG_AGO_MS);
  return seat;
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
  if (retake_is_wanted(seat)) {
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

static void publish(lic_seat *seat) {
  update_state(seat);
  callbacks_note_change(seat);
}

static void open_seat(lic_seat *seat, lic_client *client) {
  client_retain(client);
  seat->client = client;
  seat->next = client->seats;
  if (seat->next != NULL) seat->next->previous = seat;
  client->seats = seat;
  log_add(&client->log, "checkout of %s from %s", seat->offer->feature,
          seat->borrowed == NULL ? source_name(seat->local) : "borrow");
  publish(seat);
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
  callbacks_note_change(seat);
}

void seat_report_activity(lic_seat *seat) {
  if (seat->holding != NULL) seat->holding->active_at_ms = atomic_get(&seat->active_at_ms);
}

/** A product may exit when it is told of the expiry, so the file learns it first, unless the disk stalls. */
static bool is_recording_expiry(const lic_seat *seat) {
  return seat->borrowed != NULL && text_equal(seat->borrowed->end_reason, "expired") &&
         !disk_is_idle(seat->client, NULL) &&
         !clock_reached(&seat->client->clock, seat->borrowed->marked_at_ms + RELEASE_WAIT_MS);
}

void seat_step(lic_seat *seat) {
  retake_step(seat);
  if (seat->borrowed != NULL) borrowed_step(seat->borrowed, &seat->client->clock, &seat->client->disk.marks);
  if (!is_recording_expiry(seat)) publish(seat);
}

static void end_seat(lic_seat *seat) {
  retake_stop(seat);
  if (seat->local != NULL) seat->holder->due_ms = LONG_AGO_MS;
  if (seat->holding != NULL) holding_end(seat->holding, "checkedIn", NULL);
  if (seat->borrowed != NULL) borrowed_close(seat->borrowed, seat->client->clock.now, &seat->client->disk.marks);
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
  if (client->callbacks.resume_at == seat) client->callbacks.resume_at = seat->next;
  *(seat->previous == NULL ? &client->seats : &seat->previous->next) = seat->next;
  if (seat->next != NULL) seat->next->previous = seat->previous;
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

static bool is_answered(const lic_client *client, const void *call) {
  return client->is_stopping || ((const struct call *)call)->has_result;
}

static void give_back(lic_client *client, struct engine *engine, struct holding *holding, bool waits) {
  holding->awaits_product = false;
  engine_release(engine, holding);
  struct call *call = waits ? calls_releasing(&engine->calls, holding->id) : NULL;
  if (call == NULL || call->has_caller) return;
  call->has_caller = true;
  client_await_release(client, is_answered, call);
  call->has_caller = false;
}

static bool is_outside_callback(const lic_client *client, const void *seat) {
  return client->callbacks.changing != seat;
}

/** With the lock. Returns whether the caller has to free the seat. */
static bool withdraw(lic_seat *seat, bool waits, void (*on_freed)(void *context)) {
  lic_client *client = seat->client;
  // A running `on_change` can't know that another thread has checked its seat in.
  if (seat->is_checked_in) return false;
  seat->is_checked_in = true;
  seat->on_freed = on_freed;
  if (waits) callbacks_await_losses(client);
  unlist(client, seat);
  end_seat(seat);
  if (seat->holding != NULL) seat->holding->seat = NULL;
  refresher_cancel_unused(client);
  if (waits) client_await(client, is_outside_callback, seat, NEVER_MS);
  if ((seat->local != NULL || seat->borrowed != NULL) && waits) disk_await(client);
  if (seat->triad != NULL) give_back(client, &seat->triad->engine, seat->holding, waits);
  seat->is_abandoned = !is_outside_callback(client, seat);
  return !seat->is_abandoned;
}

static void check_in(lic_seat *seat, bool waits, void (*on_freed)(void *context)) {
  if (seat == NULL || client_is_forked(seat->client)) return;
  lic_client *client = seat->client;
  int entry = library_enter();
  client_retain(client);
  client_lock(client);
  bool is_unused = withdraw(seat, waits && !callbacks_are_calling(client), on_freed);
  waker_wake(client->waker);
  refresher_settle_and_unlock(client);
  if (is_unused) seat_free(seat);
  client_release(client);
  library_leave(entry);
}

void lic_checkin(lic_seat *seat) { check_in(seat, true, NULL); }

void lic_checkin_nowait(lic_seat *seat, void (*on_freed)(void *context)) { check_in(seat, false, on_freed); }
