// The client's thread. It holds the lock except while it sleeps or calls the product.
#include "api/client.h"
#include "api/seat.h"

/** The product sees that a seat has ended before the servers do (guarantee L5 Ending grants). */
static void step(lic_client *client) {
  seats_report_activity(client);
  engine_step(&client->engine);
  seats_publish(client);
  monitor_notify_all(&client->monitor);
  seats_announce_changes(client);
  network_act(&client->network);
}

void client_run_loop(void *argument) {
  lic_client *client = argument;
  client_lock(client);
  while (!client->is_stopping) {
    step(client);
    double wake_at_ms = client->engine.clock.wake_at_ms;
    monitor_unlock(&client->monitor);
    network_wait(&client->network, wake_at_ms - system_now().monotonic_ms);
    client_lock(client);
    network_report(&client->network);
  }
  engine_stop(&client->engine);
  network_free(&client->network);
  monitor_notify_all(&client->monitor);
  monitor_unlock(&client->monitor);
}
