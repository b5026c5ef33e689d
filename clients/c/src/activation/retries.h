// When a request to the vendor's service is made again (docs/reference/activation.md, Requests). Nothing here does I/O.
#ifndef LIC_ACTIVATION_REPEATS_H
#define LIC_ACTIVATION_REPEATS_H

#include <stdbool.h>

#include "lic.h"

enum repeats {
  /** For refreshes, which have their own pauses. */
  REPEATS_NEVER,
  /** After a broken connection, and after a status that says that the service is unavailable for a moment. */
  REPEATS_AFTER_INTERRUPTION,
  /** Also after a refused connection. */
  REPEATS_UNTIL_REACHED,
};

/** What the posting function has reported about a request. */
struct post_outcome {
  /** 0 without an HTTP answer. */
  int32_t status;
  lic_post_fault fault;
  /** 0 unless the answer has `Retry-After` with whole seconds. */
  int64_t retry_after_ms;
};

/** For a request that has failed with ACTIVATION_UNAVAILABLE. */
bool repeats_allow(enum repeats repeats, const struct post_outcome *outcome);

/** The pause after a request that was repeated so often before. */
int64_t repeats_pause_ms(int repeat_count, const struct post_outcome *outcome);

/** Reads the value of `Retry-After`, which may be NULL. A date counts as 0. */
int64_t repeats_read_retry_after_ms(const char *value);

#endif
