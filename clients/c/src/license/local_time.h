// The time of a license without servers. Defined by packages/core/vectors/local-time.json.
#ifndef LIC_LICENSE_LOCAL_TIME_H
#define LIC_LICENSE_LOCAL_TIME_H

#include "json/json.h"
#include "license/dates.h"

struct local_time {
  /** NEVER_MS if it is not known. */
  int64_t first_use_ms;
  int64_t mark_ms;
  int64_t floor_ms;
  bool is_recorded;
  bool is_set_back;
};

/** `pool` is an entry of `features`. NEVER_MS if it is permanent. */
int64_t local_expiry_ms(const struct json *pool, int64_t first_use_ms);

/** The expiry plus the grace period. */
int64_t local_end_ms(const struct json *pool, int64_t first_use_ms);

/** The records of the store may be NULL. */
struct local_time local_time_read(const struct json *features, struct local_time own, const struct json *shared,
                                  const struct json *ledger, int64_t wall_ms);

#endif
