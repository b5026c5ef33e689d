// One writer of the store at a time, among the clients of all languages (docs/reference/local-licenses.md, Locking).
#ifndef LIC_LOCAL_STORE_LOCK_H
#define LIC_LOCAL_STORE_LOCK_H

#include "base/text.h"

struct store_lock {
  char process_id[48];
  struct buffer directory;
  /** What the names of all drafts begin with. */
  struct buffer prefix;
  /** The path of the own draft. */
  struct buffer draft;
  /** The other writers' drafts in the last listing, as `struct rival`. */
  struct buffer rivals;
  bool is_held;
};

/** `path` is absolute. Call store_lock_free() in either case. */
bool store_lock_init(struct store_lock *lock, const char *path);
void store_lock_free(struct store_lock *lock);

/** One attempt, which sets `is_held`. Returns 0 or an error number. */
int store_lock_try(struct store_lock *lock);

/** Whether the process whose id the text begins with has certainly ended. */
bool store_process_has_ended(const struct store_lock *lock, const char *process_id);

#endif
