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

/** The pool with this version, or else with the lowest higher one; NULL without one. */
const struct json *local_pool_of(const struct json *features, const char *feature, const char *version);

/** Counts seats against that pool. */
void local_count_add(struct local_count *count, const char *feature, const char *version, int64_t seats);

bool local_count_has_room(const struct local_count *count, const struct json *pool, int32_t seats);

/** Decides a request, and counts what it grants. */
bool local_count_take(struct local_count *count, const struct wanted *wanted, struct local_grant *grant,
                      lic_error *error);

#endif
