// Waits for a host's IP addresses, and connects to the first that answers, without waiting for silent ones (RFC 8305).
#ifndef LIC_NETWORK_DIAL_H
#define LIC_NETWORK_DIAL_H

#include "network/names.h"
#include "system/system.h"

/** A further attempt ends the oldest. */
enum { ATTEMPTS_MAX = 8 };

/** A dial that is all zeros has not begun. */
struct dial {
  const struct name *name;
  /** How many of the host's IP addresses have been tried. */
  size_t tried;
  /** When the next is tried, monotonic. */
  int64_t next_ms;
  /** That of the last attempt that has failed. */
  int error;
  /** The oldest comes first. */
  socket_handle attempts[ATTEMPTS_MAX];
  size_t attempt_count;
};

/** Begins the attempts that are due. Returns false if the dial has failed. It must have a name. */
bool dial_advance(struct dial *dial, struct link *link);

struct system_message dial_failure(const struct dial *dial);

/** Adds a watch for each attempt, as far as there is room. Returns how many. */
size_t dial_watch(const struct dial *dial, struct watch *watches, size_t room);

/** Hands over the socket of an attempt that has succeeded, or returns NO_SOCKET. */
socket_handle dial_take_winner(struct dial *dial);

/** Closes the attempts, and makes the dial all zeros. */
void dial_end(struct dial *dial);

#endif
