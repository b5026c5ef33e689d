#include "seats/retake.h"
#include "base/failure.h"
#include "client/waiting.h"
#include "refresh/hosted_refresh.h"

enum { RETRY_AFTER_MS = 10000 };

struct wanted retake_wanted(const lic_seat *seat) {
  struct wanted wanted = seat->holding->wanted;
  wanted.count = wanted.count_min = seat->count;
  return wanted;
}

void retake_note_failure(lic_seat *seat, const lic_error *error) {
  log_add(&seat->client->log, "retake of %s failed: %s", seat->offer->feature, error->code);
  seat->retake_at_ms = seat->client->clock.now.monotonic_ms + RETRY_AFTER_MS;
  if (!text_is_among(error->code, "EXPIRED UNKNOWN_FEATURE VERSION_NOT_LICENSED EXCLUDED NOT_INCLUDED")) return;
  seat->retakes = false;
  text_copy(seat->holding->end_note, sizeof seat->holding->end_note, error->message);
}

static void take_result(lic_seat *seat) {
  struct call *call = seat->retake;
  seat->retake = NULL;
  call->has_caller = false;
  if (call->error.status == LIC_OK) {
    seat_replace_holding(seat, call->items[0].holding);
  } else {
    retake_note_failure(seat, &call->error);
    if (seat->triad->key != NULL && failure_is(&call->error, "NO_SERVER"))
      hosted_refresh_outdated(seat->client, seat->triad->key);
  }
}

static void begin(lic_seat *seat) {
  lic_error error;
  seat->holding->awaits_product = false;
  seat->retake = waiting_new_call(seat->client, CALL_CHECKOUT, 1, &error);
  if (seat->retake == NULL) {
    retake_note_failure(seat, &error);
    return;
  }
  seat->retake->items[0].wanted = retake_wanted(seat);
  seat->retake->has_caller = true;
  engine_begin(&seat->triad->engine, seat->retake);
}

void retake_step(lic_seat *seat) {
  struct clock *clock = &seat->client->clock;
  if (seat->local != NULL || !seat_wants_retake(seat)) return;
  if (seat->retake == NULL ? !clock_reached(clock, seat->retake_at_ms) : !seat->retake->has_result) return;
  if (seat->retake == NULL) {
    begin(seat);
  } else {
    take_result(seat);
  }
  clock_step_again(clock);
}

void retake_stop(lic_seat *seat) {
  if (seat->retake != NULL && !seat->retake->has_result) {
    fail(&seat->retake->error, "CANCELLED", "The seat was checked in.");
    calls_abandon(&seat->triad->engine.calls, seat->retake);
  }
  if (seat->retake != NULL) take_result(seat);
  if (seat_wants_retake(seat)) text_copy(seat->holding->end_reason, REASON_SIZE, "checkedIn");
  seat->retakes = false;
}
