#include "state/poster_state.h"

#include <stdlib.h>

void postings_free(struct posting *first) {
  for (struct posting *next = NULL; first != NULL; first = next) {
    next = first->next;
    buffer_free(&first->url);
    buffer_free(&first->body);
    buffer_free(&first->proxy_url);
    buffer_free(&first->answer);
    free(first);
  }
}

void poster_free(struct poster *poster) {
  postings_free(poster->postings);
  buffer_free(&poster->proxies.exempt);
}
