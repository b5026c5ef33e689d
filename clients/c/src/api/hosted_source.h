// What a call does before and after it asks hosted seats (clients/README.md, Refreshing hosted seats). Each
// attempt here has a key. Functions are called without the client's lock.
#ifndef LIC_API_HOSTED_SOURCE_H
#define LIC_API_HOSTED_SOURCE_H

#include "api/order.h"

/** Gives the attempt the error of a recent call that was kept from the seats. Returns whether there is one. */
bool hosted_source_recall(lic_client *client, struct attempt *attempt);

/** Waits for a record that is missing or due, and gives the attempt the triad of that record, or else an error. */
bool hosted_source_prepare(const struct order *order, struct attempt *attempt);

/**
 * Whether the attempt has failed without any connection, so that it may be repeated, and the key has got other
 * addresses or another access since.
 */
bool hosted_source_has_changed(lic_client *client, const struct attempt *attempt);

/** After the servers were asked: starts a refresh if they were of no use, and explains and remembers that. */
void hosted_source_conclude(const struct order *order, struct attempt *attempt);

/**
 * Waits for the refresh that the attempt has started, at most until a monotonic time, and explains its failure anew.
 * The error is that of the canceller or the closing if they end the wait.
 */
void hosted_source_await(const struct order *order, struct attempt *attempt, int64_t until_ms);

#endif
