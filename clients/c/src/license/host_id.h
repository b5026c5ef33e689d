// Derives and compares host ids. Defined by packages/core/vectors/host-ids.json.
#ifndef LIC_LICENSE_HOST_ID_H
#define LIC_LICENSE_HOST_ID_H

#include "lic.h"
#include "system/host_facts.h"

/** Whether a new host id has only the cards that are up. */
bool host_facts_cards_vary(const struct host_facts *facts);

/** Made of the built-in facts. Empty if they identify no machine. */
void host_id_of(char id[LIC_HOST_ID_SIZE], const struct host_facts *facts);

bool host_id_matches(const char *id, const struct host_facts *facts);

#endif
