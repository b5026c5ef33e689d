// Calls `on_change` in a thread of its own, so that nothing that the product does there can delay a heartbeat.
#ifndef LIC_SEATS_CALLBACKS_H
#define LIC_SEATS_CALLBACKS_H

#include <stdbool.h>

#include "lic.h"

/** Starts the thread unless it runs, or the client is closed. */
bool callbacks_start(lic_client *client, lic_error *error);

/** For a closed client: waits for the thread, unless that is the caller. */
void callbacks_stop(lic_client *client);

/** With the lock: whether the caller is inside `on_change`. */
bool callbacks_are_calling(const lic_client *client);

/** With the lock, which it releases meanwhile: calls `on_change` until the product knows every change. */
void callbacks_announce(lic_client *client);

/**
 * With the lock, which it releases meanwhile: lets `on_change` learn of the leases that have run out in a block which
 * has just ended. After a checkin or a close it could not be called any more.
 */
void callbacks_await_losses(lic_client *client);

#endif
