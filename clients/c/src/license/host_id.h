// Derives and compares host ids. Defined by packages/core/vectors/host-ids.json.
#ifndef LIC_LICENSE_HOST_ID_H
#define LIC_LICENSE_HOST_ID_H

#include "base/buffer.h"
#include "lic.h"

/** FACT_MACS are the addresses of the interfaces that are up. They stand in for unknown FACT_CARDS. */
enum fact_kind { FACT_MACHINE, FACT_PRODUCT, FACT_CARDS, FACT_DISKS, FACT_MACS, FACT_KINDS };

struct host_facts {
  /** One value on each line. */
  struct buffer values[FACT_KINDS];
};

void host_facts_add(struct host_facts *facts, enum fact_kind kind, const char *value);
void host_facts_free(struct host_facts *facts);

/** Empty if the facts identify no machine. */
void host_id_of(char id[LIC_HOST_ID_SIZE], const struct host_facts *facts);

bool host_id_matches(const char *id, const struct host_facts *facts);

#endif
