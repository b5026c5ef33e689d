// Takes, renews and releases local seats in the first store that works (clients/README.md). Call these
// functions without the client's lock. They never hold it while they use the disk. A source that they are given
// must live as long as the client.
#ifndef LIC_SEATS_TRANSACTION_H
#define LIC_SEATS_TRANSACTION_H

#include "local/sources.h"
#include "seats/local_seats.h"

/** Call disk_start() first, since that thread renews the seats. */
bool transaction_run(lic_client *client, const struct local_source *source, const struct local_request *request,
                     lic_error *error);

/** Records the seats that the client has. */
bool transaction_renew(lic_client *client, struct local_holder *holder, lic_error *error);

/** Has the seats of the source's license continue under this edition. transaction_run() does that too. */
void transaction_continue(lic_client *client, const struct local_source *source);

/** Reads the license's time, and writes nothing. */
bool transaction_peek(lic_client *client, const struct local_source *source, struct local_time *time, lic_error *error);

/** Whether a store or this client has a record of the license. */
bool transaction_has_begun(lic_client *client, const struct local_source *source);

#endif
