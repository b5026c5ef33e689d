// What ends a call early. The product has its own, and so has each refresh in the background.
#ifndef LIC_STATE_CANCELLER_STATE_H
#define LIC_STATE_CANCELLER_STATE_H

#include "lic.h"
#include "system/system.h"

struct lic_canceller {
  lic_client *client;
  struct atomic is_cancelled;
};

#endif
