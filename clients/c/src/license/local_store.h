// The content of the license store, as one license sees it. Defined by packages/core/vectors/local-stores.json.
#ifndef LIC_LICENSE_LOCAL_STORE_H
#define LIC_LICENSE_LOCAL_STORE_H

#include "base/text.h"
#include "license/local_time.h"

struct local_store {
  struct json content;
  char shared_key[3 * NAME_SIZE];
  /** The records of the license; NULL if they are absent. */
  const struct json *shared;
  const struct json *ledger;
};

/** Free `content` in either case. */
bool local_store_parse(struct local_store *store, const struct buffer *text, const char *vendor, const char *id);

bool local_store_has_record(const struct local_store *store);

/** `holders` are the members of that object, as JSON. */
void local_store_write(struct buffer *out, const struct local_store *store, const struct time_record *times,
                       const struct buffer *holders);

#endif
