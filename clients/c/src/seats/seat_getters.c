// What the product reads of a seat, from any thread and without a lock.
#include "base/failure.h"
#include "client/client.h"
#include "seats/borrowed.h"

/** No seat is a constant object, so the cast is safe. Returns whether the note is new. */
static bool note_seen_loss(const lic_seat *seat) { return !atomic_set(&((lic_seat *)seat)->was_seen_lost, true); }

lic_state lic_seat_state(const lic_seat *seat) {
  if (seat == NULL || client_is_forked(seat->client)) return LIC_ENDED;
  lic_state published = (lic_state)atomic_get(&seat->state);
  if (published == LIC_LOST && note_seen_loss(seat)) waker_wake(seat->client->waker);
  if (published != LIC_HOLDING) return published;
  struct term term;
  term.clock_offset_ms = atomic_get(&seat->clock_offset_ms);
  term.until_wall_ms = atomic_get(&seat->until_wall_ms);
  term.until_monotonic_ms = atomic_get(&seat->until_monotonic_ms);
  if (term_lasts(term, system_now())) return LIC_HOLDING;
  note_seen_loss(seat);
  // After a suspend or a jump of the clock, the client's thread would sleep on until its next heartbeat.
  waker_wake(seat->client->waker);
  return LIC_LOST;
}

int lic_holds(const lic_seat *seat) { return lic_seat_state(seat) == LIC_HOLDING; }

static void explain_loss(const lic_seat *seat, lic_state state, lic_error *error) {
  const char *reason = "lost";
  if (seat == NULL) {
    reason = "checkedIn";
    fail(error, "SEAT_LOST", "No seat is held.");
  } else if (state == LIC_LOST) {
    fail(error, "SEAT_LOST", "The seat for \"%s\" was lost.", seat->offer->feature);
  } else {
    const char *note = lic_seat_end_note(seat);
    reason = lic_seat_end_reason(seat);
    fail(error, "SEAT_LOST", "The checkout of \"%s\" ended (%s%s%s).", seat->offer->feature, reason,
         note == NULL ? "" : ": ", note == NULL ? "" : note);
  }
  text_copy(error->reason, sizeof error->reason, reason);
}

lic_status lic_seat_check(const lic_seat *seat, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  lic_state state = lic_seat_state(seat);
  failure_clear(error);
  if (state != LIC_HOLDING) explain_loss(seat, state, error);
  return error->status;
}

void lic_seat_active(lic_seat *seat) {
  if (seat != NULL) atomic_set(&seat->active_at_ms, system_now().monotonic_ms);
}

int32_t lic_seat_count(const lic_seat *seat) { return seat->count; }

const char *lic_seat_id(const lic_seat *seat) { return seat->first == NULL ? "" : seat->first->id; }

const char *lic_seat_feature(const lic_seat *seat) { return seat->offer->feature; }

const char *lic_seat_version(const lic_seat *seat) { return seat->offer->version; }

const char *lic_seat_licensee(const lic_seat *seat) { return seat->terms.licensee; }

const char *lic_seat_license_id(const lic_seat *seat) { return seat->terms.license_id; }

const char *lic_seat_vendor_data(const lic_seat *seat) { return seat->terms.vendor_data; }

int64_t lic_seat_expires_at_ms(const lic_seat *seat) {
  return seat->terms.expires_at_ms == NEVER_MS ? 0 : seat->terms.expires_at_ms;
}

int lic_seat_in_grace(const lic_seat *seat) { return seat->first != NULL && seat->first->is_in_grace; }

int lic_seat_overdraft(const lic_seat *seat) { return seat->first != NULL && seat->first->is_overdraft; }

int64_t lic_seat_waited_ms(const lic_seat *seat) { return seat->waited_ms; }

int64_t lic_seat_borrowed_until_ms(const lic_seat *seat) { return seat->borrowed == NULL ? 0 : seat->offer->until_ms; }

int64_t lic_seat_clock_ahead_ms(const lic_seat *seat) {
  return seat->borrowed == NULL ? 0 : seat->borrowed->clock_ahead_ms;
}

int64_t lic_seat_borrow_left_ms(const lic_seat *seat) {
  if (seat->borrowed == NULL || !lic_holds(seat)) return 0;
  struct instant now = system_now();
  int64_t by_elapsed_ms = atomic_get(&seat->until_monotonic_ms) - now.monotonic_ms;
  return greater(lesser(by_elapsed_ms, seat->offer->until_ms - now.wall_ms), 0);
}

const char *lic_seat_end_reason(const lic_seat *seat) {
  if (client_is_forked(seat->client)) return "forked";
  if (atomic_get(&seat->state) != LIC_ENDED) return NULL;
  return seat->first == NULL ? seat->borrowed->end_reason : seat->holding->end_reason;
}

const char *lic_seat_end_note(const lic_seat *seat) {
  if (seat->first == NULL || atomic_get(&seat->state) != LIC_ENDED) return NULL;
  return seat->holding->end_note[0] == '\0' ? NULL : seat->holding->end_note;
}

const char *lic_seat_source(const lic_seat *seat) {
  return seat->borrowed == NULL ? source_kind(seat->local) : "borrow";
}

const char *lic_seat_source_path(const lic_seat *seat) { return seat->local == NULL ? NULL : seat->local->path; }
