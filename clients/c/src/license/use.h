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
  /** NULL unless seats are shared by it. User and host are the same for all uses of a client. */
  const char *display;
  const char *key;
  /** 0 for any number. */
  double sharers_max;
};

/** Its texts belong to the license and to the claim's request. */
struct use {
  /** For the lists that checks are given. */
  const struct use *next;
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

/** How many uses in the list share their seats with this one. */
double use_sharers(const struct use *list, const struct use *use);

/** The seats that a list takes from the pool of `use`. Shared seats count as their best packing. */
double use_total(const struct use *list, const struct use *use);

#endif
