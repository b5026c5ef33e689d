// Remembers the IP addresses of hosts for the time when the resolver is slow or down (RFC 8767). Dials to one address
// share a lookup, since a lookup can't be cancelled.
#ifndef LIC_NETWORK_NAMES_H
#define LIC_NETWORK_NAMES_H

#include "logic/engine.h"
#include "network/lookup.h"

/** Enough for every address of a server, and those of the proxies. The addresses of earlier records make room. */
enum { NAMES_MAX = LINKS_MAX + ADDRESSES_MAX };

struct name {
  struct address address;
  /** Both may be NULL. */
  struct lookup *running;
  struct lookup *answer;
  /** When the last lookup began, monotonic. */
  int64_t asked_ms;
  /** Why there is no answer, once no lookup runs. */
  const char *failure;
};

struct names {
  struct waker waker;
  struct name entries[NAMES_MAX];
  size_t count;
};

void names_free(struct names *names);

/** Begins a lookup, unless one is running. The result stays valid as long as `names`. */
const struct name *names_ask(struct names *names, const struct address *address, int64_t now_ms);

/** Looks up a name without an answer, unless that was tried after `since_ms` or any lookup is running. */
void names_prefetch(struct names *names, const struct address *address, int64_t since_ms, int64_t now_ms);

/** Takes the results of the lookups that are done. */
void names_collect(struct names *names);

#endif
