// What a client has to write, and the threads that write it. disk.c runs them.
#ifndef LIC_STATE_DISK_STATE_H
#define LIC_STATE_DISK_STATE_H

#include "local/borrow_mark.h"
#include "state/local_holder.h"
#include "state/worker_state.h"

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

#endif
