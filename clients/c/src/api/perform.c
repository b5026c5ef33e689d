#include "api/perform.h"

#include "base/failure.h"
#include "client/client.h"
#include "refresh/refresher.h"
#include "seats/callbacks.h"

static bool may_wait(lic_client *client, lic_error *error) {
  if (client == NULL) return fail_argument(error, "client", "must not be NULL");
  if (client_is_forked(client)) {
    return fail(error, "FORKED", "This client belongs to the parent process. Open a new one after a fork.");
  }
  monitor_lock(&client->monitor);
  bool is_callback = callbacks_are_calling(client);
  monitor_unlock(&client->monitor);
  return !is_callback || fail_argument(error, "on_change", "must not wait for the servers");
}

lic_status client_perform(lic_client *client, client_action *action, void *argument, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  if (may_wait(client, error)) {
    int entry = library_enter();
    client_retain(client);
    monitor_lock(&client->monitor);
    client->refresher.call_count++;
    monitor_unlock(&client->monitor);
    if (action(client, argument, error)) failure_clear(error);
    client_lock(client);
    client->refresher.call_count--;
    refresher_settle_and_unlock(client);
    client_release(client);
    library_leave(entry);
  }
  return error->status;
}
