// Makes one error of those of all sources (docs/reference/local-licenses.md, The order).
#ifndef LIC_LOCAL_ATTEMPTS_H
#define LIC_LOCAL_ATTEMPTS_H

#include "local/sources.h"

/** It begins as zeros. */
struct attempts {
  lic_error telling;
  struct buffer names;
  struct buffer details;
};

/** `source` is NULL for the servers. */
void attempts_add(struct attempts *attempts, const struct local_source *source, const lic_error *error);

/** Frees the attempts, and fills in the error unless `is_done`, which it returns. */
bool attempts_end(struct attempts *attempts, bool is_done, lic_error *error);

#endif
