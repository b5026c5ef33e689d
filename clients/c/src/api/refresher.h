// Decides when activations are refreshed, and which calls wait for that (docs/reference/activation.md, Refreshing).
// Functions are called without the client's lock unless they say so. A canceller may be NULL.
#ifndef LIC_API_REFRESHER_H
#define LIC_API_REFRESHER_H

#include "activation/record.h"

struct refresh;
struct refresh_claim;

/** Guarded by the client's lock. */
struct refresher {
  /** One for each activation that the client has wanted to refresh. They stay until the client is freed. */
  struct refresh *first;
  /** When the thread of the disk next looks for due activations, monotonic. */
  int64_t due_ms;
  /** The product's calls that have not returned. */
  size_t call_count;
};

/** What a checkout, a consumption or a list of features has found at its start. */
struct refresher_call {
  const lic_canceller *canceller;
  int64_t began_ms;
  size_t spent_count;
};

/** Starts the refreshes that are due, and waits for the client's requests until 5 s after they began. */
struct refresher_call refresher_await_due(lic_client *client, const lic_canceller *canceller);

/** After all sources have failed: refreshes the activations that have denied the call. Returns whether to try again. */
bool refresher_await_denied(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                            lic_error *error);

/** The same for activations that lack what the call wants, unless their pauses last. It waits at most a second. */
bool refresher_await_lacking(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                             lic_error *error);

/** Lets the seats continue under the latest records, whoever has fetched them, and starts what is due meanwhile. */
void refresher_review(lic_client *client);

/** Like activations_accept(), but a new activation that is only in memory is a failure. */
struct record *refresher_accept(lic_client *client, const struct buffer *answer, const struct record *old,
                                lic_error *error);

/** Refreshes in this thread, whatever other threads and processes do. */
bool refresher_refresh(lic_client *client, const struct record *old, const lic_canceller *canceller, lic_error *error);

/** The `pause` of a claim whose `context` is a canceller. */
bool refresher_pause(void *canceller, int64_t pause_ms);

/** Makes the request for the claim's record, and saves the answer and the result. */
bool refresher_request(lic_client *client, const struct refresh_claim *claim, const lic_canceller *canceller,
                       lic_error *error);

/** With the lock: whether there is a call or a seat, without which no request runs. */
bool refresher_is_in_use(const lic_client *client);

/** With the lock: cancels the refreshes if there is no call and no seat. */
void refresher_cancel_unused(lic_client *client);

/** With the lock, which it releases: the same, and it waits for them, so that the program may exit. */
void refresher_settle_and_unlock(lic_client *client);

/** With the lock: whether no refresh and no posting function runs. */
bool refresher_is_idle(const lic_client *client);

/** For a client that is stopping. It does not wait for a stalled disk. */
void refresher_stop(lic_client *client);
void refresher_free(struct refresher *refresher);

#endif
