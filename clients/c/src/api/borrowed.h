// A borrow in use, without a server. It expires by the wall clock or by elapsed time, whichever comes first, and keeps
// the latest time in its file, so that setting the clock back extends nothing (guarantee L7 Borrowed seats).
#ifndef LIC_API_BORROWED_H
#define LIC_API_BORROWED_H

#include <stdbool.h>

#include "license/token.h"
#include "logic/holdings.h"

/** It owns its texts and its token. */
struct borrowed {
  char *path;
  char *token_text;
  struct token token;
  struct covered terms;
  /** The latest time that was observed, and the monotonic time of that observation. */
  double mark_ms;
  double marked_at_ms;
  /** NULL until it has ended. */
  const char *end_reason;
  /** Such uses together have at most the borrowed seats. */
  bool is_for_checkout;
};

/**
 * Reads and verifies a borrow, except for its expiry. Of `wanted` it checks the feature, the version and the release,
 * if they are set. It needs no lock. Free the result with borrowed_free(). NULL after a failure.
 */
struct borrowed *borrowed_load(const lic_client *client, const char *file, const struct wanted *wanted,
                               lic_error *error);

/** NULL is ignored. */
void borrowed_free(struct borrowed *borrowed);

struct term borrowed_term(const struct borrowed *borrowed);

// These write the file. They need the client's lock, so that they can't restore a borrow that is being returned.

/** Fails if the borrow has expired, or is no longer in its file. */
bool borrowed_open(struct borrowed *borrowed, struct instant now, lic_error *error);

/** Saves the time every minute, and ends the borrow when it has expired or another process has returned it. */
void borrowed_step(struct borrowed *borrowed, struct clock *clock);

void borrowed_close(struct borrowed *borrowed, struct instant now);

#endif
