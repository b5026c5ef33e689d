// The public functions for cancellers.
#include <stdlib.h>

#include "client/client.h"
#include "state/canceller_state.h"

lic_canceller *lic_canceller_new(lic_client *client) {
  lic_canceller *canceller = client == NULL ? NULL : malloc(sizeof *canceller);
  if (canceller == NULL) return NULL;
  client_retain(client);
  canceller->client = client;
  atomic_set(&canceller->is_cancelled, false);
  return canceller;
}

void lic_cancel(lic_canceller *canceller) {
  if (canceller == NULL || client_is_forked(canceller->client)) return;
  atomic_set(&canceller->is_cancelled, true);
  // A signal handler can take no lock. The client's thread wakes the waiting threads after its step.
  waker_wake(canceller->client->waker);
}

void lic_canceller_free(lic_canceller *canceller) {
  if (canceller == NULL) return;
  int entry = library_enter();
  if (!client_is_forked(canceller->client)) client_release(canceller->client);
  free(canceller);
  library_leave(entry);
}
