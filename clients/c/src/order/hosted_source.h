// What a call does before and after it asks hosted seats (clients/README.md, Refreshing hosted seats). Each
// attempt here has a key. Functions are called without the client's lock.
#ifndef LIC_ORDER_HOSTED_SOURCE_H
#define LIC_ORDER_HOSTED_SOURCE_H

#include "local/attempts.h"

struct hosted_call {
  lic_client *client;
  /** May be NULL. */
  const lic_canceller *canceller;
  /** The call has asked its sources before, and then caused the refreshes that it needs. */
  bool is_repeated;
  /** Until when it waits for records that are due. */
  int64_t due_wait_until_ms;
};

/** Gives the attempt the error of a recent call that was kept from the seats. Returns whether there is one. */
bool hosted_source_recall(lic_client *client, struct attempt *attempt);

/** Waits for a record that is missing or due, and gives the attempt the triad of that record, or else an error. */
bool hosted_source_prepare(const struct hosted_call *call, struct attempt *attempt);

/**
 * Whether the attempt has failed without any connection, so that it may be repeated, and the key has got other
 * addresses or another access since.
 */
bool hosted_source_has_changed(lic_client *client, const struct attempt *attempt);

/** After the servers were asked: starts a refresh if they were of no use, and explains and remembers that. */
void hosted_source_conclude(const struct hosted_call *call, struct attempt *attempt);

/**
 * Waits for the refresh that the attempt has started, at most until a monotonic time, and explains its failure anew.
 * The error is that of the canceller or the closing if they end the wait.
 */
void hosted_source_await(const struct hosted_call *call, struct attempt *attempt, int64_t until_ms);

#endif
