// The client's thread. It holds the lock except while it sleeps, and never calls the product.
#include "api/client.h"
#include "api/seat.h"

/** The product sees that a seat has ended before the servers do (guarantee L5 Ending grants). */
void client_step(lic_client *client) {
  seats_report_activity(client);
  engine_step(&client->engine);
  seats_publish(client);
  for (const struct local_source *source = client->sources; source != NULL; source = source->next) {
    // Sets the alarm, so that a step wakes the thread of the disk.
    clock_reached(&client->engine.clock, source->due_ms);
  }
  client_wake_waiters(client);
}

void client_run_loop(void *argument) {
  lic_client *client = argument;
  client_lock(client);
  for (;;) {
    client_step(client);
    network_act(&client->network);
    // Only now, so that a goodbye is sent even if lic_close() does not wait for its answer.
    if (client->is_stopping) break;
    int64_t wake_at_ms = client->engine.clock.wake_at_ms;
    monitor_unlock(&client->monitor);
    network_wait(&client->network, wake_at_ms - system_now().monotonic_ms);
    client_lock(client);
    network_report(&client->network);
  }
  engine_stop(&client->engine);
  network_free(&client->network);
  monitor_unlock(&client->monitor);
  crypto_leave_thread();
}
