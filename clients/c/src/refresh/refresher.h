// Refreshes activations in the background (docs/reference/activation.md, Refreshing).
// Functions are called without the client's lock unless they say so. A canceller may be NULL.
#ifndef LIC_REFRESH_REFRESHER_H
#define LIC_REFRESH_REFRESHER_H

#include "activation/record.h"

/** How often the thread of the disk looks for due activations. */
enum { REVIEW_EVERY_MS = 600000 };

enum refresh_cause {
  CAUSE_DUE,
  /** The activation is expired, and has denied a call. */
  CAUSE_DENIED,
  /** It lacks what a call wants, which the user may just have paid for. */
  CAUSE_LACKING,
};

/** `since_ms` is when the call began that has the cause. Returns whether it has queued a refresh. */
bool refresher_queue(lic_client *client, const char *id, enum refresh_cause cause, int64_t since_ms);

/** Like refresher_review(), but always starts the refreshes that are due. Returns how many activations are expired. */
size_t refresher_start_due(lic_client *client);

/** Lets the seats continue under the latest records, whoever has fetched them, and starts what is due meanwhile. */
void refresher_review(lic_client *client);

/** Refreshes in this thread, whatever other threads and processes do. */
bool refresher_refresh(lic_client *client, const struct record *old, const lic_canceller *canceller, lic_error *error);

/** With the lock: cancels the refreshes if there is no call and no seat. */
void refresher_cancel_unused(lic_client *client);

/** With the lock, which it releases: the same, and it waits for them, so that the program may exit. */
void refresher_settle_and_unlock(lic_client *client);

/** With the lock: whether no refresh and no posting function runs. */
bool refresher_is_idle(const lic_client *client);

/** For a client that is stopping. It does not wait for a stalled disk. */
void refresher_stop(lic_client *client);

#endif
