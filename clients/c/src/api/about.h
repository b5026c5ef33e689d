// What an About box shows: the licensed features and the host id.
#ifndef LIC_API_ABOUT_H
#define LIC_API_ABOUT_H

#include "local/sources.h"

struct listing {
  void (*on_feature)(void *context, const lic_feature *feature);
  void *context;
};

/** Lists the features of one license, in order. `source` is NULL for the servers. */
bool about_list(const struct listing *listing, const struct license *license, const struct local_source *source,
                int64_t first_use_ms, lic_error *error);

#endif
