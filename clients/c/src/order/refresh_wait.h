// Decides which calls wait for the refresh of an activation (docs/reference/activation.md, Refreshing). Functions are
// called without the client's lock. A canceller may be NULL.
#ifndef LIC_ORDER_REFRESH_WAIT_H
#define LIC_ORDER_REFRESH_WAIT_H

#include "local/attempts.h"

/** What a checkout, a consumption or a list of features has found at its start. */
struct refresher_call {
  const lic_canceller *canceller;
  int64_t began_ms;
  size_t expired_count;
};

/** Starts the refreshes that are due, and waits for the client's requests until 5 s after they began. */
struct refresher_call refresh_wait_for_due(lic_client *client, const lic_canceller *canceller);

/** After all sources have failed: refreshes the activations that have denied the call. Returns whether to try again. */
bool refresh_wait_for_denied(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                             lic_error *error);

/** The same for activations that lack what the call wants, unless their pauses last. It waits at most a second. */
bool refresh_wait_for_lacking(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                              lic_error *error);

#endif
