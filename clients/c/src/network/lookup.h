// Finds the IP addresses of a host. The system's resolver blocks, and a dead name server must not delay heartbeats, so
// a name is looked up in a thread that lives only that long. A numeric address needs no thread.
#ifndef LIC_NETWORK_LOOKUP_H
#define LIC_NETWORK_LOOKUP_H

#include <stdbool.h>

#include "logic/address.h"
#include "system/sockets.h"

struct lookup;

/** Wakes `waker` when it is done. NULL if the system has no memory or no thread for it. */
struct lookup *lookup_start(const struct address *address, struct waker waker);

bool lookup_is_done(struct lookup *lookup);

/** How many addresses a lookup that is done has found. */
size_t lookup_count(const struct lookup *lookup);

/** Whether the resolver has answered that the name does not exist. */
bool lookup_is_unknown(const struct lookup *lookup);

/** The families alternate, beginning with the resolver's first (RFC 8305, 4). It belongs to the lookup. */
const struct addrinfo *lookup_address(const struct lookup *lookup, size_t index);

/** It does not wait for the resolver. NULL is ignored. */
void lookup_free(struct lookup *lookup);

#endif
