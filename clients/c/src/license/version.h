// Versions of features, such as 12.0.
#ifndef LIC_LICENSE_VERSION_H
#define LIC_LICENSE_VERSION_H

#include <stdbool.h>
#include <stdint.h>

enum { VERSION_PARTS_MAX = 8 };

/** Missing parts are 0, so all spellings of a version are equal. */
struct version {
  uint32_t parts[VERSION_PARTS_MAX];
};

bool version_parse(struct version *version, const char *text);

/** Negative, zero or positive, like strcmp. */
int version_compare(const struct version *one, const struct version *other);

/** Whether both texts are spellings of one version. */
bool version_is_same(const char *one, const char *other);

/** Whether both texts are versions, and the first is the lower one. */
bool version_is_below(const char *one, const char *other);

#endif
