#include "seats/seat_handle.h"

#include <stdlib.h>

#include "base/failure.h"
#include "client/disk_queue.h"
#include "refresh/refresher.h"
#include "seats/callbacks.h"
#include "seats/seat.h"
#include "seats/seat_step.h"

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

static void unlist(lic_client *client, const lic_seat *seat) {
  if (client->callbacks.resume_at == seat) client->callbacks.resume_at = seat->next;
  *(seat->previous == NULL ? &client->seats : &seat->previous->next) = seat->next;
  if (seat->next != NULL) seat->next->previous = seat->previous;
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
  seat_end(seat);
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
