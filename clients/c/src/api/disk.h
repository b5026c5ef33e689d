// A thread that writes the store and the marks of borrows, and reads activations, so that a slow disk delays no
// heartbeat.
#ifndef LIC_API_DISK_H
#define LIC_API_DISK_H

#include "api/borrow_mark.h"
#include "api/local_holder.h"
#include "api/worker.h"

/** Guarded by the client's lock, except for `roots`, which never change. */
struct disk {
  struct store_roots roots;
  struct worker_thread writer;
  struct worker_thread log_writer;
  struct local_holder *holders;
  struct borrow_mark *marks;
  /** A checkin has waited in vain for the running write, so further checkins and the closing don't wait. */
  bool is_stalled;
};

/** `license_store` may be NULL. Call disk_free() in either case. */
bool disk_init(struct disk *disk, const char *license_store, lic_error *error);
void disk_free(struct disk *disk);

/** Starts the thread unless it runs, or the client is closed. */
bool disk_start(lic_client *client, lic_error *error);

/** For a client that is stopping. It does not wait for a stalled disk. */
void disk_stop(lic_client *client);

/** With the lock: whether there is no write that is worth waiting for. */
bool disk_is_idle(const lic_client *client, const void *unused);

/** With the lock: waits until the disk is idle, at most RELEASE_WAIT_MS. */
void disk_await(lic_client *client);

/** With the lock, which it releases meanwhile: writes what is due. */
void disk_work(lic_client *client);

#endif
