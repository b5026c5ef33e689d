// Puts into words why no server has answered a call.
#ifndef LIC_LOGIC_OUTAGE_H
#define LIC_LOGIC_OUTAGE_H

#include "logic/access.h"
#include "logic/servers.h"

/**
 * Names the state of each address. The users of hosted seats run no servers, so they learn nothing of quorums.
 * `gave_up_ms` is when the session last gave up a silent connection, monotonic. `waited_ms` is the call's age.
 */
void outage_explain(const struct servers *servers, const struct access *access, int64_t gave_up_ms, int64_t waited_ms,
                    lic_error *error);

#endif
