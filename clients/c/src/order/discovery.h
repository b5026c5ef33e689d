// Lists the sources that a client has at this moment, in the order in which a call tries them.
#ifndef LIC_ORDER_DISCOVERY_H
#define LIC_ORDER_DISCOVERY_H

#include "local/attempts.h"

/** Reads the license files, so call it without the client's lock. Free the attempts in either case. */
bool discovery_list_sources(lic_client *client, struct attempts *attempts, lic_error *error);

#endif
