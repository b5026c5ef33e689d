// The time of a license without servers (clients/README.md, The time). Defined by
// packages/core/vectors/local-time.json.
#ifndef LIC_LICENSE_LOCAL_TIME_H
#define LIC_LICENSE_LOCAL_TIME_H

#include "base/dates.h"
#include "json/json.h"

/** The times in a license's record. All zeros is no record. */
struct time_record {
  bool exists;
  int64_t first_use_ms;
  int64_t mark_ms;
  int64_t floor_ms;
  /** These two are LONG_AGO_MS if they are absent. */
  int64_t used_ms;
  int64_t ended_ms;
  int64_t jump_ms;
};

struct time_facts {
  const struct json *features;
  int64_t issued_ms;
  int64_t wall_ms;
  struct time_record stored;
  /** What this client wrote last, with the monotonic time since in its mark and floor. */
  struct time_record own;
};

struct local_time {
  int64_t at_ms;
  int64_t first_use_ms;
  int64_t wall_ms;
  bool is_set_back;
  /** What a transaction writes. */
  struct time_record record;
};

/** `pool` is an entry of `features`. NEVER_MS if it is permanent. */
int64_t local_expiry_ms(const struct json *pool, int64_t first_use_ms);

/** The expiry plus the grace period. */
int64_t local_end_ms(const struct json *pool, int64_t first_use_ms);

/** Whether a feature has `days`. */
bool local_is_trial(const struct json *features);

/** Combines the two records of a store, which may be NULL. */
struct time_record time_record_of(const struct json *shared, const struct json *ledger, int64_t issued_ms);

struct local_time local_time_read(const struct time_facts *facts);

#endif
