// Takes, renews and releases local seats in the store (docs/reference/local-licenses.md, A transaction). Call these
// functions without the client's lock. They never hold it while they use the disk.
#ifndef LIC_API_TRANSACTION_H
#define LIC_API_TRANSACTION_H

#include "api/client.h"

/** The seats are opened if all items of the call are granted. */
struct local_request {
  const struct call *call;
  lic_seat **seats;
  const lic_canceller *canceller;
};

/** Without a request, it records the seats that the client has. */
bool transaction_run(lic_client *client, struct local_source *source, const struct local_request *request,
                     lic_error *error);

/** Reads the license's time, and writes nothing. */
bool transaction_peek(lic_client *client, struct local_source *source, struct local_time *time, lic_error *error);

#endif
