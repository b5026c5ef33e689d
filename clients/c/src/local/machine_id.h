// This machine's host id (docs/reference/license-file.md, Host ids).
#ifndef LIC_LOCAL_MACHINE_ID_H
#define LIC_LOCAL_MACHINE_ID_H

#include <stdbool.h>

#include "lic.h"

/** Fails with HOST_ID_UNKNOWN and the reason, and leaves the id empty. */
bool machine_host_id(char id[LIC_HOST_ID_SIZE], lic_error *error);

#endif
