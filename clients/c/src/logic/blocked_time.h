// The times in which the client's thread could not run, as in a suspended process. The client can read no answer in
// such a block, so its timeouts leave the block out. Leases keep real time. All times are monotonic.
#ifndef LIC_LOGIC_BLOCKED_TIME_H
#define LIC_LOGIC_BLOCKED_TIME_H

#include "base/instant.h"
#include "lic.h"

enum {
  /** How often the thread wakes while a call waits for an answer. So a block counts as waiting for at most this long.
   */
  BLOCK_CHECK_EVERY_MS = 100,
  /** Neither the log nor an error mentions less blocked time than this. */
  BLOCK_NOTABLE_MS_MIN = 1000,
  /** How many blocks are remembered. Even the shortest ones then reach the limit of an extension. */
  BLOCKS_MAX = 2048,
};

struct block {
  int64_t from_ms;
  int64_t until_ms;
};

/** All zeros is the state at the start. */
struct blocked_time {
  bool expects_step;
  int64_t due_ms;
  /** Counts all blocks. The ring has the newest ones. */
  size_t count;
  struct block ring[BLOCKS_MAX];
};

/** The next step is due at this time, or earlier. */
void blocked_time_expect_step(struct blocked_time *blocked, int64_t at_ms);

/** Returns the length of the block that has delayed this step, or 0. */
int64_t blocked_time_note_step(struct blocked_time *blocked, int64_t now_ms);

/** When the last block has ended: now if a step is late, and LONG_AGO_MS if there was no block. */
int64_t blocked_time_ended_ms(const struct blocked_time *blocked, int64_t now_ms);

/** By how much the blocks extend a wait that began at `since_ms`. */
int64_t blocked_time_extension_ms(const struct blocked_time *blocked, int64_t since_ms);

/** If most of a wait was blocked, begins the message of its error with that. */
void blocked_time_advise(const struct blocked_time *blocked, int64_t since_ms, int64_t now_ms, lic_error *error);

#endif
