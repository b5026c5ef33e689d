// Runs the work of each public function that may wait for the servers.
#ifndef LIC_API_PERFORM_H
#define LIC_API_PERFORM_H

#include <stdbool.h>

#include "lic.h"

/** The work of a public function that may wait for the servers. */
typedef bool client_action(lic_client *client, void *argument, lic_error *error);

/** Runs an action if this process and this thread may, and keeps the client alive meanwhile. `error` may be NULL. */
lic_status client_perform(lic_client *client, client_action *action, void *argument, lic_error *error);

#endif
