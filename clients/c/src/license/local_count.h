// Counts and grants the seats of a license without servers. Defined by packages/core/vectors/local-decisions.json.
#ifndef LIC_LICENSE_LOCAL_COUNT_H
#define LIC_LICENSE_LOCAL_COUNT_H

#include "lic.h"
#include "license/claim.h"
#include "license/local_time.h"

/** It does not own the texts that it is given. */
struct local_count {
  const struct json *features;
  struct local_time time;
  /** Whose seats are added or requested next. */
  const char *user;
  const char *host;
  /** The seats that are taken. The owner frees it. */
  struct buffer taken;
};

struct local_grant {
  const struct json *pool;
  /** Of the feature, which a suite may list. */
  const char *version;
  int32_t count;
};

/** Counts seats against this pool, or else against the lowest higher version. */
void local_count_add(struct local_count *count, const char *feature, const char *version, int64_t seats);

/** Decides a request, and counts what it grants. */
bool local_count_take(struct local_count *count, const struct wanted *wanted, struct local_grant *grant,
                      lic_error *error);

#endif
