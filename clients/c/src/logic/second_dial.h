// Dials an address again that has accepted a connection and sends no welcome (guarantee F4 Finding control). The
// address may be a proxy that has passed the connection to a frozen server. It may also be a busy server, so the first
// connection keeps its place in that server's queue, a client has only one second dial at a time, and the pauses double
// (guarantee B4 Gradual reconnects).
#ifndef LIC_LOGIC_SECOND_DIAL_H
#define LIC_LOGIC_SECOND_DIAL_H

#include "logic/link.h"

struct second_dial {
  /** The one listed link that stands for no address. Once it is trusted, it swaps roles with `first`. */
  struct link *link;
  /** The silent link to the same address, or NULL. */
  struct link *first;
  size_t count;
  /** The next pause is the shortest, however many addresses are silent. */
  bool is_hurried;
  /** Monotonic. */
  int64_t dialled_ms;
  /** Makes the next pause longer. Negative until it is generated. */
  int64_t jitter_per_mille;
};

/** `links` are all links, including that of the second dial. */
void second_dial_if_due(struct second_dial *second, struct link *links, size_t count, int64_t handshake_wait_ms);

/** Undoes the doubling by earlier second dials. A new call hurries the next one, since it may be on another network. */
void second_dial_reset_backoff(struct second_dial *second, bool is_hurried);

/** Keeps whichever of the two connections has a welcome, and ends the second dial unless the first is still silent. */
void second_dial_review(struct second_dial *second, const struct link *links, size_t count);

#endif
