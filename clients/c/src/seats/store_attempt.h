// A transaction in one store (clients/README.md, A transaction).
#ifndef LIC_SEATS_STORE_ATTEMPT_H
#define LIC_SEATS_STORE_ATTEMPT_H

#include "seats/local_seats.h"

struct transaction {
  lic_client *client;
  struct local_holder *holder;
  const struct local_source *source;
  /** NULL for a renewal. */
  const struct local_request *request;
  lic_error *error;
  struct stores stores;
  /** If it is set, new seats of a pool with `days` fail with this error. */
  const lic_error *trial_error;
};

enum store_outcome {
  OUTCOME_DONE,
  /** The error is the transaction's result, such as a denial. */
  OUTCOME_REFUSED,
  /** The error is this store's, so the next one may succeed. */
  OUTCOME_STORE_FAILED,
};

/** Without the client's lock, and while the holder is busy with this transaction. */
enum store_outcome store_attempt(const struct transaction *work, enum store_kind kind);

/** With the lock: false if the transaction is cancelled, or the client is closed. */
bool store_attempt_may_continue(const struct transaction *work, lic_error *error);

#endif
