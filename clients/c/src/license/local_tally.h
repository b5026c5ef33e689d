// The holders of a license during a transaction: which of them stay, and what is left for this client
// (clients/README.md, A transaction).
#ifndef LIC_LICENSE_LOCAL_TALLY_H
#define LIC_LICENSE_LOCAL_TALLY_H

#include "license/local_count.h"

enum { SILENT_AFTER_MS = 73000, SILENT_HOLDERS_MAX = 64 };

/** It owns only its buffers. */
struct local_tally {
  const struct json *features;
  struct local_time time;
  /** Of this client. */
  const char *user;
  const char *host;
  /** If it is set, new seats of a pool with `days` fail with this error. */
  const lic_error *trial_error;
  /** The other holders, the last seen first. */
  struct buffer others;
  /** This client's seats. */
  struct buffer seats;
};

/** One feature of a request, and what it gets. */
struct local_item {
  const struct wanted *wanted;
  struct local_grant grant;
};

void local_tally_free(struct local_tally *tally);

/** Adds the members of a record's `holders` for which `stays` is true. `holders` may be NULL. */
void local_tally_add_others(struct local_tally *tally, const struct json *holders,
                            bool (*stays)(const struct json *holder, const void *context), const void *context);

/** Adds seats that this client has in a pool. */
void local_tally_keep(struct local_tally *tally, const char *feature, const char *version, int32_t count);

bool local_tally_has_room(const struct local_tally *tally, const struct json *pool, int32_t count);

/** Grants all items or none, and removes the silent holders whose seats it needs. */
bool local_tally_take(struct local_tally *tally, struct local_item *items, size_t count, lic_error *error);

/** Writes the members of `holders`. This client's is under `key`, if it has seats. */
void local_tally_write(const struct local_tally *tally, struct buffer *out, const char *key, const char *process_id);

#endif
