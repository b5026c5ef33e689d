// When a request to the vendor's service is made again (docs/reference/activation.md, Requests). Nothing here does I/O.
#ifndef LIC_ACTIVATION_RETRIES_H
#define LIC_ACTIVATION_RETRIES_H

#include <stdbool.h>

#include "lic.h"

enum retries {
  /** For refreshes, which have their own pauses. */
  RETRIES_NEVER,
  /** After a broken connection, and after a status that says that the service is unavailable for a moment. */
  RETRIES_AFTER_INTERRUPTION,
  /** Also after a refused connection. */
  RETRIES_UNTIL_REACHED,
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
bool retries_allow(enum retries retries, const struct post_outcome *outcome);

/** The backoff after a request that was repeated so often before. */
int64_t retries_backoff_ms(int retry_count, const struct post_outcome *outcome);

/** Reads the value of `Retry-After`, which may be NULL. A date counts as 0. */
int64_t retries_read_retry_after_ms(const char *value);

#endif
