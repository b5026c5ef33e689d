// The keys that docs/reference/license-file.md lists. Any other may be a restriction that this client would ignore.
#ifndef LIC_LICENSE_KNOWN_KEYS_H
#define LIC_LICENSE_KNOWN_KEYS_H

#include <stdbool.h>

#include "json/json.h"

bool known_keys_cover(const struct json *file);

#endif
