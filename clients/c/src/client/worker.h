// A thread of a client whose writes may stall forever.
#ifndef LIC_CLIENT_WORKER_H
#define LIC_CLIENT_WORKER_H

#include "state/worker_state.h"

/** Starts the thread unless it runs, or the client is closed. */
bool worker_start(struct worker_thread *worker, lic_client *client, struct job job, lic_error *error);

/** For a client that is stopping. It does not wait for a write. */
void worker_stop(struct worker_thread *worker);

#endif
