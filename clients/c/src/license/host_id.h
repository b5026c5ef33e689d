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
  /** The cards and disks among them that belong to removable devices. */
  struct buffer removable;
};

void host_facts_add(struct host_facts *facts, enum fact_kind kind, const char *value);
void host_facts_free(struct host_facts *facts);

/** Whether a new host id has only the cards that are up. */
bool host_facts_cards_vary(const struct host_facts *facts);

/** Made of the built-in facts. Empty if they identify no machine. */
void host_id_of(char id[LIC_HOST_ID_SIZE], const struct host_facts *facts);

bool host_id_matches(const char *id, const struct host_facts *facts);

#endif
