// A thread of a client, and its job. worker.c runs it.
#ifndef LIC_STATE_WORKER_STATE_H
#define LIC_STATE_WORKER_STATE_H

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

#endif
