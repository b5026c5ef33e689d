// Reads the license files of the setting, or the shipped trial (docs/reference/local-licenses.md, The setting).
#ifndef LIC_LOCAL_SOURCES_H
#define LIC_LOCAL_SOURCES_H

#include "license/local_time.h"
#include "license/trust.h"
#include "local/setting.h"

/** A license without servers, or a path or license that can't be used. */
struct local_source {
  // These never change.
  struct local_source *next;
  /** NULL for the shipped trial. */
  char *path;
  /** NULL if the source answers every call with `failure`. */
  const struct json *file;
  struct license *license;
  lic_error failure;
  struct buffer store_path;
  /** This client's key in the store. */
  char holder[ID_SIZE];

  // Guarded by the client's lock. Times are monotonic.
  /** A transaction is running. */
  bool is_busy;
  /** When the next one is due; LONG_AGO_MS after a checkin. */
  int64_t due_ms;
  /** Of the last written transaction. */
  struct local_time time;
  int64_t written_at_ms;
};

/** Licenses with servers add those to the setting. Call sources_free() in either case. */
bool sources_open(struct local_source **first, struct setting *setting, const lic_options *options,
                  const struct trust *trust, lic_error *error);

void sources_free(struct local_source *first);

/** NULL stands for the servers. */
const char *source_kind(const struct local_source *source);

/** The path, or else the kind. */
const char *source_name(const struct local_source *source);

#endif
