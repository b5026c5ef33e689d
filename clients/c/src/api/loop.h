// The client's thread. It holds the lock except while it sleeps, and never calls the product.
#ifndef LIC_API_LOOP_H
#define LIC_API_LOOP_H

#include "lic.h"

/** With the lock: decides what is due, and shows the result to the product. */
void client_step(lic_client *client);

/** The function of the client's thread. */
void client_run_loop(void *argument);

#endif
