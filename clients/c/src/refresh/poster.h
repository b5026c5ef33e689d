// Runs the product's posting function. Each request has a thread of its own, so that the time limit, a canceller and
// the closing hold whatever the function does.
#ifndef LIC_REFRESH_POSTER_H
#define LIC_REFRESH_POSTER_H

#include "state/poster_state.h"

/** A request to the service. */
struct exchange {
  const char *path;
  /** May be NULL. */
  const lic_canceller *canceller;
  enum retries retries;
  /** For a refresh in the background: a request that a dead network has swallowed must soon make way for the next. */
  bool is_hurried;
  struct buffer body;
  /** The body of an answer with the status 200. The caller frees it. */
  struct buffer answer;
};

/** Leaves `free_context` unset, since a failed lic_open() frees nothing. Call poster_free() in either case. */
bool poster_init(struct poster *poster, const lic_options *options, lic_error *error);

/** Without the lock: posts and frees the body, and waits for the answer. Retries begin within the client's timeout. */
bool poster_exchange(lic_client *client, struct exchange *exchange, lic_error *error);

/** With the lock, which it releases: frees what nobody uses. Joining lets a thread's destructors end before an exit. */
void poster_reap_and_unlock(lic_client *client, bool stops);

/** For a client that is stopping. It does not wait for a running function. */
void poster_stop(lic_client *client);

#endif
