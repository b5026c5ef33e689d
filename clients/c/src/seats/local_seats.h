// What a transaction does to the client's seats. A store may still fail after its decision, and the next one decide
// otherwise, so seats end and get their leases only once the store is written. All functions need the client's lock.
#ifndef LIC_SEATS_LOCAL_SEATS_H
#define LIC_SEATS_LOCAL_SEATS_H

#include "client/client.h"
#include "license/local_tally.h"

/** The seats are opened if all items of the call are granted. */
struct local_request {
  const struct call *call;
  lic_seat **seats;
  const lic_canceller *canceller;
};

struct local_seats {
  lic_client *client;
  struct local_holder *holder;
  const struct local_source *source;
  /** When the store was read. */
  struct instant now;
  struct local_tally tally;
};

/** Adds the seats that stay to the tally. `is_listed` says whether the store has the client's holder. */
void local_seats_plan(struct local_seats *seats, bool is_listed);

/** Ends or extends each seat as it was planned. */
void local_seats_confirm(const struct local_seats *seats);

/** Opens the seats of a granted request. */
bool local_seats_open(const struct local_seats *seats, const struct local_request *request,
                      const struct local_item *items, lic_error *error);

#endif
