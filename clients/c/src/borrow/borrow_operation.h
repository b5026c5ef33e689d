// What the steps of a borrow or a return share.
#ifndef LIC_BORROW_BORROW_OPERATION_H
#define LIC_BORROW_BORROW_OPERATION_H

#include "client/client.h"

/** One operation on one file. The caller holds the client's lock for borrowing. */
struct borrowing {
  lic_client *client;
  /** NULL until borrow_issuer.c has chosen the servers for a step. */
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

#endif
