// A thread that writes the store and the marks of borrows, and reads activations, so that a slow disk delays no
// heartbeat.
#ifndef LIC_SEATS_DISK_H
#define LIC_SEATS_DISK_H

#include <stdbool.h>

#include "lic.h"

/** Starts the thread unless it runs, or the client is closed. */
bool disk_start(lic_client *client, lic_error *error);

/** For a client that is stopping. It does not wait for a stalled disk. */
void disk_stop(lic_client *client);

/** With the lock, which it releases meanwhile: writes what is due. */
void disk_work(lic_client *client);

#endif
