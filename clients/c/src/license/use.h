// The seats, tokens or units that a claim takes from a pool, and how they add up.
#ifndef LIC_LICENSE_USE_H
#define LIC_LICENSE_USE_H

#include <stdbool.h>

#include "license/claim.h"
#include "license/entitlements.h"

/** Uses of a pool with equal shares share their seats. */
struct share {
  /** One bit for each field of `sharedBy`; 0 if the seats are not shared. */
  unsigned fields;
  /** NULL unless seats are shared by it. The host is the same for all uses of a client. */
  const char *user;
  const char *display;
  const char *key;
  /** 0 for any number. */
  double sharers_max;
};

/** Its texts belong to the license and to the claim's request. */
struct use {
  const char *feature;
  const char *version;
  /** As in `struct pool`. */
  const char *lower_version;
  /** Of units: how they are metered, and a time that identifies their period. */
  const char *metered;
  int64_t period_ms;
  double amount;
  struct share share;
};

struct use use_of(const struct source *source, const struct claim *claim);

bool use_is_same_pool(const struct use *one, const struct use *other);

/** Seats of a pool that the license of `use` no longer has count against its next higher version. */
bool use_counts_against(const struct use *one, const struct use *use);

#endif
