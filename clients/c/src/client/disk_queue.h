// What the thread of the disk has yet to write. All functions need the client's lock.
#ifndef LIC_CLIENT_DISK_QUEUE_H
#define LIC_CLIENT_DISK_QUEUE_H

#include "client/client.h"

/** The holder that has waited longest, so that a slow disk starves none. NULL if none is due. */
struct local_holder *disk_first_due(const lic_client *client);

bool disk_has_work(const lic_client *client);

/** Whether there is no write that is worth waiting for. */
bool disk_is_idle(const lic_client *client, const void *unused);

/** Waits until the disk is idle, at most RELEASE_WAIT_MS. */
void disk_await(lic_client *client);

#endif
