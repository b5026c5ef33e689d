// Adds up the seats or units that a client has. Shared seats count as their best packing, so the tally never exceeds
// that of the servers. Only the first question about a pool takes a time that grows with the number of uses.
#ifndef LIC_LICENSE_TALLY_H
#define LIC_LICENSE_TALLY_H

#include "base/index.h"
#include "license/use.h"

struct tally_entry;
struct pool_total;

/** All zeros is an empty tally. It must not move, and the licenses of its uses must outlive it. */
struct tally {
  struct index entries;
  struct pool_total *totals;
};

/** The state of a pool with one more use. */
struct tallied {
  double seats;
  /** How many of these seats the new use adds. */
  double added;
  /** The uses with the same share and the same spelling of the user, including the new one. */
  double sharers;
};

/** `tally` may be NULL. */
struct tallied tally_with(struct tally *tally, const struct use *use);

/** NULL if there is no memory. */
struct tally_entry *tally_add(struct tally *tally, const struct use *use);

/** Takes back one tally_add(), given its result and its use. */
void tally_remove(struct tally_entry *entry, const struct use *use);

void tally_free(struct tally *tally);

#endif
