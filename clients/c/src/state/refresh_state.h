// The state of the automatic refreshes of a client's activations. refresher.c makes them.
#ifndef LIC_STATE_REFRESH_STATE_H
#define LIC_STATE_REFRESH_STATE_H

#include "base/text.h"
#include "state/canceller_state.h"
#include "state/worker_state.h"

/** The automatic refreshes of one activation. Times are monotonic, except for `at_ms`. */
struct refresh {
  struct refresh *next;
  char id[NAME_SIZE];
  /** Each activation adds a thread to a pool, so a slow request delays no other. */
  struct worker_thread worker;
  struct lic_canceller canceller;
  /** The causes that have come up at `at_ms`. The thread that begins the refresh clears them. */
  bool is_due;
  bool is_denied;
  bool is_lacking;
  int64_t at_ms;
  bool is_running;
  /** Until when a call that is not denied waits for it. */
  int64_t awaited_until_ms;
  /** When the client last saw a request end. */
  int64_t ended_ms;
};

/** Guarded by the client's lock. */
struct refresher {
  /** One for each activation that the client has wanted to refresh. They stay until the client is freed. */
  struct refresh *first;
  /** When the thread of the disk next looks for due activations, monotonic. */
  int64_t due_ms;
  /** The product's calls that have not returned. */
  size_t call_count;
};

/** Returns NULL if the activation has none. */
struct refresh *refresh_find(const struct refresher *refresher, const char *id);

/** Whether it is queued or running. */
bool refresh_is_busy(const struct refresh *refresh);

void refresher_free(struct refresher *refresher);

#endif
