#include "state/hosted_key.h"

#include <stdlib.h>

void hosted_keys_free(struct hosted_keys *keys) {
  for (struct hosted_key *next = NULL; keys->first != NULL; keys->first = next) {
    next = keys->first->next;
    free(keys->first);
  }
  buffer_free(&keys->variable);
}
