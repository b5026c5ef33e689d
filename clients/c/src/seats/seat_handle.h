// Makes the product's handle of a seat, and takes it back at the checkin.
#ifndef LIC_SEATS_SEAT_HANDLE_H
#define LIC_SEATS_SEAT_HANDLE_H

#include "lic.h"

/** Made before a call, so that nothing can fail after it. Open it, or free() it. NULL after a failure. */
lic_seat *seat_new(lic_client *client, const lic_request *request, lic_error *error);

#endif
