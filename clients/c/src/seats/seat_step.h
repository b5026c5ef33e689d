// What a step of the client's thread does to a seat, and how seats end. All functions need the client's lock.
#ifndef LIC_SEATS_SEAT_STEP_H
#define LIC_SEATS_SEAT_STEP_H

#include "lic.h"

/** Continues a retake, marks the time of a borrow, and publishes the result. */
void seat_step(lic_seat *seat);

/** Ends a seat as checked in. */
void seat_end(lic_seat *seat);

/** Ends all seats as checked in. */
void seats_end_all(lic_client *client);

/** Ends the seats of a borrow that is about to be returned. */
void seats_end_borrow(lic_client *client, const char *borrow_id);

#endif
