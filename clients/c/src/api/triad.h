// The servers of one setting, with a session and connections of their own. All functions need the client's lock.
#ifndef LIC_API_TRIAD_H
#define LIC_API_TRIAD_H

#include "network/network.h"

/** It stays as long as its client, so that its seats outlast the file that named it. */
struct triad {
  struct triad *next;
  /** As configured. They never change. */
  struct address_list addresses;
  struct engine engine;
  struct network network;
  /** Of the last call that found no trusted server, and until when that counts, monotonic. */
  lic_error failure;
  bool is_foreign;
  int64_t failing_until_ms;
};

/** The client's triad with these addresses in any order, which is made if there is none. NULL if there is no memory. */
struct triad *triad_of(lic_client *client, const struct address_list *addresses);

void triads_free(struct triad *first);

/** Remembers whether a call has found a trusted server. */
void triad_note_result(struct triad *triad, const lic_error *result);

#endif
