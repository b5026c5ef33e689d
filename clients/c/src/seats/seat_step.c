#include "seats/seat_step.h"

#include "client/disk_queue.h"
#include "seats/retake.h"
#include "seats/seat.h"

/** A product may exit when it is told of the expiry, so the file learns it first, unless the disk stalls. */
static bool is_recording_expiry(const lic_seat *seat) {
  return seat->borrowed != NULL && text_equal(seat->borrowed->end_reason, "expired") &&
         !disk_is_idle(seat->client, NULL) &&
         !clock_reached(&seat->client->clock, seat->borrowed->marked_at_ms + RELEASE_WAIT_MS);
}

void seat_step(lic_seat *seat) {
  retake_step(seat);
  if (seat->borrowed != NULL) borrowed_step(seat->borrowed, &seat->client->clock, &seat->client->disk.marks);
  if (!is_recording_expiry(seat)) seat_publish(seat);
}

void seat_end(lic_seat *seat) {
  retake_stop(seat);
  if (seat->local != NULL) seat->holder->due_ms = LONG_AGO_MS;
  if (seat->holding != NULL) holding_end(seat->holding, "checkedIn", NULL);
  if (seat->borrowed != NULL) borrowed_close(seat->borrowed, seat->client->clock.now, &seat->client->disk.marks);
  seat_publish(seat);
}

void seats_end_all(lic_client *client) {
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) seat_end(seat);
}

void seats_end_borrow(lic_client *client, const char *borrow_id) {
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    if (seat->borrowed != NULL && text_equal(seat->borrowed->token.id, borrow_id)) seat_end(seat);
  }
}
