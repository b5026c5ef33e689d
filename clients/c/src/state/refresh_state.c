#include "state/refresh_state.h"

#include <stdlib.h>

struct refresh *refresh_find(const struct refresher *refresher, const char *id) {
  struct refresh *refresh = refresher->first;
  while (refresh != NULL && !text_equal(refresh->id, id)) refresh = refresh->next;
  return refresh;
}

bool refresh_is_busy(const struct refresh *refresh) {
  return refresh->is_due || refresh->is_denied || refresh->is_lacking || refresh->is_running;
}

void refresher_free(struct refresher *refresher) {
  for (struct refresh *next = NULL; refresher->first != NULL; refresher->first = next) {
    next = refresher->first->next;
    free(refresher->first);
  }
}
