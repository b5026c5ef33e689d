#include "client/disk_queue.h"

struct local_holder *disk_first_due(const lic_client *client) {
  struct local_holder *first = client->disk.holders;
  for (struct local_holder *holder = first; holder != NULL; holder = holder->next) {
    if (holder->due_ms < first->due_ms) first = holder;
  }
  return first != NULL && first->due_ms <= client->clock.now.monotonic_ms ? first : NULL;
}

bool disk_has_work(const lic_client *client) {
  return client->disk.marks != NULL || disk_first_due(client) != NULL ||
         client->refresher.due_ms <= client->clock.now.monotonic_ms;
}

bool disk_is_idle(const lic_client *client, const void *unused) {
  (void)unused;
  if (client->is_stopping || client->disk.is_stalled) return true;
  for (const struct local_holder *holder = client->disk.holders; holder != NULL; holder = holder->next) {
    if (holder->is_busy) return false;
  }
  return !client->disk.writer.is_working && !disk_has_work(client);
}

void disk_await(lic_client *client) {
  client_wake_waiters(client);
  client_await(client, disk_is_idle, NULL, client->clock.now.monotonic_ms + RELEASE_WAIT_MS);
  client->disk.is_stalled = client->disk.writer.is_working;
}
