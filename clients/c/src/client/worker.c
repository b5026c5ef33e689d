#include "client/worker.h"
#include "base/failure.h"
#include "client/client.h"

static bool is_needed(const lic_client *client, const void *worker) {
  return client->is_stopping || ((const struct worker_thread *)worker)->job.is_due(client);
}

static void run(void *argument) {
  struct worker_thread *worker = argument;
  lic_client *client = worker->client;
  client_lock(client);
  for (;;) {
    client_await(client, is_needed, worker, NEVER_MS);
    if (client->is_stopping) break;
    worker->is_working = true;
    // A thread that the closing has left behind still writes what is due, such as the last checkins.
    while (worker->job.is_due(client)) worker->job.work(client);
    worker->is_working = false;
    client_wake_waiters(client);
  }
  monitor_unlock(&client->monitor);
  client_release(client);
  crypto_leave_thread();
}

bool worker_start(struct worker_thread *worker, lic_client *client, struct job job, lic_error *error) {
  monitor_lock(&client->monitor);
  if (!worker->has_thread && !client->is_closed) {
    worker->client = client;
    worker->job = job;
    worker->has_thread = thread_start(&worker->thread, run, worker);
    if (worker->has_thread) client_retain(client);
  }
  bool is_ready = worker->has_thread || client->is_closed;
  monitor_unlock(&client->monitor);
  return is_ready || fail(error, "SYSTEM", "The license client can't start the thread for its files.");
}

void worker_stop(struct worker_thread *worker) {
  if (!worker->has_thread) return;
  client_lock(worker->client);
  bool is_stalled = worker->is_working;
  client_wake_waiters(worker->client);
  monitor_unlock(&worker->client->monitor);
  if (is_stalled) {
    thread_detach(&worker->thread);
  } else {
    thread_join(&worker->thread);
  }
}
