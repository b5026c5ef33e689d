// What a client knows of its calls of `on_change`. callbacks.c makes them.
#ifndef LIC_STATE_CALLBACK_STATE_H
#define LIC_STATE_CALLBACK_STATE_H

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

#endif
