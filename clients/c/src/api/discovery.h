// Finds the license servers of a site, in the same places as the other clients.
#ifndef LIC_API_DISCOVERY_H
#define LIC_API_DISCOVERY_H

#include <stdbool.h>

#include "lic.h"
#include "local/setting.h"

/** Takes the first of these that has an entry: the option, two variables, four files. An offline client has none. */
bool discovery_find_servers(struct setting *setting, const lic_options *options, lic_error *error);

#endif
