// One writer of the store at a time, among the clients of all languages (clients/README.md, Locking).
#ifndef LIC_LOCAL_STORE_LOCK_H
#define LIC_LOCAL_STORE_LOCK_H

#include "base/text.h"

enum { PROCESS_ID_SIZE = 48 };

struct store_lock {
  const char *process_id;
  /** How long another writer may take to sync its draft. */
  int64_t patience_ms;
  struct buffer directory;
  /** What the names of all drafts begin with. */
  struct buffer prefix;
  /** The path of the own draft. */
  struct buffer draft;
  /** The other writers' drafts in the last listing, as `struct rival`. */
  struct buffer rivals;
  bool is_held;
};

/** `path` is absolute, and `sync_ms` is how long the last sync took. Call store_lock_free() in either case. */
bool store_lock_init(struct store_lock *lock, const char *path, const char *process_id, int64_t sync_ms);
void store_lock_free(struct store_lock *lock);

/** One attempt, which sets `is_held`. Returns 0 or an error number. */
int store_lock_try(struct store_lock *lock);
void store_lock_release(struct store_lock *lock);

/** The id of this process. False if there is no memory. */
bool store_process_id(char id[PROCESS_ID_SIZE]);

/** Whether the process whose id the text begins with has certainly ended. */
bool store_process_has_ended(const char *own_id, const char *process_id);

#endif
