// A thread of a client whose writes may stall for good.
#ifndef LIC_API_WORKER_H
#define LIC_API_WORKER_H

#include "lic.h"
#include "system/system.h"

/** Both functions are called with the client's lock. `work` releases it meanwhile. */
struct job {
  bool (*is_due)(const lic_client *client);
  void (*work)(lic_client *client);
};

/** Guarded by the client's lock. */
struct worker_thread {
  struct thread thread;
  lic_client *client;
  struct job job;
  bool has_thread;
  bool is_working;
};

/** Starts the thread unless it runs, or the client is closed. */
bool worker_start(struct worker_thread *worker, lic_client *client, struct job job, lic_error *error);

/** For a client that is stopping. It does not wait for a write. */
void worker_stop(struct worker_thread *worker);

#endif
