#include "state/triad_state.h"

#include <stdlib.h>

void triads_free(struct triad *first) {
  for (struct triad *triad = first; triad != NULL; triad = first) {
    first = triad->next;
    engine_free(&triad->engine);
    free(triad->network.routing.of_system);
    free(triad);
  }
}
