// Refreshes the records of hosted seats in the background (clients/README.md, Refreshing hosted seats).
// Functions are called with the client's lock unless they say otherwise.
#ifndef LIC_REFRESH_HOSTED_REFRESH_H
#define LIC_REFRESH_HOSTED_REFRESH_H

#include "refresh/hosted_keys.h"

/** How long a call waits for the records that are due. */
enum { HOSTED_DUE_WAIT_MS = 1000 };

/** Without the lock: starts the key's thread, unless it runs. Call it before the key's servers are used. */
bool hosted_refresh_start(lic_client *client, struct hosted_key *key, lic_error *error);

/** The record is due, or the key in the variable has none. */
void hosted_refresh_due(lic_client *client, struct hosted_key *key);

/** The record may be outdated, because its servers are of no use. */
void hosted_refresh_outdated(lic_client *client, struct hosted_key *key);

/** The same for a call that has failed after a server refused its proof. It does not wait for a long pause to end. */
void hosted_refresh_refused(lic_client *client, struct hosted_key *key);

bool hosted_refresh_is_busy(const struct hosted_key *key);

/** Fails with the service's reason why the key has no seats, and what the user can do. Returns true if there is none.
 */
bool hosted_refresh_check_refusal(const lic_client *client, const struct hosted_key *key, lic_error *error);

/** Fails with the service's message on a sale that is being moved. */
bool hosted_refresh_fail_paused(const struct hosted_key *key, lic_error *error);

/** After the engines' step: notes their connections, and refreshes a record if a proof was refused or seats are lost.
 */
void hosted_refresh_step(lic_client *client);

/** For a client that has no call and no seat. */
void hosted_refresh_cancel(lic_client *client);

bool hosted_refresh_is_idle(const lic_client *client);

/** Without the lock, for a client that is stopping. It does not wait for a stalled disk. */
void hosted_refresh_stop(lic_client *client);

#endif
