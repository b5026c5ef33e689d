// Runs a call for a thread of the product, which waits for its result.
#ifndef LIC_CLIENT_WAITING_H
#define LIC_CLIENT_WAITING_H

#include <stdbool.h>

#include "client/client.h"
#include "state/canceller_state.h"

/** A call with the client's timeout; NULL, with an error, if there is no memory. Pass it to waiting_run() or free(). */
struct call *waiting_new_call(const lic_client *client, enum call_kind kind, size_t item_count, lic_error *error);

/**
 * With the lock: hands the call to the triad, and waits for its result. It obeys `canceller`, `fail_fast` and
 * `on_queued` of the request. The call may be read until the lock is released, and belongs to the engine.
 */
bool waiting_run(lic_client *client, struct triad *triad, struct call *call, const lic_request *request,
                 lic_error *error);

/** With the lock, which it may release: asks the product for the system's proxies, if hosted addresses need them. */
void waiting_find_proxies(lic_client *client, struct triad *triad);

/** With the lock: returns false, with the reason, if the call must not go on. */
bool waiting_may_continue(const lic_client *client, const lic_canceller *canceller, lic_error *error);

/** Without the lock: sleeps until a monotonic time. Returns false as soon as the call must not go on. */
bool waiting_pause(lic_client *client, const lic_canceller *canceller, int64_t until_ms);

#endif
