// The server whose answers the client checks, and what is known of its license. That may change during a connection,
// so it can be fetched again: by the welcome of a second connection, which affects no session.
#ifndef LIC_LOGIC_ISSUER_H
#define LIC_LOGIC_ISSUER_H

#include <stdbool.h>

#include "base/text.h"
#include "logic/link.h"

struct issuer {
  const struct trust *trust;
  /** The connection with the server; NULL before the first. */
  const struct link *link;
  unsigned link_dials;
  /** Changes with the connection. */
  unsigned serial;
  char key[IDENTITY_KEY_SIZE];
  /** From the newest welcome. NULL if that was not trusted, and then `distrust` says why. */
  const struct license *license;
  char distrust[SENTENCE_SIZE];
  /** Fetches are numbered, since only one that began after an answer shows the license of that answer. */
  unsigned fetch_wanted;
  unsigned fetch_begun;
  unsigned fetch_done;
  /** When a wanted fetch may begin, monotonic; NEVER_MS until that is decided. */
  int64_t fetch_at_ms;
  struct link fetch_link;
};

void issuer_init(struct issuer *issuer, const struct trust *trust, struct clock *clock);

/** Answers come over this trusted link from here on. */
void issuer_use(struct issuer *issuer, const struct link *link);

/** Begins the fetch that checks are waiting for, and reads the result of one that has ended. */
void issuer_step(struct issuer *issuer);

/** Where an answer came from. */
struct origin {
  unsigned issuer_serial;
  /** The license that the answer names. Empty for a held grant, which is checked against the newest welcome's. */
  char license_hash[HASH_SIZE + 1];
  /** The fetch that was asked for on its behalf; 0 if none. */
  unsigned fetch;
};

struct origin origin_of(const struct issuer *issuer, const char *license_hash);

/** The license that the answer was given under; NULL unless it is verified and names the issuer. */
const struct license *origin_license(const struct origin *origin, const struct issuer *issuer);

/** Asks once for a fetch of the license. Returns whether that is done. */
bool origin_fetch(struct origin *origin, struct issuer *issuer);

#endif
