// A thread that writes the store, the marks of borrows and the log, so that a slow disk delays no heartbeat.
#ifndef LIC_API_DISK_H
#define LIC_API_DISK_H

#include "api/borrow_mark.h"
#include "lic.h"
#include "system/system.h"

/** Guarded by the client's lock. */
struct disk {
  struct thread thread;
  bool has_thread;
  bool is_working;
  struct borrow_mark *marks;
};

/** Starts the thread unless it runs, or the client is closed. */
bool disk_start(lic_client *client, lic_error *error);

/** For a client that is stopping. It does not wait for a stalled disk. */
void disk_stop(lic_client *client);

/** With the lock: whether nothing is due or being written. */
bool disk_is_idle(const lic_client *client, const void *unused);

/** With the lock, which it releases meanwhile: writes what is due. */
void disk_work(lic_client *client);

#endif
