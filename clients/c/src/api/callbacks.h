// Calls `on_change` in a thread of its own, so that nothing that the product does there can delay a heartbeat.
#ifndef LIC_API_CALLBACKS_H
#define LIC_API_CALLBACKS_H

#include <stdbool.h>

#include "lic.h"
#include "system/system.h"

/** Guarded by the client's lock. */
struct callbacks {
  /** Started for the first request that has `on_change`. */
  struct thread thread;
  bool has_thread;
  /** The seat whose `on_change` is running, without the lock. */
  const lic_seat *changing;
  /** Where the search for changes continues. The checkin of that seat moves it on. */
  lic_seat *resume_at;
  /** Some seat may have a change to announce. */
  bool is_due;
};

/** With the lock: follows each update of a seat's state. */
void callbacks_note_change(const lic_seat *seat);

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
