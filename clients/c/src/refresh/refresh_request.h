// One request to the vendor's service for a newer record. Functions are called without the client's lock. A canceller
// may be NULL.
#ifndef LIC_REFRESH_REFRESH_REQUEST_H
#define LIC_REFRESH_REFRESH_REQUEST_H

#include "activation/refresh_claim.h"

/** Like activations_accept(), but a new activation that is only in memory is a failure. */
struct record *refresh_request_accept(lic_client *client, const struct buffer *answer, const struct record *old,
                                      lic_error *error);

/** The `pause` of a claim whose `context` is a canceller. */
bool refresh_request_pause(void *canceller, int64_t pause_ms);

/** Makes the request for the claim's record, and saves the answer and the result. */
bool refresh_request_send(lic_client *client, const struct refresh_claim *claim, const lic_canceller *canceller,
                          lic_error *error);

#endif
