#include "local/machine_id.h"

#include "base/failure.h"
#include "license/host_id.h"
#include "system/machine.h"

bool machine_host_id(char id[LIC_HOST_ID_SIZE], lic_error *error) {
  const char *why = "This machine has no host id. Give it a machine id";
  struct host_facts facts = machine_facts();
  host_id_of(id, &facts);
#ifdef _WIN32
  // An id of only the cards that are up would stop matching when a laptop leaves its dock.
  if (facts.values[FACT_MACHINE].length == 0) {
    id[0] = '\0';
    why = "This machine's host id is unknown, because the registry can't be read. Allow access to its MachineGuid";
  }
#endif
  host_facts_free(&facts);
  return id[0] != '\0' || fail(error, "HOST_ID_UNKNOWN", "%s, or request a license without a host id.", why);
}
