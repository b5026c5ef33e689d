// What a set of license files allows. Everything here points into the files, which must outlive it.
#ifndef LIC_LICENSE_ENTITLEMENTS_H
#define LIC_LICENSE_ENTITLEMENTS_H

#include <stdbool.h>
#include <stddef.h>

#include "json/json.h"
#include "license/version.h"

/** The seats or units that one entry of one file adds to a pool. */
struct part {
  const struct json *file;
  /** The entry of `features`. For a feature from a package, that of the package. */
  const struct json *terms;
  const char *name;
  const char *version_text;
  struct version version;
  /** The position in the files. */
  size_t order;
  double seats;
  double overdraft;
  int64_t starts_at_ms;
  int64_t expires_at_ms;
  /** The expiry plus the grace period. */
  int64_t ends_at_ms;
};

/** The parts of one version of a feature, from all files. They agree in all terms but counts and dates. */
struct pool {
  const struct part *parts;
  size_t count;
  /** The next lower licensed version of the feature; NULL if there is none. */
  const char *lower_version;
};

struct entitlements {
  /** Sorted, so that the parts of a pool are adjacent. */
  struct part *parts;
  size_t count;
};

/** A pool that can serve one version of a feature. */
struct source {
  struct pool pool;
  /** The seats or tokens of a suite or token pool that one seat takes; 0 if the pool is the feature's own. */
  double price;
};

/** Whether no other file of the array supersedes this one. */
bool is_active_file(const struct json *files, const struct json *file);

/** Returns false for entries that are malformed or don't add up. Call entitlements_free() in either case. */
bool entitlements_read(struct entitlements *entitlements, const struct json *files);

void entitlements_free(struct entitlements *entitlements);

/**
 * Advances to the next source of a feature, and returns false after the last. Begin with a source of zeros.
 * `version` is the exact version, or NULL for any.
 */
bool entitlements_next_source(const struct entitlements *entitlements, const char *feature, const char *version,
                              struct source *source);

/** The lowest version above `version` in which a source serves the feature; NULL if there is none. */
const char *entitlements_next_version(const struct entitlements *entitlements, const char *feature,
                                      const char *version);

/** `version` if a source serves the feature in that version, and otherwise the next one. */
const char *entitlements_serving_version(const struct entitlements *entitlements, const char *feature,
                                         const char *version);

/** The first of the parts that last longest. */
const struct part *pool_last_part(struct pool pool);

#endif
