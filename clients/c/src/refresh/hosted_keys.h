// A client's keys for hosted seats, each of which is a source with the servers of its newest record
// (docs/reference/activation.md, Hosted seats). Functions are called without the client's lock unless they say so.
#ifndef LIC_REFRESH_HOSTED_KEYS_H
#define LIC_REFRESH_HOSTED_KEYS_H

#include "client/client.h"

/** Reads the vendor's variable, for a client that is opening. */
bool hosted_keys_init(lic_client *client, lic_error *error);

/**
 * Reads the records, and gives the servers of each key their newest access. Adds an attempt for each key, unless
 * `attempts` is NULL.
 */
void hosted_keys_read(lic_client *client, struct attempts *attempts);

/** With the lock: lets the key use this record. Returns false if there is no memory. */
bool hosted_key_adopt(lic_client *client, struct hosted_key *key, const struct record *record);

#endif
