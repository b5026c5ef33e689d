// A borrow in use, without a server. It expires by the wall clock or by elapsed time, whichever comes first, and keeps
// the latest time in its file, so that its time never runs back (guarantee L7 Borrowed seats).
#ifndef LIC_SEATS_BORROWED_H
#define LIC_SEATS_BORROWED_H

#include <stdbool.h>

#include "license/token.h"
#include "local/borrow_mark.h"
#include "logic/holdings.h"

/** It owns its texts and its token. */
struct borrowed {
  char *path;
  char *token_text;
  struct token token;
  struct covered terms;
  /** The latest time that was observed, and the monotonic time of that observation. */
  int64_t mark_ms;
  int64_t marked_at_ms;
  /** NULL until it has ended. */
  const char *end_reason;
  /** Such uses together have at most the borrowed seats. */
  bool is_for_checkout;
  /** What lic_borrow() has found; 0 unless it is worth a report. */
  int64_t clock_ahead_ms;
};

/** Reads a borrow and verifies its signatures, without a lock. Free it with borrowed_free(). NULL after a failure. */
struct borrowed *borrowed_load(const lic_client *client, const char *file, lic_error *error);

/** Checks all else but the expiry. Of `given` it checks the feature, the version and the release, if they are set. */
bool borrowed_check(struct borrowed *borrowed, const lic_client *client, const struct wanted *given, lic_error *error);

/** The later of a mark and the wall clock, unless that is so far beyond the borrow's end that it may well be wrong. */
int64_t borrowed_next_mark_ms(const struct token *token, int64_t mark_ms, int64_t wall_ms);

/** NULL is ignored. */
void borrowed_free(struct borrowed *borrowed);

struct term borrowed_term(const struct borrowed *borrowed);

// These write the file before the borrow has a seat. They need the client's `marking`, and not its lock.

/** Returns whether the borrow has expired, and writes the file only then. */
bool borrowed_record_expiry(struct borrowed *borrowed, struct instant now);

/** Fails if the borrow has expired, or is no longer in its file. */
bool borrowed_open(struct borrowed *borrowed, struct instant now, lic_error *error);

// These need the client's lock, and leave the writing to the thread of the disk.

/** Queues a mark every minute, and ends the borrow when it has expired. */
void borrowed_step(struct borrowed *borrowed, struct clock *clock, struct borrow_mark **queue);

void borrowed_close(struct borrowed *borrowed, struct instant now, struct borrow_mark **queue);

#endif
