// Borrows and returns seats so that a crash at any point costs no second seat: a request is saved in the file before
// it is sent, and a borrow is disabled before its return is sent.
#ifndef LIC_API_BORROWING_H
#define LIC_API_BORROWING_H

#include <stdbool.h>

#include "api/client.h"

/** One operation on one file. The caller holds the client's lock for borrowing. */
struct borrowing {
  lic_client *client;
  /** NULL until lender.c has chosen the servers for a step. */
  struct triad *triad;
  const char *path;
  /** All zeros for a return. */
  lic_request request;
  struct wanted wanted;
  /** Of a new borrow: receives the difference to the servers' clock, if that is worth a report. */
  int64_t *clock_ahead_ms;
  /** Of a new borrow: receives the servers that refuse to take the file's earlier borrow back. */
  struct triad **refuser;
  lic_error *error;
};

bool borrowing_take(const struct borrowing *borrowing);

/** Returns the borrow in the file, whichever host it is for, and removes the file. */
bool borrowing_return(const struct borrowing *borrowing);

bool borrowing_present(const struct borrowing *borrowing);

#endif
