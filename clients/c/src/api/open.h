// Opens and closes a client.
#ifndef LIC_API_OPEN_H
#define LIC_API_OPEN_H

#include "lic.h"

/** With the lock: ends all seats and calls, and has the goodbye sent. */
void client_begin_closing(lic_client *client);

#endif
