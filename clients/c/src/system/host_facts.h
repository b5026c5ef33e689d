// The values from which a host id is derived, as the system reports them.
#ifndef LIC_SYSTEM_HOST_FACTS_H
#define LIC_SYSTEM_HOST_FACTS_H

#include "base/buffer.h"

/** FACT_MACS are the addresses of the interfaces that are up. They stand in for unknown FACT_CARDS. */
enum fact_kind { FACT_MACHINE, FACT_PRODUCT, FACT_CARDS, FACT_DISKS, FACT_MACS, FACT_KINDS };

struct host_facts {
  /** One value on each line. */
  struct buffer values[FACT_KINDS];
  /** The cards and disks among them that belong to removable devices. */
  struct buffer removable;
};

void host_facts_add(struct host_facts *facts, enum fact_kind kind, const char *value);
void host_facts_free(struct host_facts *facts);

#endif
