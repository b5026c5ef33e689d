// Decides when activations are refreshed, and which calls wait for that (docs/reference/activation.md, Refreshing).
// No function here is called with the client's lock.
#ifndef LIC_ACTIVATION_REFRESHER_H
#define LIC_ACTIVATION_REFRESHER_H

#include "activation/record.h"
#include "api/worker.h"

/** Guarded by the client's lock. A round refreshes the activations that are due. Times are monotonic. */
struct refresher {
  struct worker_thread worker;
  /** When the next round begins; NEVER_MS before the first call. */
  int64_t due_ms;
  /** The next round also refreshes spent activations that are paused. */
  bool is_forced;
  /** When the running round began to refresh; otherwise NEVER_MS. */
  int64_t in_flight_since_ms;
  /** When the last refresh began, and when the last one succeeded. */
  int64_t began_ms;
  int64_t succeeded_ms;
};

void refresher_init(struct refresher *refresher);

/** Fetches and saves a new record, or pauses the activation. As in all functions here, `canceller` may be NULL. */
bool refresher_refresh(lic_client *client, const struct record *old, const lic_canceller *canceller, lic_error *error);

/** At the start of a call: starts the rounds, and waits for a refresh if an activation is urgent. */
void refresher_await_urgent(lic_client *client, const lic_canceller *canceller);

/** Waits for a refresh if an activation is spent. Returns whether a call that began at `since_ms` should try again. */
bool refresher_await_spent(lic_client *client, const lic_canceller *canceller, int64_t since_ms);

/** Adds to the message of EXPIRED why a spent activation was not refreshed. */
void refresher_explain(lic_client *client, lic_error *error);

#endif
