// Takes a seat again from its source (docs/reference/client-calls.md). All functions need the client's lock.
#ifndef LIC_SEATS_RETAKE_H
#define LIC_SEATS_RETAKE_H

#include "seats/seat.h"

struct wanted retake_wanted(const lic_seat *seat);

/** Some denials end the seat. */
void retake_note_failure(lic_seat *seat, const lic_error *error);

/** Asks the servers when that is due, and reads their answer. */
void retake_step(lic_seat *seat);

/** Before a checkin. */
void retake_stop(lic_seat *seat);

#endif
