// Writes the log in a thread of its own, so that a reader that stalls delays no renewal and no checkin.
#ifndef LIC_CLIENT_LOG_WRITER_H
#define LIC_CLIENT_LOG_WRITER_H

#include <stdbool.h>

#include "lic.h"

/** Starts the thread if the client has a log. disk_stop() stops it. */
bool log_writer_start(lic_client *client, lic_error *error);

/** With the lock: whether all lines are written. */
bool log_writer_is_idle(const lic_client *client);

#endif
