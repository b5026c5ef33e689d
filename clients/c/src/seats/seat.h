// Opens a seat, publishes its state, and frees it.
#ifndef LIC_SEATS_SEAT_H
#define LIC_SEATS_SEAT_H

#include "client/client.h"
#include "seats/borrowed.h"

/** Frees a seat that is checked in. */
void seat_free(lic_seat *seat);

// All functions below need the client's lock.

void seat_open_granted(lic_seat *seat, lic_client *client, struct holding *holding);
void seat_open_borrowed(lic_seat *seat, lic_client *client, struct borrowed *borrowed, int32_t count);

void seat_replace_holding(lic_seat *seat, struct holding *holding);

/** Brings the published state up to date, and sets the alarm for the end of its term. */
void seat_publish(lic_seat *seat);

/** Whether `on_change` has yet to be told of something. */
bool seat_has_change(const lic_seat *seat);

/** Visits all seats, or in a brief step those whose grants are awake. */
void seats_visit(const lic_client *client, void (*visit)(lic_seat *seat));

/** Marks a seat whose lease has run out as lost, before an end can hide that (guarantee L4 Lost). */
void seat_notice_loss(lic_seat *seat);

/** Passes the product's reports of activity to the engine. */
void seat_report_activity(lic_seat *seat);

#endif
